/**
 * Runs clients through the group scenarios, on one broker with several clients in parallel. group/columns.ts lists the scenarios that a
 * client does not support, with the reasons; all others must pass.
 *
 * In CI, each scenario runs with one client of each group protocol, and the clients take turns. The long form runs the
 * whole table. So does `CAUDAL_WRITE_TABLE=1 node --test FILE`, which also writes the table into its page.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Fixture } from './fixture.ts';
import { BrokerRequests } from './group/broker-requests.ts';
import { columns } from './group/columns.ts';
import { brokerSettings, type Cell, cellsByScenario, declareMatrix } from './group/matrix.ts';
import { scenarios } from './group/scenarios.ts';
import { committedTable, Outcomes, tableText, writeTable } from './group/table.ts';
import { isLongForm } from '../../support/length.ts';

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

const writesTable = process.env['CAUDAL_WRITE_TABLE'] === '1';
const supported = cellsByScenario.flat();

/** The broker has other code for each protocol. So each of them gets one client. */
function partOf(row: readonly Cell[], at: number): Cell[] {
  const byProtocol = Map.groupBy(row, ({ column }) => column.protocol);
  return Array.from(byProtocol.values(), (own) => {
    const everyFifth = own.filter((_, place) => (place + at) % Math.min(5, own.length) === 0);
    return everyFifth[Math.floor(at / 5) % everyFifth.length]!;
  });
}

const cells = isLongForm || writesTable ? supported : cellsByScenario.flatMap(partOf);

const { outcomes, isPartial } = await declareMatrix({ fixture: () => fixture, cells, clientsAtOnce: 5 });

test('each unsupported scenario in columns.ts exists', () => {
  const titles = new Set(scenarios.map(({ title }) => title));
  for (const { cannot } of columns)
    for (const title of Object.keys(cannot)) assert.ok(titles.has(title), title);
});

test('this run has each client, and each scenario in both protocols', () => {
  assert.deepEqual(new Set(cells.map(({ column }) => column)), new Set(columns));
  assert.deepEqual(
    new Set(cells.map(({ column, scenario }) => `${scenario.title}: ${column.protocol}`)),
    new Set(scenarios.flatMap(({ title }) => [`${title}: classic`, `${title}: consumer`])),
  );
});

test('each supported scenario that was chosen for this run has run and passed', {
  skip: isPartial && 'not every client was run',
}, async () => {
  if (writesTable) await writeTable(await tableText(columns, outcomes));
  for (const { column, scenario } of cells)
    assert.equal(outcomes.get(column, scenario.title), 'yes', `${column.name}: ${scenario.title}`);
});

// This test uses no result of the run. Only the long form confirms each "yes" of the table.
test('the table in docs/reference/client-details.md has the pinned versions, and claims what columns.ts declares as supported', async () => {
  const declared = new Outcomes();
  for (const { column, scenario } of supported) declared.set(column, scenario.title, 'yes');
  assert.equal(
    await committedTable(),
    await tableText(columns, declared),
    'run this file with CAUDAL_WRITE_TABLE=1 to update the table',
  );
});
