// The lists of the releases store only changes, and give back the offers of each release.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { type OfferList, readLists, storeList } from './lists.ts';
import type { Offer } from './offer.ts';

const listOf = (commit: string, offers: Readonly<Record<string, Offer>>): OfferList => ({
  commit,
  offers: new Map(Object.entries(offers)),
});

const first = listOf('aaaa', { changed: { default: '1' }, gone: {}, same: { has: ['-s'] } });
const second = listOf('bbbb', { added: {}, changed: { default: '2' }, same: { has: ['-s'] } });
const third = listOf('cccc', { added: {}, changed: { default: '2' }, gone: {}, same: { has: ['-s'] } });

async function folderWithLists(context: TestContext): Promise<string> {
  const folder = await temporaryFolder('lists');
  context.after(() => removeFolder(folder));
  for (const list of [first, second, third]) storeList(folder, list);
  return folder;
}

test('a file has only the changes to the release before, and each release is read whole', async (context) => {
  const folder = await folderWithLists(context);
  assert.equal(
    readFileSync(join(folder, '002-bbbb.jsonl'), 'utf8'),
    '"bbbb"\n["added",{}]\n["changed",{"default":"2"}]\n["gone",null]\n',
  );
  assert.deepEqual(readLists(folder), [first, second, third]);
});

test('a new list of a known release does not change the offers of the later ones', async (context) => {
  const folder = await folderWithLists(context);
  const again = listOf('bbbb', { changed: { default: '3' }, found: {} });
  storeList(folder, again);
  assert.deepEqual(readLists(folder), [first, again, third]);
});
