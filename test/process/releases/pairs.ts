/** Chooses the releases with which a test runs a feature. CI has few pairs of release and feature, and the long form has all. */
import assert from 'node:assert/strict';
import { isLongForm } from '../../support/length.ts';
import { type Release, releases } from './releases.ts';

function allWith(offer: string): readonly Release[] {
  const all = releases().filter(({ offers }) => offers.has(offer));
  assert.equal(all.at(-1)?.commit, releases().at(-1)!.commit, `the newest release has ${offer}`);
  return all;
}

/** The releases whose data today's code opens. In CI, these are the first that has `offer`, and the newest. */
export function upgradesWith(offer: string): readonly Release[] {
  const all = allWith(offer);
  return isLongForm ? all : all.filter((_, at) => at === 0 || at === all.length - 1);
}

/** The releases that have `offer`, and open the data of today's code. In CI, this is only the newest. */
export const rollbacksWith = (offer: string): readonly Release[] => allWith(offer).slice(isLongForm ? 0 : -1);

export function lastWithout(offer: string): Release {
  const last = releases().at(-1 - allWith(offer).length);
  assert.ok(last?.offers.has(offer) === false, `a release lacks ${offer}`);
  return last;
}
