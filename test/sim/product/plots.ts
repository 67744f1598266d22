/**
 * A loss needs several features and actions at once, which single choices seldom bring together. So some seeds draw a *plot*: a few words that
 * belong together. They choose all the rest as usual.
 */
import { Prng } from '../../../common/base/prng.ts';

export const plotsOfOneCluster: readonly (readonly string[])[] = [
  ['plain', 'lose a leader', 'delete records late'],
  ['plain', 'group', 'delete records late', 'reset the group late'],
  ['plain', 'automatic elections', 'lose a leader'],
  ['tiered', 'start a second cluster'],
  ['plain', 'lose a leader', 'restore an older point', 'destroy kept records'],
];

export const plotsOfMirror: readonly (readonly string[])[] = [
  ['plain', 'uncopied topics', 'restore the newest point'],
  ['plain', 'target: uncopied topics', 'target: restore the newest point', 'promote all topics'],
  ['compacted', 'lasting tombstones', 'fail over in a fold'],
  ['compacted', 'lasting tombstones', 'large records', 'group', 'absent standby', 'restore the newest point'],
  ['compacted', 'group', 'absent standby', 'lose a leader'],
];

const plotSalt = 0x910_7000;

export function plotOf(seed: number, hasMirror: boolean): readonly string[] {
  const prng = new Prng(seed ^ plotSalt);
  return prng.chance(hasMirror ? 0.7 : 0.4) ? prng.pick(hasMirror ? plotsOfMirror : plotsOfOneCluster) : [];
}
