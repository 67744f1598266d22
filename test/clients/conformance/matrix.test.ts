/**
 * Runs each client through each group scenario, on one broker with several clients in parallel. group/columns.ts lists the scenarios
 * that a client does not support, with the reasons; all others must pass. The resulting table must equal the committed one.
 * CAUDAL_CLIENT and CAUDAL_SCENARIO select a part by regular expression.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Fixture } from './fixture.ts';
import { BrokerRequests } from './group/broker-requests.ts';
import { columns } from './group/columns.ts';
import { brokerSettings, declareMatrix } from './group/matrix.ts';
import { scenarios } from './group/scenarios.ts';
import { committedTable, tableText, writeTable } from './group/table.ts';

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

const { outcomes, isPartial } = await declareMatrix({ fixture: () => fixture, clientsAtOnce: 5 });

test('each unsupported scenario in columns.ts exists', () => {
  const titles = new Set(scenarios.map(({ title }) => title));
  for (const { cannot } of columns)
    for (const title of Object.keys(cannot)) assert.ok(titles.has(title), title);
});

test('docs/clients.md contains the resulting table', {
  skip: isPartial && 'not every client was run',
}, async () => {
  const text = await tableText(columns, outcomes);
  if (process.env['CAUDAL_WRITE_TABLE'] === '1') await writeTable(text);
  assert.equal(await committedTable(), text, 'run `make conformance` to update the table');
  assert.doesNotMatch(text, /FAILS|hole/);
});
