/**
 * Runs clients through the group scenarios, on one broker with several clients in parallel. group/columns.ts lists the scenarios that a
 * client does not support, with the reasons; all others must pass.
 *
 * By default, each scenario runs with every fifth client, and CAUDAL_SEED chooses which. CAUDAL_CLIENT and CAUDAL_SCENARIO select others
 * by regular expression. `make conformance` runs all, and writes the table.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Fixture } from './fixture.ts';
import { BrokerRequests } from './group/broker-requests.ts';
import { type Column, columns } from './group/columns.ts';
import { brokerSettings, declareMatrix, isSelected } from './group/matrix.ts';
import type { Scenario } from './group/scenario.ts';
import { scenarios } from './group/scenarios.ts';
import { committedTable, tableText, writeTable } from './group/table.ts';
import { freshSeed } from '../../support/seed.ts';

let fixture: Fixture;
before(async () => {
  fixture = await Fixture.start({ settings: brokerSettings });
  const requests = new BrokerRequests(fixture.peer.bootstrap);
  await requests.untilGroupsAreServed();
  requests.close();
});
after(async () => {
  await fixture?.close();
});

const seed = freshSeed();
function isEveryday(column: Column, scenario: Scenario): boolean {
  const able = columns.filter(({ cannot }) => cannot[scenario.title] === undefined);
  return (able.indexOf(column) + scenarios.indexOf(scenario) + seed) % Math.min(5, able.length) === 0;
}

const { outcomes, isPartial } = await declareMatrix({ fixture: () => fixture, isEveryday, clientsAtOnce: 5 });

test('each unsupported scenario in columns.ts exists', () => {
  const titles = new Set(scenarios.map(({ title }) => title));
  for (const { cannot } of columns)
    for (const title of Object.keys(cannot)) assert.ok(titles.has(title), title);
});

test('docs/clients.md contains the resulting table', {
  skip: isPartial && 'not every client was run',
}, async () => {
  // The other cells keep the result of `make conformance`. Versions and reasons are compared for all.
  if (!isSelected)
    for (const column of columns)
      for (const scenario of scenarios)
        if (!isEveryday(column, scenario)) outcomes.set(column, scenario.title, 'yes');
  const text = await tableText(columns, outcomes);
  if (isSelected && process.env['CAUDAL_WRITE_TABLE'] === '1') await writeTable(text);
  assert.equal(await committedTable(), text, 'run `make conformance` to update the table');
  assert.doesNotMatch(text, /FAILS|hole/);
});
