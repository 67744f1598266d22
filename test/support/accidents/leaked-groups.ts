/** An application that commits under a new group id each time. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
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

/** Returns the name of the error code of each commit. */
async function commitAll(
  connection: WireConnection,
  groupIds: readonly string[],
  metadata: readonly string[],
): Promise<string[]> {
  const offsets = metadata.map(() => 0);
  const frames = groupIds.map((groupId) => {
    const body = requestBody(offsetCommitApi, version, offsetCommitOf({ groupId, topic, offsets, metadata }));
    return requestFrame(offsetCommitApi, version, body, fields);
  });
  connection.send(Buffer.concat(frames));
  const errors: string[] = [];
  for (let left = frames.length; left > 0; left--) {
    const { topics } = readAnswer(offsetCommitApi, version, {
      frame: await connection.nextFrame(),
      correlationId: 0,
    });
    errors.push(errorName(topics[0]!.partitions[0]!.errorCode));
  }
  return errors;
}

/** By the partition of `__consumer_offsets`. */
async function coordinatorsAt(connection: WireConnection): Promise<number[]> {
  const { topics } = await connection.request(metadataApi, 12, metadataRequest({ topics: null }));
  const partitions = topics.find(({ name }) => name === offsetsTopicName)?.partitions ?? [];
  return partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map(({ leaderId }) => leaderId);
}

/** Each group commits one offset for each text of `metadata`. Long texts fill the budget with fewer requests. */
export const leakedGroupsWith =
  (metadata: readonly string[]): Accident =>
  async (cluster, count, onBegin) => {
    await cluster.createTopic(topic, metadata.length);
    onBegin?.();
    let next = 0;
    let attempts = 0;
    let served = 0;
    const leakAt = async (id: number, bootstrap: string): Promise<void> => {
      const connection = await WireConnection.connect(bootstrap);
      let leaders = await coordinatorsAt(connection);
      while (attempts < count) {
        const groupIds: string[] = [];
        while (leaders.includes(id) && groupIds.length < requestsAtOnce) {
          const groupId = `${leakedGroupPrefix}${next++}`;
          if (leaders[coordinatorPartition(groupId, leaders.length)] === id) groupIds.push(groupId);
        }
        const errors = await commitAll(connection, groupIds, metadata);
        for (const error of errors) assert.match(error, /NONE|COORDINATOR|UNKNOWN_TOPIC_OR_PARTITION/);
        // A commit that has not reached its coordinator is no attempt.
        const decided = errors.filter(
          (error) => error === 'NONE' || error === 'COORDINATOR_LOAD_IN_PROGRESS',
        );
        attempts += decided.length;
        served += decided.filter((error) => error === 'NONE').length;
        if (decided.length === requestsAtOnce) continue;
        await sleep(500);
        leaders = await coordinatorsAt(connection);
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
