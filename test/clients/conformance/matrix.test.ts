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
import { committedTable, Outcomes, tableText, writeTable } from './group/table.ts';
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

/** The cells of the table for which `columns.ts` gives no reason why the client does not support the scenario. */
const supported = columns.flatMap((column) =>
  scenarios
    .filter(({ title }) => column.cannot[title] === undefined)
    .map((scenario) => ({ column, scenario })),
);

test('each supported scenario that was chosen for this run has run and passed', {
  skip: isPartial && 'not every client was run',
}, async () => {
  if (isSelected && process.env['CAUDAL_WRITE_TABLE'] === '1')
    await writeTable(await tableText(columns, outcomes));
  const chosen = supported.filter(({ column, scenario }) => isSelected || isEveryday(column, scenario));
  assert.ok(chosen.length > 0);
  for (const { column, scenario } of chosen)
    assert.equal(outcomes.get(column, scenario.title), 'yes', `${column.name}: ${scenario.title}`);
});

// This test uses no result of the run. Only `make conformance` confirms each "yes" of the table.
test('the table in docs/develop/clients.md has the pinned versions, and claims what columns.ts declares as supported', async () => {
  const declared = new Outcomes();
  for (const { column, scenario } of supported) declared.set(column, scenario.title, 'yes');
  assert.equal(
    await committedTable(),
    await tableText(columns, declared),
    'run `make conformance` to update the table',
  );
});
