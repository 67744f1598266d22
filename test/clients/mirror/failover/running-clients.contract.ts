/**
 * Clients follow a failover without a restart. Each client has three topics, with three copied records each:
 *
 *   whole    Its producer writes before and after the failover, and a consumer without a group reads all records.
 *   beyond   A consumer without a group has read two more records, which the mirror lacks. It must notice that. A second one has
 *            `auto.offset.reset=latest`, and must go on with the first new record.
 *   group    The same, with a member of a group. It must not skip the new records at these offsets.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { patienceMs } from '../../../support/patience.ts';
import type { PeerName } from '../../../support/peer.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { until } from '../../../support/until.ts';
import { type ClientKind, confluent, franz, java } from '../../conformance/clients.ts';
import type { ReadOptions, RecordRead, RecordToWrite } from '../../conformance/commands.ts';
import type { DriverClient } from '../../conformance/driver-client.ts';
import type { Member } from '../../conformance/group/member.ts';
import {
  changeMirror,
  copyTopics,
  rehearse,
  removeStandby,
  type Standby,
  startStandby,
  write,
} from './standby.ts';

export interface FailoverVariant {
  readonly source: PeerName;
  /** True: the address of the source broker leads to the standby too. False: only the bootstrap address moves. */
  readonly movesBrokerAddress: boolean;
  /** True: the standby has copied and deleted the topics before, so they get other ids than in the source cluster. */
  readonly changesTopicIds?: boolean;
}

/** The error with which each client reports that records which it has read are gone. */
const truncationErrors: ReadonlyMap<ClientKind, RegExp> = new Map([
  [java, /LogTruncationException|Truncated partitions detected/],
  [confluent, /truncation/i],
  [franz, /lost records/],
]);

interface RunningClient {
  readonly driver: DriverClient;
  readonly member: Member;
  /** The values that a consumer has read, or its error. */
  readonly whole: Promise<string[] | string>;
  readonly beyond: Promise<string[] | string>;
  readonly resetting: Promise<string[] | string>;
}

/** The name of a topic, and the transactional id of its producer. */
const transactional = 'payments';
const copied = ['a', 'b', 'c'];
const written = ['d', 'e', 'f'];
const recordsOf = (values: readonly string[]): RecordToWrite[] =>
  values.map((value) => ({ key: null, value: Buffer.from(value) }));
const valuesOf = (records: readonly RecordRead[]): string[] => records.map(({ value }) => String(value));

function readAcross(driver: DriverClient, options: Omit<ReadOptions, 'offset'>): Promise<string[] | string> {
  return driver.read({ ...options, offset: 0, timeoutMs: patienceMs * 0.9 }).then(valuesOf, String);
}

async function prepareTopics({ source }: Standby, driver: DriverClient): Promise<string[]> {
  const topics = ['whole', 'beyond', 'group'].map((use) => `${driver.name}-${use}`);
  for (const topic of topics) await driver.createTopic({ topic });
  await driver.send(`${driver.name}-whole`, recordsOf(copied));
  for (const topic of topics)
    await write(source, topic, topic.endsWith('whole') ? [`last of ${topic}`] : copied);
  if (driver.name !== java.name) return topics;
  await driver.createTopic({ topic: transactional });
  await driver.send(transactional, recordsOf(copied), transactional);
  return [...topics, transactional];
}

async function startReading({ source, sourceBroker }: Standby, driver: DriverClient): Promise<RunningClient> {
  const { name } = driver;
  for (const topic of [`${name}-beyond`, `${name}-group`])
    await write(source, topic, ['lost', `last of ${topic}`]);
  const whole = readAcross(driver, { topic: `${name}-whole`, count: copied.length + 1 + written.length });
  const beyond = readAcross(driver, { topic: `${name}-beyond`, count: copied.length + 2 + 1 });
  const resetting = readAcross(driver, {
    topic: `${name}-beyond`,
    count: copied.length + 2 + written.length,
    reset: 'latest',
  });
  const member = await driver.join({ groupId: name, topics: [`${name}-group`] });
  const readersOf = (use: string): number => sourceBroker.receiversOf(`last of ${name}-${use}`);
  await until(`${name} has fetched`, () => readersOf('whole') >= 1 && readersOf('beyond') >= 2);
  await until(`${name} has read in its group`, () => member.records.length === copied.length + 2);
  return { driver, member, whole, beyond, resetting };
}

async function failOver(standby: Standby, names: readonly string[], variant: FailoverVariant): Promise<void> {
  const { source, target, bootstrap, sourceBroker } = standby;
  await source.peer.kill();
  await changeMirror(standby, 'stop');
  for (const name of names)
    for (const topic of [`${name}-beyond`, `${name}-group`]) await write(target, topic, written);
  bootstrap.moveTo(target.peer.bootstrap);
  if (variant.movesBrokerAddress) sourceBroker.moveTo(target.peer.bootstrap);
  else sourceBroker.close();
}

export async function describeFailover(title: string, variant: FailoverVariant): Promise<void> {
  describe(title, { skip: await skipWithout('java', 'python', 'go') }, () => {
    let standby: Standby;
    const drivers: DriverClient[] = [];
    const running = new Map<string, RunningClient>();
    before(async () => {
      standby = await startStandby(variant.source);
      for (const kind of truncationErrors.keys())
        drivers.push((await kind.start(standby.bootstrap.address)) as DriverClient);
      const topics = await Promise.all(drivers.map((driver) => prepareTopics(standby, driver)));
      if (variant.changesTopicIds === true) await rehearse(standby, topics.flat());
      await copyTopics(standby, topics.flat());
      await changeMirror(standby, 'pause');
      standby.sourceBroker.forgetResponses();
      for (const client of await Promise.all(drivers.map((driver) => startReading(standby, driver))))
        running.set(client.driver.name, client);
      await failOver(standby, [...running.keys()], variant);
    });
    after(async () => {
      for (const driver of drivers) await driver.kill();
      if (standby !== undefined) await removeStandby(standby);
    });

    test('java: a transactional producer fails, because the standby does not know its transactional id', async () => {
      const sent = running.get(java.name)!.driver.send(transactional, recordsOf(written), transactional);
      await assert.rejects(sent, /InvalidPidMapping/);
    });

    for (const [{ name }, truncationError] of truncationErrors) {
      if (variant.changesTopicIds === true && name === franz.name) {
        test(`${name}: the producer and the consumer report UNKNOWN_TOPIC_ID, and need a restart`, async () => {
          const { driver, whole } = running.get(name)!;
          await assert.rejects(driver.send(`${name}-whole`, recordsOf(written)), /UNKNOWN_TOPIC_ID/);
          assert.match(String(await whole), /UNKNOWN_TOPIC_ID/);
        });
        continue;
      }

      test(`${name}: the producer goes on, and the consumer reads each record once`, async () => {
        const { driver, whole } = running.get(name)!;
        await driver.send(`${name}-whole`, recordsOf(written));
        assert.deepEqual(await whole, [...copied, `last of ${name}-whole`, ...written]);
      });

      test(`${name}: a consumer that has read beyond the copy reports the truncation`, async () => {
        assert.match(String(await running.get(name)!.beyond), truncationError);
      });

      test(`${name}: a consumer with a reset policy goes on where the copy has ended`, async () => {
        const expected = [...copied, 'lost', `last of ${name}-beyond`, ...written];
        assert.deepEqual(await running.get(name)!.resetting, expected);
      });

      test(`${name}: a member of a group that has read beyond the copy skips no new record`, async () => {
        const { member } = running.get(name)!;
        const values = (): string[] => valuesOf(member.records);
        await until(
          () => `${member}: ${values().join()}`,
          () => values().includes(written.at(-1)!),
        );
        assert.deepEqual([...new Set(values().filter((value) => written.includes(value)))], written);
      });
    }
  });
}
