/** An application that commits under a new group id each time. */
import assert from 'node:assert/strict';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { readAnswer, WireConnection } from '../wire/connection.ts';
import { requestBody, requestFrame } from '../wire/request-frame.ts';
import { offsetCommitOf } from '../wire/requests.ts';
import type { Accident } from './accident.ts';

export const leakedGroupPrefix = 'leak-';
const topic = 'leaked-groups';
const version = 8;
const fields = { clientId: 'leaking-application', correlationId: 0 };
const connectionsPerBroker = 4;
const requestsAtOnce = 50;

/** Returns the number of commits that have succeeded. */
async function commitAll(
  connection: WireConnection,
  groupIds: readonly string[],
  metadata: readonly string[],
): Promise<number> {
  const offsets = metadata.map(() => 0);
  const frames = groupIds.map((groupId) => {
    const body = requestBody(offsetCommitApi, version, offsetCommitOf({ groupId, topic, offsets, metadata }));
    return requestFrame(offsetCommitApi, version, body, fields);
  });
  connection.send(Buffer.concat(frames));
  let served = 0;
  for (let left = frames.length; left > 0; left--) {
    const { topics } = readAnswer(offsetCommitApi, version, {
      frame: await connection.nextFrame(),
      correlationId: 0,
    });
    const { errorCode } = topics[0]!.partitions[0]!;
    if (errorCode === 0) served++;
    else assert.match(errorName(errorCode), /COORDINATOR|UNKNOWN_TOPIC_OR_PARTITION/);
  }
  return served;
}

/** Each group commits one offset for each text of `metadata`. Long texts fill the budget with fewer requests. */
export const leakedGroupsWith =
  (metadata: readonly string[]): Accident =>
  async (cluster, count, onBegin) => {
    await cluster.createTopic(topic, metadata.length);
    const { partitions } = await cluster.client.routeWhenReady(offsetsTopicName);
    onBegin?.();
    let next = 0;
    let attempts = 0;
    let served = 0;
    const leakAt = async (id: number, bootstrap: string): Promise<void> => {
      const led = new Set(
        partitions.filter(({ leaderId }) => leaderId === id).map(({ partition }) => partition),
      );
      const connection = await WireConnection.connect(bootstrap);
      while (attempts < count && led.size > 0) {
        const groupIds: string[] = [];
        while (groupIds.length < requestsAtOnce) {
          const groupId = `${leakedGroupPrefix}${next++}`;
          if (led.has(coordinatorPartition(groupId, partitions.length))) groupIds.push(groupId);
        }
        attempts += groupIds.length;
        const accepted = await commitAll(connection, groupIds, metadata);
        served += accepted;
      }
      await connection.close();
    };
    await Promise.all(
      cluster.brokers.flatMap(({ id, peer }) =>
        Array.from({ length: connectionsPerBroker }, () => leakAt(id, peer.bootstrap)),
      ),
    );
    return { served, end: () => undefined };
  };

export const leakedGroups: Accident = leakedGroupsWith(['']);
