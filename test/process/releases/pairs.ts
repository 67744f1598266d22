/** Chooses the releases with which a test runs a feature. CI has few pairs of release and feature, and the long form has all. */
import assert from 'node:assert/strict';
import { isLongForm } from '../../support/length.ts';
import { type Release, releases } from './releases.ts';

function allWith(offer: string): readonly Release[] {
  const all = releases().filter(({ offers }) => offers.has(offer));
  assert.equal(all.at(-1)?.commit, releases().at(-1)!.commit, `the newest release has ${offer}`);
  return all;
}

/** The releases that have `offer`. In CI, this is only the newest. */
export const releasesWith = (offer: string): readonly Release[] => allWith(offer).slice(isLongForm ? 0 : -1);

export function lastWithout(offer: string): Release {
  const last = releases().at(-1 - allWith(offer).length);
  assert.ok(last?.offers.has(offer) === false, `a release lacks ${offer}`);
  return last;
}
