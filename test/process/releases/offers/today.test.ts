/** Everything that a release offered is still there, and is not stricter. known-differences.ts has the exceptions. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releases, today } from '../releases.ts';
import { offersOf } from './all-offers.ts';
import { knownDifferences } from './known-differences.ts';
import { differences } from './offer.ts';
import { notSampled } from './outputs.ts';

const offers = await offersOf(today);
const kinds = 'api argument command field flag helm json metric resource route setting'.split(' ');
/** These releases had no console, and their package had no exports. */
const firstReleases = ['000b6e7b', '9c7b6265'];

for (const release of releases())
  test(`today's code offers everything that ${release.name} offered`, () => {
    const listed = new Set([...release.offers.keys()].map((name) => name.split(' ', 1)[0]!));
    const isLater = !firstReleases.includes(release.name);
    const expected = isLater ? [...kinds, 'export'].sort() : kinds;
    assert.deepEqual([...listed].sort(), expected, 'the list of the release has all kinds of offers');
    assert.equal(release.offers.has('route console GET /api/v1/topics'), isLater);
    const known = knownDifferences.flatMap((one) =>
      one.releases.includes(release.name) ? one.differences : [],
    );
    const found = differences(release.offers, offers);
    assert.deepEqual(
      found.filter((text) => !known.includes(text)),
      [],
    );
    assert.deepEqual(
      known.filter((text) => !found.includes(text)),
      [],
      'these known differences no longer exist',
    );
  });

test('the fields of each command with JSON output are listed', () => {
  const commands = [...offers].flatMap(([name, { choices }]) =>
    choices?.includes('json') === true ? (/^flag caudal (.+) --output$/.exec(name)?.[1] ?? []) : [],
  );
  const missing = commands.filter((command) => !offers.has(`json caudal ${command}: `));
  assert.deepEqual(missing.sort(), Object.keys(notSampled).sort());
});
