// Broker processes with the variables and files of other Kafka distributions. The client is KafkaJS.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import kafkajs, { type Admin, type KafkaConfig } from 'kafkajs';

import { brokerEnvironment, caudalCommand } from '../../support/caudal.ts';
import { Authority } from '../../support/certificates.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';

const { Kafka, logLevel, AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } =
  kafkajs;

const folder = await temporaryFolder('distributions');
after(() => removeFolder(folder));

const freeAddress = async (): Promise<string> => `127.0.0.1:${await reservePort()}`;

function launch(context: TestContext, data: string, variables: Record<string, string>): CommandProcess {
  const args = ['broker', '--admin', '127.0.0.1:0', '--set', `log.dir=${join(folder, data)}`];
  const child = spawn(caudalCommand, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...brokerEnvironment(), ...variables },
  });
  const broker = new CommandProcess(child, 'broker', patienceMs);
  context.after(() => stop(broker));
  return broker;
}

async function start(
  context: TestContext,
  data: string,
  variables: Record<string, string>,
): Promise<CommandProcess> {
  const broker = launch(context, data, variables);
  await broker.untilReady();
  return broker;
}

/** Returns the warnings of the log. */
async function stop(broker: CommandProcess, signal: NodeJS.Signals = 'SIGKILL'): Promise<string[]> {
  broker.child.kill(signal);
  await broker.ended;
  return broker.err.filter((line) => /"warn"/i.test(line));
}

const clientOf = (address: string, more: Partial<KafkaConfig> = {}): kafkajs.Kafka =>
  new Kafka({
    brokers: [address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: patienceMs,
    authenticationTimeout: patienceMs,
    ...more,
  });

async function withAdmin<Result>(
  client: kafkajs.Kafka,
  use: (admin: Admin) => Promise<Result>,
): Promise<Result> {
  const admin = client.admin();
  try {
    await admin.connect();
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

const describe = (address: string, more: Partial<KafkaConfig> = {}): ReturnType<Admin['describeCluster']> =>
  withAdmin(clientOf(address, { retry: { retries: 0 }, ...more }), (admin) => admin.describeCluster());

/** Creates the topic `orders` if it is missing, and returns the offset of one new record. */
async function send(client: kafkajs.Kafka, transactionalId?: string): Promise<string | undefined> {
  await withAdmin(client, (admin) => admin.createTopics({ topics: [{ topic: 'orders' }] }));
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
  const producer = client.producer({ createPartitioner, ...(transactionalId && { transactionalId }) });
  try {
    await producer.connect();
    const transaction = transactionalId ? await producer.transaction() : undefined;
    const [sent] = await (transaction ?? producer).send({ topic: 'orders', messages: [{ value: 'one' }] });
    await transaction?.commit();
    return sent?.baseOffset;
  } finally {
    await producer.disconnect();
  }
}

test("Bitnami's variables give a node its id, its cluster, and the users of clients, brokers and controllers", async (context) => {
  const outside = await freeAddress();
  const inside = await freeAddress();
  const controller = await freeAddress();
  writeFileSync(join(folder, 'passwords'), 'ada-"secret,bob-secret\n');
  const variables = {
    KAFKA_KRAFT_CLUSTER_ID: 'any-text',
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: `0@${controller}`,
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_LISTENERS: `FOR_CLIENTS://${outside},INTERNAL://${inside},CONTROLLER://${controller}`,
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
      'FOR_CLIENTS:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'PLAIN',
    KAFKA_CLIENT_USERS: 'ada,bob',
    KAFKA_CLIENT_PASSWORDS_FILE: join(folder, 'passwords'),
    KAFKA_INTER_BROKER_USER: 'node',
    KAFKA_INTER_BROKER_PASSWORD: 'node-secret',
    KAFKA_CONTROLLER_PASSWORD: 'controller-secret',
  };
  const broker = await start(context, 'sasl', variables);
  const ada = { sasl: { mechanism: 'plain', username: 'ada', password: 'ada-"secret' } } as const;
  const { clusterId, brokers } = await describe(outside, ada);
  assert.deepEqual([clusterId, brokers[0]?.nodeId], ['any-text', 0]);
  assert.equal(
    await send(
      clientOf(outside, { sasl: { mechanism: 'scram-sha-512', username: 'bob', password: 'bob-secret' } }),
    ),
    '0',
  );
  await describe(inside, { sasl: { mechanism: 'scram-sha-256', username: 'node', password: 'node-secret' } });
  const refusal = /authentication failed/i;
  await assert.rejects(
    describe(outside, { sasl: { mechanism: 'plain', username: 'user', password: 'bitnami' } }),
    refusal,
  );
  await assert.rejects(describe(controller, ada), refusal);
  await assert.rejects(describe(outside), /Closed connection|ECONNRESET/);
  await stop(broker, 'SIGTERM');
  assert.doesNotMatch(broker.err.join('\n'), /secret|no effect|default password/);

  await start(context, 'sasl', { ...variables, KAFKA_KRAFT_CLUSTER_ID: 'another' });
  assert.equal((await describe(outside, ada)).clusterId, 'any-text');
});

test("Bitnami's mounted PEM files enable TLS, and clients need a certificate except on a listener that says otherwise", async (context) => {
  const strict = await freeAddress();
  const open = await freeAddress();
  const authority = Authority.create(folder);
  const server = authority.issue('server');
  const client = authority.issue('client');
  mkdirSync(join(folder, 'certs'));
  const files = {
    'keystore.pem': server.certificate,
    'keystore.key': server.key,
    'truststore.pem': authority.certificate,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, `certs/kafka.${name}`), text);
  await start(context, 'tls', {
    KAFKA_MOUNTED_CONF_DIR: folder,
    KAFKA_CFG_LISTENERS: `SSL://${strict},OPEN://${open}`,
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'SSL:SSL,OPEN:SSL',
    KAFKA_TLS_TYPE: 'PEM',
    KAFKA_TLS_OPEN_CLIENT_AUTH: 'none',
  });
  const ssl = { ca: authority.certificate };
  assert.equal(
    await send(clientOf(strict, { ssl: { ...ssl, cert: client.certificate, key: client.key } })),
    '0',
  );
  assert.equal(await send(clientOf(open, { ssl })), '1');
  await assert.rejects(describe(strict, { ssl }), /certificate required|Closed connection|ECONNRESET/);
});

test('a server.properties with ZooKeeper, keys of other products and two folders serves, with one warning for each', async (context) => {
  const address = await freeAddress();
  const lines = [
    'broker.id=0',
    `listeners=PLAINTEXT://${address}`,
    `log.dirs=${folder}/first,${folder}/second`,
    'zookeeper.connect=localhost:2181',
    'zookeeper.connection.timeout.ms=18000',
    'confluent.support.metrics.enable=false',
    'log.initial.task.delay.ms=100',
  ];
  writeFileSync(join(folder, 'old.properties'), lines.join('\n'));
  const broker = await start(context, 'unused', { CAUDAL_CONFIG: join(folder, 'old.properties') });
  assert.equal(await send(clientOf(address)), '0');
  const warnings = await stop(broker, 'SIGTERM');
  assert.equal(warnings.length, 3, warnings.join('\n'));
  assert.match(warnings[0]!, /ZooKeeper is not used/);
  assert.match(warnings[1]!, /"confluent.support.metrics.enable, log.initial.task.delay.ms"/);
  assert.ok(warnings[2]!.includes(`"${folder}/second"`), warnings.join());
});

test('the second broker of a file with ZooKeeper stops, and the settings in its message form one cluster', async (context) => {
  const nodes = [];
  for (const id of ['1', '2'])
    nodes.push({ id, address: await freeAddress(), controller: await freeAddress() });
  const old = ({ id, address }: { id: string; address: string }): Record<string, string> => ({
    KAFKA_BROKER_ID: id,
    KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
    KAFKA_LISTENERS: `PLAINTEXT://${address}`,
  });
  const second = launch(context, 'node-2', old(nodes[1]!));
  await assert.rejects(
    second.untilReady(),
    /broker\.id=2 suggests several brokers.*controller\.quorum\.voters/,
  );
  assert.equal(await second.ended, 1);
  const voters = nodes.map(({ id, controller }) => `${id}@${controller}`).join(',');
  await Promise.all(
    nodes.map((node) =>
      start(context, `node-${node.id}`, {
        ...old(node),
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_LISTENERS: `PLAINTEXT://${node.address},CONTROLLER://${node.controller}`,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
        KAFKA_CONTROLLER_QUORUM_VOTERS: voters,
      }),
    ),
  );
  const [one, other] = await Promise.all(nodes.map(({ address }) => describe(address)));
  assert.equal(one!.clusterId, other!.clusterId);
});

test('one node with the authorizer serves everybody while there are no rules, and enforces a rule also after a restart', async (context) => {
  const address = await freeAddress();
  const controller = await freeAddress();
  const variables = {
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_LISTENERS: `PLAINTEXT://${address},CONTROLLER://${controller}`,
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@${controller}`,
    KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true',
  };
  const broker = await start(context, 'open', variables);
  const client = clientOf(address);
  assert.equal(await send(client, 'shop'), '0');
  const rule = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: 'orders',
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:ada',
    host: '*',
    operation: AclOperationTypes.ALL,
    permissionType: AclPermissionTypes.ALLOW,
  };
  await withAdmin(client, (admin) => admin.createAcls({ acl: [rule] }));
  await stop(broker, 'SIGTERM');
  assert.doesNotMatch(broker.err.join('\n'), /denied/);

  const restarted = await start(context, 'open', variables);
  await withAdmin(client, async (admin) => {
    await assert.rejects(admin.fetchTopicMetadata({ topics: ['orders'] }), {
      type: 'TOPIC_AUTHORIZATION_FAILED',
    });
    assert.equal(await admin.createTopics({ topics: [{ topic: 'other' }] }), true);
    await admin.createAcls({
      acl: [{ ...rule, resourceType: AclResourceTypes.CLUSTER, resourceName: 'kafka-cluster' }],
    });
  });
  // A rule on the cluster also closes the request with which the node has founded it.
  const listeners = `PLAINTEXT://${await freeAddress()}`;
  launch(context, 'late', {
    ...variables,
    KAFKA_NODE_ID: '2',
    KAFKA_PROCESS_ROLES: 'broker',
    KAFKA_LISTENERS: listeners,
  });
  await restarted.until(() => restarted.err.some((line) => /"denied".*"DescribeNode"/.test(line)));
});
