/**
 * A release writes the data of three brokers with TLS, SCRAM, access rules and quotas. It is killed with an open transaction and a fold.
 * Today's brokers serve the same data, and the producer commits its transaction. The newest release then takes the data back.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Kafka, Transaction } from 'kafkajs';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import type { Acl } from '../../../common/protocol/acl.ts';
import { createAcls, describeAcls } from '../../../client/admin/acls.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { describeFeatures } from '../../../client/admin/features.ts';
import { describeFolds, foldPartitions } from '../../../client/admin/folds.ts';
import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { alterQuotas, describeQuotas } from '../../../client/admin/quotas.ts';
import { describeScramCredentials, setScramCredential } from '../../../client/admin/scram-credentials.ts';
import { describeTransaction } from '../../../client/admin/transactions.ts';
import { untilReplicated } from '../../support/caudal-cluster.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { mustHold } from '../../support/violation.ts';
import { clientWith } from '../../support/brokers/tls-fixture.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { type Contents, contentsOf } from './contents.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { releasesWith } from './pairs.ts';
import { buildOf, releases, today } from './releases.ts';
import { quickSettings, SampleData } from './sample-data.ts';

const mechanism = 'SCRAM-SHA-256';
const passwordOf = (user: string): string => `${user}-secret`;

interface SecuredCluster {
  readonly nodes: readonly CaudalPeer[];
  /** Has the rights of a super user. */
  readonly client: Cluster;
  readonly kafkaOf: (user: string) => Kafka;
}

async function startSecured(context: TestContext, program: readonly string[]): Promise<SecuredCluster> {
  const folder = await temporaryFolder('release-certificates');
  context.after(() => removeFolder(folder));
  const authority = Authority.create(folder);
  const login = passwordLogin(mechanism, 'node', passwordOf('node'));
  const settings = {
    ...quickSettings,
    ...pemSettings(authority, authority.issue('node')),
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL',
    'sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    'sasl.mechanism.controller.protocol': mechanism,
    'sasl.jaas.config': login['sasl.jaas.config']!,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:node',
    'min.insync.replicas': '2',
    'transaction.state.log.num.partitions': '3',
  };
  const controllers = (await Promise.all([1, 2, 3].map(() => reservePort()))).map(
    (port) => `127.0.0.1:${port}`,
  );
  const nodes = await Promise.all(
    controllers.map((controller, at) => {
      const args = ['--node-id', String(at + 1), '--controller', controller, '--peers', controllers.join()];
      return caudalPeer({
        program,
        settings,
        args: [...args, ...scramArguments('node', passwordOf('node'))],
      });
    }),
  );
  context.after(() => Promise.all(nodes.map((node) => node.remove())));
  await Promise.all(nodes.map((node) => node.start()));
  const bootstrap = nodes.map((node) => node.bootstrap).join();
  const client = await clientWith(bootstrap, {
    'security.protocol': 'SASL_SSL',
    ...pemSettings(authority),
    ...login,
  });
  context.after(() => client.close());
  await untilVoters(client, 3, patienceMs);
  const kafkaOf = (username: string): Kafka =>
    foreignClient(bootstrap, {
      ssl: { ca: authority.certificate },
      sasl: { mechanism: 'scram-sha-256', username, password: passwordOf(username) },
    });
  return { nodes, client, kafkaOf };
}

/** Ada may write payments in transactions, and nothing else. */
async function addAda(client: Cluster): Promise<void> {
  await setScramCredential(client, nodeCryptography, { user: 'ada', mechanism, password: passwordOf('ada') });
  await alterQuotas(client, { user: 'ada' }, { producer_byte_rate: 10_000_000 });
  const ada = {
    principal: 'User:ada',
    host: '*',
    permission: 'allow',
    patternType: 'prefixed',
    resourceName: 'pay',
  } as const;
  const rules: readonly Acl[] = [
    { ...ada, resourceType: 'Topic', operation: 'All' },
    { ...ada, resourceType: 'Group', operation: 'Read' },
    { ...ada, resourceType: 'TransactionalId', operation: 'Write' },
  ];
  await createAcls(client, rules);
}

/** Commits one transaction, aborts one, and returns an open one. */
async function beginPayments(context: TestContext, kafka: Kafka): Promise<Transaction> {
  const producer = kafka.producer({ transactionalId: 'payer', transactionTimeout: 900_000 });
  context.after(() => producer.disconnect());
  await producer.connect();
  const begin = async (value: string, offset: string): Promise<Transaction> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'payments', messages: [{ value }] });
    const topics = [{ topic: 'payments', partitions: [{ partition: 0, offset }] }];
    await transaction.sendOffsets({ consumerGroupId: 'payers', topics });
    return transaction;
  };
  await (await begin('committed', '1')).commit();
  await (await begin('aborted', '2')).abort();
  return begin('open', '3');
}

async function fold(client: Cluster, data: SampleData): Promise<void> {
  await data.create('folded', 4);
  for (const partition of [0, 1, 2, 3]) await data.write('folded', partition, { before: String(partition) });
  await foldPartitions(client, { name: 'folded', count: 2 });
  await eventually(
    () => describeFolds(client, ['folded']),
    (folds) => folds.get('folded')?.phase === 'drain',
  );
}

async function stateOf(client: Cluster): Promise<Contents & Readonly<Record<string, unknown>>> {
  const { coordinator: _, ...transaction } = await describeTransaction(client, 'payer');
  return {
    ...(await contentsOf(client)),
    transaction,
    folds: await describeFolds(client, ['folded']),
    users: await describeScramCredentials(client),
    rules: new Set(await describeAcls(client)),
    quotas: await describeQuotas(client, { user: 'ada' }),
    levels: (await describeFeatures(client))
      .filter(({ level }) => level > 0)
      .map(({ name, level }) => [name, level]),
  };
}

/** The committed values of payments, and the offset of its group. */
const paymentsIn = ({ partitions, groups }: Contents): readonly unknown[] => [
  partitions['payments-0']!.committed.map((line) => line.split('=')[1]),
  groups['payers']?.[0]?.offset,
];

for (const release of releasesWith('flag caudal broker --peers')) {
  const title = `today's brokers open a secured cluster of ${release.name} with an open transaction and a fold`;
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const { program } = await buildOf(release.commit);
    const { nodes, client, kafkaOf } = await startSecured(context, program);
    const data = new SampleData(client, kafkaOf('node'), 3);
    context.after(() => data.close());
    const replaceBy = async (next: readonly string[]): Promise<Contents> => {
      await untilReplicated(nodes);
      const before = await client.retry(() => stateOf(client));
      await Promise.all(nodes.map((node) => node.kill()));
      for (const node of nodes) node.program = next;
      await Promise.all(nodes.map((node) => node.start()));
      return mustHold(title, async () => {
        await untilReplicated(nodes);
        const after = await client.retry(() => stateOf(client));
        assert.deepEqual(after, before);
        data.assertIn(after);
        return after;
      });
    };
    await addAda(client);
    await data.writeAll();
    await data.create('payments', 1);
    await fold(client, data);
    const open = await beginPayments(context, kafkaOf('ada'));

    assert.deepEqual(paymentsIn(await replaceBy(today.program)), [['committed'], 1]);
    await open.commit();
    await mustHold(title, async () => {
      await eventually(
        () => describeTransaction(client, 'payer'),
        ({ state }) => state === 'CompleteCommit',
      );
      assert.deepEqual(paymentsIn(await contentsOf(client)), [['committed', 'open'], 3]);
    });
    for (const topic of ['orders', 'folded']) await data.write(topic, 0, { after: 'the upgrade' });
    const ada = kafkaOf('ada').producer({ retry: { retries: 0 } });
    context.after(() => ada.disconnect());
    await ada.connect();
    await assert.rejects(ada.send({ topic: 'orders', messages: [{ value: 'x' }] }), {
      message: /Topic authorization failed/,
    });
    if (release.commit === releases().at(-1)!.commit) await replaceBy(program);
  });
}
