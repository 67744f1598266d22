/**
 * The stored offers of the releases, in one file for each. The first line of a file is the commit. Each other line is a change to the
 * release before: `[name, offer]` for a new or different offer, and `[name, null]` for one that is gone.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Offer, Offers } from './offer.ts';

export interface OfferList {
  readonly commit: string;
  readonly offers: Offers;
}

type Change = readonly [name: string, offer: Offer | null];

const byName = ([a]: Change, [b]: Change): number => (a < b ? -1 : 1);

function changesBetween(before: Offers, now: Offers): readonly Change[] {
  const changed = [...now].filter(([name, offer]) => !isDeepStrictEqual(offer, before.get(name)));
  const gone = [...before.keys()].filter((name) => !now.has(name)).map((name): Change => [name, null]);
  return [...changed, ...gone].sort(byName);
}

function withChanges(before: Offers, changes: readonly Change[]): Offers {
  const offers = new Map(before);
  for (const [name, offer] of changes) {
    if (offer === null) offers.delete(name);
    else offers.set(name, offer);
  }
  return new Map([...offers].sort(byName));
}

/** Returns all offers of each release, oldest first. */
export function readLists(folder: string): readonly OfferList[] {
  const lists: OfferList[] = [];
  for (const file of readdirSync(folder).sort()) {
    const lines = readFileSync(join(folder, file), 'utf8').trimEnd().split('\n');
    const [commit, ...changes] = lines.map((line): unknown => JSON.parse(line)) as [string, ...Change[]];
    lists.push({ commit, offers: withChanges(lists.at(-1)?.offers ?? new Map(), changes) });
  }
  return lists;
}

/** Adds the list of a new release, or replaces that of a known one. The offers of all other releases stay the same. */
export function storeList(folder: string, list: OfferList): void {
  const stored = readLists(folder);
  const known = stored.findIndex(({ commit }) => commit === list.commit);
  const lists = known === -1 ? [...stored, list] : stored.with(known, list);
  for (const [at, { commit, offers }] of lists.entries()) {
    const lines = [commit, ...changesBetween(lists[at - 1]?.offers ?? new Map(), offers)];
    const file = `${String(at + 1).padStart(3, '0')}-${commit.slice(0, 8)}.jsonl`;
    writeFileSync(join(folder, file), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
}
