// The steps of docs/migrate/live-move.md: three nodes of Caudal replace three nodes of Apache Kafka, with TLS, SCRAM and
// ACLs. A producer and a group run all the time. No acknowledged record is lost, and users, ACLs, offsets and transactions survive.
//
// Each test is a step, and needs the steps before it.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';

import type { MoveReport } from '../../../../cli/cluster/check-move/report.ts';
import { describeAcls } from '../../../../client/admin/acls.ts';
import { describeCluster } from '../../../../client/admin/cluster-description.ts';
import {
  describeQuorum,
  type QuorumDescription,
  untilVoters,
} from '../../../../client/admin/quorum-description.ts';
import { commitOffsets, committedOffsets } from '../../../../client/groups/group-offsets.ts';
import { type Acl, aclText } from '../../../../common/protocol/acl.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { caudalCommand, type CaudalPeer } from '../../../support/caudal.ts';
import { ownClient } from '../../../support/own-client.ts';
import { patienceMs } from '../../../support/patience.ts';
import { type Output, removeFolder, run, temporaryFolder } from '../../../support/process.ts';
import type { KafkaPeer } from '../../../support/programs/kafka-peer.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { until, untilPasses } from '../../../support/until.ts';
import { type Login, MixedCluster, payments } from '../mixed-cluster.ts';
import { JavaLoad, loadGroup, loadPartitions, loadTopic, readingUser, writingUser } from './java-load.ts';
import { caudalIds, kafkaIds, mechanism, passwordOf, SecuredNodes } from './secured-nodes.ts';

const skip = await skipWithout('java');

/** The running group commits again and again, so only a group without members shows whether the offsets of Kafka survive. */
const idleGroup = 'archive';
const idleOffset = { topic: loadTopic, partition: 0, offset: 1 };

const cleanups: (() => Promise<void>)[] = [];
const kafkas = new Map<number, KafkaPeer>();
const caudals: CaudalPeer[] = [];
let nodes: SecuredNodes;
let admin: Login;
let cluster: MixedCluster;
let load: JavaLoad;
let aclsBefore: readonly string[];

const textsOf = (acls: readonly Acl[]): string[] => acls.map(aclText).sort();

async function acls(): Promise<string[]> {
  const { client } = cluster.orders;
  return textsOf(await client.retry(() => describeAcls(client)));
}

interface QuorumState {
  readonly leaderId: number;
  readonly epoch: number;
  readonly voters: readonly number[];
}

/** Waits for a leader with a high watermark. A new leader has none at first, and refuses changes of the voters until it has one. */
async function settledQuorum(): Promise<QuorumState> {
  const { client } = cluster.orders;
  let quorum: QuorumDescription | undefined;
  await until(
    'the quorum has a leader',
    async () => {
      quorum = await client.retry(() => describeQuorum(client));
      return quorum !== undefined && quorum.highWatermark >= 0;
    },
    { pauseMs: 200 },
  );
  const { leaderId, epoch, nodes: all } = quorum!;
  const voters = all.filter(({ role }) => role !== 'observer').map(({ id }) => id);
  return { leaderId, epoch, voters: voters.sort((left, right) => left - right) };
}

/** Runs `caudal` as the administrator. */
function caudalAt(ids: readonly number[], words: string): Promise<Output> {
  const access = ['--bootstrap-server', nodes.bootstrapOf(ids), '--command-config', admin.file];
  const args = [...words.split(' '), ...access, '--timeout', `${patienceMs}ms`];
  return run(caudalCommand, args, { timeoutMs: 2 * patienceMs });
}

/** As the page says: if an election interrupts the command, look at the voters, and repeat it if the controller is still one of them. */
async function removeController(id: number, directory: string, context: TestContext): Promise<void> {
  const words = `remove-controller --controller-id ${id} --controller-directory-id=${directory}`;
  const before = await settledQuorum();
  try {
    await cluster.run('metadata-quorum', words);
  } catch (error) {
    const now = await settledQuorum();
    if (now.epoch === before.epoch) throw error;
    context.diagnostic(`an election interrupted the removal of ${id}: ${JSON.stringify({ before, now })}`);
    if (now.voters.includes(id)) await cluster.run('metadata-quorum', words);
  }
  await until(`node ${id} is no voter`, async () => !(await settledQuorum()).voters.includes(id), {
    pauseMs: 200,
  });
}

async function checkMove(ids: readonly number[]): Promise<{ code: number | null; report: MoveReport }> {
  const { code, stdout, stderr } = await caudalAt(ids, 'cluster check-move -o json');
  assert.equal(stderr, '');
  assert.doesNotMatch(String(stdout), /admin-secret/);
  return { code, report: JSON.parse(String(stdout)) as MoveReport };
}

/** Resolves when no broker of Caudal takes this broker for active. */
async function untilFenced(id: number): Promise<void> {
  for (const asked of caudalIds) {
    const client = ownClient(nodes.bootstrapOf([asked]), { ports: admin.ports, retryTimeoutMs: patienceMs });
    await until(`broker ${asked} knows that broker ${id} has stopped`, async () => {
      const { brokers } = await client.retry(() => describeCluster(client));
      return brokers.some((broker) => broker.id === id && broker.isFenced);
    }).finally(() => client.close());
  }
}

async function startKafkaCluster(): Promise<void> {
  const folder = await temporaryFolder('live-move');
  cleanups.push(() => removeFolder(folder));
  nodes = await SecuredNodes.plan(folder);
  await Promise.all(
    kafkaIds.map(async (id) => {
      const kafka = await nodes.kafka(id);
      cleanups.push(() => kafka.remove());
      kafkas.set(id, kafka);
    }),
  );
  await Promise.all([...kafkas.values()].map((kafka) => kafka.start()));
  admin = await nodes.login('admin');
  cluster = await MixedCluster.of(nodes.bootstrapOf(kafkaIds), admin);
  cleanups.push(() => cluster.close());
  for (const id of kafkaIds) await cluster.untilJoined(id);
}

/** Resolves when each broker has the last ACL. It then has the users too, because they come earlier in the metadata log. */
async function addUsersAndAcls(): Promise<void> {
  for (const user of [writingUser, readingUser]) {
    const secret = `${mechanism}=[password=${passwordOf(user)}]`;
    await cluster.run('configs', `--alter --entity-type users --entity-name ${user} --add-config ${secret}`);
  }
  const allow = `--add --topic ${loadTopic} --allow-principal`;
  await cluster.run('acls', `${allow} User:${writingUser} --producer`);
  await cluster.run('acls', `${allow} User:${readingUser} --consumer --group ${loadGroup}`);
  // A producer gets three ACLs on the topic. A consumer gets two, and one on the group.
  const count = 6;
  const { client } = cluster.orders;
  for (const id of kafkaIds) {
    const broker = {
      askAdmin: async (api, request) => (await client.node(id)).request(api, request),
    } satisfies Parameters<typeof describeAcls>[0];
    await until(`broker ${id} has the ACLs`, async () => {
      aclsBefore = textsOf(await client.retry(() => describeAcls(broker)));
      return aclsBefore.length === count;
    });
  }
}

describe('a live move of three nodes, with TLS and SCRAM', { skip }, () => {
  let hasFailed = false;
  /** After a failed step, the later steps would only wait for their timeouts. */
  const step = (title: string, work: (context: TestContext) => Promise<void>): void =>
    void test(title, async (context) => {
      assert.ok(!hasFailed, 'an earlier step has failed');
      hasFailed = true;
      await work(context);
      hasFailed = false;
    });

  before(async () => {
    await startKafkaCluster();
    for (const topic of [loadTopic, payments])
      await cluster.run(
        'topics',
        `--create --topic ${topic} --partitions ${loadPartitions} --replication-factor 3`,
      );
    await addUsersAndAcls();
    load = await JavaLoad.start(nodes, nodes.bootstrapOf(kafkaIds));
    cleanups.push(() => load.kill());
    await cluster.writeTransactions();
    await load.untilProgress();
    assert.deepEqual(await commitOffsets(cluster.orders.client, idleGroup, [idleOffset]), []);
  });
  after(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  step('the check finds that a live move fits, and names the next two commands', async () => {
    const { code, report } = await checkMove(kafkaIds);
    assert.deepEqual(report.unread, []);
    assert.deepEqual(report.ways[0], {
      way: 'live',
      fits: 'yes',
      notes: [
        'First run: kafka-features.sh disable --feature streams.version',
        'First run: kafka-features.sh upgrade --feature kraft.version=1',
      ],
    });
    const { bytes, bytesWithReplicas, ...counts } = report.size;
    assert.deepEqual(counts, { brokers: 3, topics: 4, partitions: 10, groups: 2, acls: 6, users: 3 });
    assert.ok(bytes! > 0 && bytesWithReplicas! > bytes!);
    assert.equal(code, 0, JSON.stringify(report));
  });

  step('Kafka disables streams groups, and enables the dynamic quorum', async () => {
    await cluster.run('features', 'disable --feature streams.version');
    // Kafka refuses the upgrade until each voter has told the leader its versions. A voter does so one fetch timeout after an election.
    const upgrade = 'upgrade --feature kraft.version=1';
    await untilPasses(() => cluster.run('features', `${upgrade} --dry-run`), { pauseMs: 1_000 });
    await cluster.run('features', upgrade);
  });

  step("Caudal's nodes join with Kafka's server.properties", async () => {
    for (const id of caudalIds) {
      // The first node writes a snapshot after each change, which Kafka's tool reads at the end.
      const snapshots = id === caudalIds[0] ? { 'metadata.log.max.record.bytes.between.snapshots': '1' } : {};
      const caudal = await nodes.caudal(id, snapshots);
      cleanups.push(() => caudal.remove());
      caudals.push(caudal);
    }
    await Promise.all(caudals.map((caudal) => caudal.start()));
    for (const id of caudalIds) await cluster.untilJoined(id);
    await load.untilProgress();
  });

  step('all partitions move, with the coordinators of groups and transactions', async () => {
    await cluster.moveAll(...caudalIds);
    await load.untilProgress();
    cluster.useAddresses(nodes.bootstrapOf(caudalIds));
  });

  step("Caudal's nodes are voters, and Kafka's controllers are removed", async (context) => {
    await untilVoters(cluster.orders.client, kafkaIds.length + caudalIds.length, patienceMs);
    // Kafka changes levels only if all voters have registered.
    await cluster.run('features', 'disable --feature group.version');
    await cluster.run('features', 'upgrade --feature group.version=1');
    const status = await cluster.run('metadata-quorum', 'describe --replication');
    const { leaderId } = await settledQuorum();
    const leaderLast = kafkaIds.toSorted(
      (left, right) => Number(left === leaderId) - Number(right === leaderId),
    );
    for (const id of leaderLast) {
      const [, directory] = new RegExp(`^${id}\\s+(\\S+)`, 'm').exec(status)!;
      await removeController(id, directory!, context);
    }
    await load.untilProgress();
  });

  step("Kafka's nodes stop, and are unregistered", async () => {
    for (const [id, kafka] of kafkas) {
      await kafka.stop();
      await untilFenced(id);
      const { code, stderr } = await caudalAt(caudalIds, `broker unregister ${id} --yes`);
      assert.equal(code, 0, stderr);
    }
    const { client } = cluster.orders;
    await untilPasses(
      async () => {
        const { brokers } = await client.retry(() => describeCluster(client));
        assert.deepEqual(
          brokers.map(({ id }) => id),
          caudalIds,
        );
      },
      { pauseMs: 200 },
    );
    assert.deepEqual((await settledQuorum()).voters, caudalIds);
    await load.untilProgress();
  });

  step('no send has failed, and a restarted cluster has each acknowledged record and offset', async () => {
    await load.finish();
    for (const caudal of caudals) await caudal.kill();
    await Promise.all(caudals.map((caudal) => caudal.start()));
    const total = [...load.ends.values()].reduce((sum, end) => sum + end, 0);
    const limits = `--max-messages ${total} --timeout-ms ${patienceMs}`;
    const text = await cluster.run('console-consumer', `--topic ${loadTopic} --from-beginning ${limits}`);
    await load.assertComplete(text.trim().split('\n'));
    const offsets = await committedOffsets(cluster.orders.client, loadGroup);
    assert.deepEqual(new Map(offsets.map(({ partition, offset }) => [partition, Number(offset)])), load.ends);
  });

  step('a group without members has the offset that it committed to Kafka', async () => {
    const offsets = await committedOffsets(cluster.orders.client, idleGroup);
    assert.deepEqual(
      offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset: Number(offset) })),
      [idleOffset],
    );
  });

  step('the transactional id goes on, and the transactions of Kafka stay committed', async () => {
    await cluster.writeTransactions();
    await cluster.assertCommitted(600);
  });

  step('users keep their passwords, and the ACLs still allow and deny', async () => {
    assert.deepEqual(await acls(), aclsBefore);
    const { ports } = await nodes.login(writingUser);
    const shop = ownClient(nodes.bootstrapOf(caudalIds), { ports, retryTimeoutMs: patienceMs });
    const { topics } = await shop
      .retry(() => shop.metadata([loadTopic, payments]))
      .finally(() => shop.close());
    assert.deepEqual(Object.fromEntries(topics.map(({ name, errorCode: code }) => [name, code])), {
      [loadTopic]: errorCode.NONE,
      [payments]: errorCode.TOPIC_AUTHORIZATION_FAILED,
    });
  });

  step("Kafka's tool finds the users in a snapshot of Caudal", async () => {
    // A running node deletes its older snapshots.
    await caudals[0]!.stop();
    const metadata = join(caudals[0]!.dataFolder, '__cluster_metadata-0');
    const snapshots = (await readdir(metadata)).filter((name) => name.endsWith('.checkpoint'));
    const dump = await cluster.dump(join(metadata, snapshots.sort().at(-1)!));
    assert.match(dump, /"type":"USER_SCRAM_CREDENTIAL_RECORD","version":0,"data":\{"name":"shop"/);
  });
});
