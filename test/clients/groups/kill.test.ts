// Kills the broker again and again while groups commit offsets. After each start, every acknowledged offset is there, or a newer
// commit whose response was lost. A committed offset never decreases. Real clients recover by themselves after each kill and
// finally read every acknowledged record. CI has 4 kills, and the long form 8 times its scale.

import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  aiokafka,
  type ClientKind,
  confluent,
  franz,
  java,
  kafkajs,
  sarama,
} from '../conformance/clients.ts';
import { partitionName } from '../conformance/group/member.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { ClientCommitter, type Committer, committedOffsets, RawCommitter } from './committers.ts';
import { isInOrder, offsetKey, OffsetLog } from './offset-log.ts';
import { mustHold } from '../../support/violation.ts';
import { until } from '../../support/until.ts';
import { isLongForm, scaled } from '../../support/length.ts';

const kills = isLongForm ? scaled(8) : 4;
const partitions = 4;
const topic = 'read';
const offsetPartitions = 3;
const loadMs = 250;
/**
 * Maximum number of groups that may be without a new commit before the next kill. In the end, all groups must have read everything.
 */
const idleGroupsMax = 2;
const settings = {
  'offsets.topic.num.partitions': String(offsetPartitions),
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
};

const clients: readonly (readonly [ClientKind, 'classic' | 'consumer'])[] = [
  [java, 'classic'],
  [java, 'consumer'],
  [confluent, 'classic'],
  [confluent, 'consumer'],
  [franz, 'classic'],
  [sarama, 'classic'],
  [kafkajs, 'classic'],
  [aiokafka, 'classic'],
];

/** Latest commit in the log, by key. */
const last = new Map<string, number[]>();

let broker: CaudalPeer;
before(async () => {
  broker = await startCaudal({ settings });
  const first = await WireClient.connect(broker.bootstrap);
  await first.createTopic(topic, { partitions });
  await first.createTopic('committed');
  await first.connection.request(findCoordinatorApi, 4, findCoordinatorRequest({ coordinatorKeys: ['g'] }));
  await first.close();
});
after(() => broker.remove());

/** Writes until the broker is killed. Adds the partition and offset of each acknowledged record to `places`. */
async function writes(places: string[], client: WireClient): Promise<void> {
  for (let at = 0; ; at++) {
    const partition = at % partitions;
    const base = await client.append(topic, batchOf([record('value')]), partition).catch(() => undefined);
    if (base === undefined) return;
    places.push(`${partitionName(topic, partition)}@${base}`);
    await sleep(10);
  }
}

/** Checks that all observed commits are in the log, in order, and that the current offset is the last one or a later one. */
async function verify(committers: readonly Committer[], log: OffsetLog): Promise<void> {
  const client = await WireClient.connect(broker.bootstrap);
  for (const one of committers) {
    const offsets = await committedOffsets(one, client);
    for (const [partition, offset] of offsets.entries()) if (offset >= 0) one.seen[partition]!.push(offset);
  }
  const committed = await log.more(client);
  for (const one of committers) {
    for (const [partition, seen] of one.seen.entries()) {
      const key = offsetKey(one.groupId, one.topic, partition);
      const appended = [...(last.get(key) ?? []), ...(committed.get(key) ?? [])];
      const order = `${key}: seen ${seen.join()}, in the log ${appended.join()}`;
      await mustHold('committed offsets never go back', () => assert.ok(isInOrder(seen, appended), order));
      last.set(key, appended.slice(-1));
      seen.length = 0;
    }
  }
  await client.close();
}

const skip = await skipWithout('java', 'python', 'go');

test(`no committed offset is lost or decreases, and groups continue after ${kills} kills`, {
  skip,
}, async () => {
  const raw = ['a', 'b', 'c', 'd', 'e'].map((groupId) => new RawCommitter(groupId));
  const real = await Promise.all(
    clients.map(([kind, protocol]) => {
      const groupId = `${kind.name} ${protocol}`;
      return ClientCommitter.start(kind, protocol, { bootstrap: broker.bootstrap, groupId, topic });
    }),
  );
  const committers = [...raw, ...real];
  const log = new OffsetLog(offsetPartitions);
  const written: string[] = [];
  try {
    for (let kill = 0; kill < kills; kill++) {
      const before = committers.map(({ commits }) => commits);
      const writer = await WireClient.connect(broker.bootstrap);
      const committing = committers.map((one) => one.run(broker.bootstrap));
      const running = Promise.all([...committing, writes(written, writer)]);
      // The `await` below reports the error.
      running.catch(() => undefined);
      await sleep(loadMs);
      const idle = (): string[] =>
        committers.filter(({ commits }, at) => commits === before[at]!).map(({ groupId }) => groupId);
      await until(
        () => `most groups commit after ${kill} kills, except for ${idle().join(', ')}`,
        () => idle().length <= idleGroupsMax,
      );
      await broker.kill();
      await running;
      await writer.close();
      await broker.start();
      await verify(committers, log);
    }
    for (const { groupId, member } of real) {
      const missing = (): string[] => {
        const read = new Set(member.places);
        return written.filter((place) => !read.has(place));
      };
      await until(
        () => `${groupId} reads everything: ${String(member)}; missing ${missing().slice(0, 20).join(' ')}`,
        () => missing().length === 0,
      );
    }
  } finally {
    await Promise.all(real.map((one) => one.stop()));
  }
});
