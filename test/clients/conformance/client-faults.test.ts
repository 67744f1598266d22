/**
 * Drivers get past the known faults of their clients, as the docs tell users to. The matrices meet these moments only by chance, so a
 * driver that hangs in one would make them unstable.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test, type TestContext } from 'node:test';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { writeResponseHeader } from '../../../common/protocol/frame.ts';
import {
  offsetFetchApi,
  offsetFetchResponse,
  offsetFetchResponseGroup,
} from '../../../common/protocol/generated/offset-fetch.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { startCaudal } from '../../support/caudal.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { startLossyProxy } from '../../support/wire/lossy-proxy.ts';
import { readRequestHeader } from '../../support/wire/request-header.ts';
import { confluent, kcat, platformatic } from './clients.ts';
import { type AnyFixture, Fixture } from './fixture.ts';
import { type Column, columns } from './group/columns.ts';
import { brokerSettings } from './group/matrix.ts';
import { partitionsOf, ScenarioRun } from './group/scenario-run.ts';

/** Groups whose next OffsetFetch gets NOT_COORDINATOR. */
const moving = new Set<string>();

function withMovedCoordinator(request: Uint8Array, response: Uint8Array): Uint8Array {
  const { key, flexibleVersion } = offsetFetchApi;
  const reader = new Reader(request);
  const header = readRequestHeader(reader, (asked, version) => asked === key && version >= flexibleVersion);
  if (header.apiKey !== key) return response;
  const asked = offsetFetchApi.readRequest(reader, header.apiVersion);
  const groupId = asked.groups[0]?.groupId ?? asked.groupId;
  if (!moving.delete(groupId)) return response;
  const error = { errorCode: errorCode.NOT_COORDINATOR };
  const groups = [offsetFetchResponseGroup({ groupId, ...error })];
  const writer = new Writer();
  writeResponseHeader(writer, header, header.apiVersion >= flexibleVersion);
  offsetFetchApi.writeResponse(
    writer,
    offsetFetchResponse(header.apiVersion < 8 ? error : { groups }),
    header.apiVersion,
  );
  return writer.toBytes();
}

let fixture: AnyFixture;
before(async () => {
  const port = await reservePort();
  const bootstrap = `127.0.0.1:${port}`;
  const settings = { ...brokerSettings, 'advertised.listeners': `PLAINTEXT://${bootstrap}` };
  const broker = await startCaudal({ settings });
  const stopProxy = await startLossyProxy({ port, broker: broker.bootstrap, changed: withMovedCoordinator });
  fixture = new Fixture({ bootstrap, remove: () => broker.remove().finally(stopProxy) });
});
after(() => fixture?.close());

function runOf(column: Column, context: TestContext): ScenarioRun {
  const run = new ScenarioRun(column, fixture);
  context.after(() => run.end());
  return run;
}

describe('drivers', { concurrency: true }, async () => {
  for (const column of columns.filter(({ kind }) => kind === confluent || kind === kcat))
    test(`${column.name} reads although its first OffsetFetch gets NOT_COORDINATOR`, {
      skip: await skipWithout(...column.kind.tools),
    }, async (t) => {
      const run = runOf(column, t);
      const topic = await run.topic(1);
      const written = await run.write(topic, 1);
      moving.add(run.prefix);
      // kcat exits without leaving, so its successor waits for the end of its session.
      const member = await run.join({ topics: [topic], ...(column.kind === kcat && { sessionMs: 6_000 }) });
      await run.untilRead([member], written);
      assert.ok(!moving.has(run.prefix), 'the member must have got the error');
      assert.deepEqual(member.places, written);
    });

  test('@platformatic/kafka leaves while it waits for a rebalance', async (t) => {
    const run = runOf(
      columns.find(({ kind, protocol }) => kind === platformatic && protocol === 'classic')!,
      t,
    );
    const options = { topics: [await run.topic(2)] };
    const slow = await run.joinApart(options);
    const leaver = await run.join(options);
    await run.untilShared([slow.member, leaver], partitionsOf(options.topics[0]!, 2));
    slow.client.pause();
    const joining = run.join(options);
    await run.until('the rebalance begins', () => leaver.owned.length === 0);
    const leaving = run.leave(leaver);
    // The driver takes its commands in order, so this response shows that the member has begun to leave.
    await (await fixture.client(platformatic)).describeTopic(options.topics[0]!);
    slow.client.resume();
    await leaving;
    await run.untilShared([slow.member, await joining], partitionsOf(options.topics[0]!, 2));
  });
});
