// A heartbeat (KIP-848) times out at the client after the coordinator has processed it. The member must still get the assignment of
// the lost response, because not every client asks for it again.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consumerGroupHeartbeatApi as heartbeatApi } from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { startCaudal } from '../../support/caudal.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { WireClient } from '../../support/wire/client.ts';
import { readAnswer } from '../../support/wire/connection.ts';
import { startLossyProxy } from '../../support/wire/lossy-proxy.ts';
import { readRequestHeader } from '../../support/wire/request-header.ts';
import { consumerKinds, javaMember, type Member, type MemberKind } from './members.ts';

/** Loses the first response with each new assignment of a member, except the response to its join. */
class AssignmentLoss {
  lostCount = 0;
  readonly #seen = new Set<string>();

  isLost(request: Uint8Array, frame: Uint8Array): boolean {
    const reader = new Reader(request);
    const { apiKey, apiVersion, correlationId } = readRequestHeader(
      reader,
      (key) => key === heartbeatApi.key,
    );
    if (apiKey !== heartbeatApi.key) return false;
    const { memberId, memberEpoch } = heartbeatApi.readRequest(reader, apiVersion);
    const { assignment } = readAnswer(heartbeatApi, apiVersion, { frame, correlationId });
    const key = JSON.stringify([memberId, assignment]);
    if (assignment === null || this.#seen.has(key)) return false;
    this.#seen.add(key);
    if (memberEpoch === 0) return false;
    this.lostCount++;
    return true;
  }
}

const impatientJava: MemberKind = {
  ...consumerKinds[0]!,
  start: (place) =>
    javaMember(place, 'topic', place.topic, 'group.protocol=consumer', 'request.timeout.ms=2000'),
};

for (const kind of [impatientJava, ...consumerKinds.slice(1)]) {
  test(`${kind.name}: two members share the partitions, although each new assignment is lost once`, {
    skip: await skipWithout(...kind.tools),
  }, async (context) => {
    const port = await reservePort();
    const bootstrap = `127.0.0.1:${port}`;
    const settings = {
      'advertised.listeners': `PLAINTEXT://${bootstrap}`,
      'group.consumer.heartbeat.interval.ms': '500',
      'group.consumer.min.heartbeat.interval.ms': '500',
    };
    const broker = await startCaudal({ settings });
    const loss = new AssignmentLoss();
    const stopProxy = await startLossyProxy({
      port,
      broker: broker.bootstrap,
      isLost: (request, response) => loss.isLost(request, response),
    });
    const members: Member[] = [];
    context.after(async () => {
      await Promise.allSettled(members.map((member) => member.leave()));
      stopProxy();
      await broker.remove();
    });
    const client = await WireClient.connect(broker.bootstrap);
    await client.createTopic('t', { partitions: 4 });
    await client.close();

    const assignments = () => Promise.resolve(members.map((member) => member.assigned()));
    for (const share of [4, 2]) {
      members.push(await kind.start({ bootstrap, groupId: 'g', topic: 't' }));
      await eventually(assignments, (all) => all.every(({ length }) => length === share));
    }
    assert.equal(new Set((await assignments()).flat()).size, 4);
    assert(loss.lostCount >= 2, 'one response revokes partitions, and another one assigns them');
  });
}
