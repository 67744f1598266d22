// `kafka-configs --zookeeper` creates a SCRAM user in the ways in which compose files call it. Each container is a process with a folder
// of its own, the server is a real ZooKeeper, and kafkajs logs in. The broker has only a listener with SASL.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { mailboxVariable } from '../../../../common/os/mailbox/mailbox.ts';
import { answerTimeoutMs, ZooKeeperMailbox } from '../../../../common/os/mailbox/zookeeper-mailbox.ts';
import { eventually } from '../../../support/brokers/peer-fixture.ts';
import { caudalCommand, type CaudalPeer, caudalPeer } from '../../../support/caudal.ts';
import { patienceMs } from '../../../support/patience.ts';
import {
  adopt,
  type Output,
  removeFolder,
  run,
  stopChild,
  temporaryFolder,
} from '../../../support/process.ts';
import { mavenJars, smallJvm } from '../../../support/programs/java.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import { skipWithoutJava } from '../../conformance/fixture.ts';

const skip = await skipWithoutJava();
const root = await temporaryFolder('zookeeper');
after(() => removeFolder(root));
/** 127.0.0.1 would mean the container of the broker. */
const otherHost = '127.0.0.2';

const variablesOf = (container: string, zooKeeper: string): Record<string, string> => ({
  [mailboxVariable]: join(root, container),
  KAFKA_ZOOKEEPER_CONNECT: zooKeeper,
});

async function brokerIn(
  context: TestContext,
  container: string,
  zooKeeper: string,
  settings: Readonly<Record<string, string>> = {},
): Promise<CaudalPeer> {
  const variables = Object.entries(variablesOf(container, zooKeeper)).map((pair) => pair.join('='));
  const broker = await caudalPeer({
    program: ['env', ...variables, caudalCommand],
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      ...settings,
    },
  });
  context.after(() => broker.remove());
  return broker;
}

function configs(env: Record<string, string>, ...args: string[]): Promise<Output> {
  const zooKeeper = env['KAFKA_ZOOKEEPER_CONNECT']!;
  return run(caudalCommand, ['kafka-tool', 'kafka-configs', '--zookeeper', zooKeeper, ...args], {
    env,
    timeoutMs: patienceMs,
  });
}

async function addUser(env: Record<string, string>, name: string, password: string): Promise<void> {
  const config = `SCRAM-SHA-256=[iterations=8192,password=${password}],SCRAM-SHA-512=[password=${password}]`;
  const { code, stdout, stderr } = await configs(
    env,
    '--alter',
    '--add-config',
    config,
    '--entity-type',
    'users',
    '--entity-name',
    name,
  );
  assert.equal(code, 0, stderr);
  assert.equal(stdout.toString(), `Completed updating config for entity: user-principal '${name}'.\n`);
}

async function logsIn({ bootstrap }: CaudalPeer, username: string, password: string): Promise<boolean> {
  for (const mechanism of ['scram-sha-256', 'scram-sha-512'] as const) {
    const sasl = { mechanism, username, password } as kafkajs.SASLOptions;
    const timeouts = {
      connectionTimeout: patienceMs,
      authenticationTimeout: patienceMs,
      retry: { retries: 0 },
    };
    const admin = new kafkajs.Kafka({
      brokers: [bootstrap],
      sasl,
      logLevel: kafkajs.logLevel.NOTHING,
      ...timeouts,
    }).admin();
    try {
      await admin.connect();
    } catch (error) {
      assert.match(String(error), /authentication failed/i);
      return false;
    } finally {
      await admin.disconnect();
    }
  }
  return true;
}

const untilLogin = (broker: CaudalPeer, name: string, password: string): Promise<boolean> =>
  eventually(() => logsIn(broker, name, password), Boolean);

test("in the broker's container, the tool creates users before and after the start, without a ZooKeeper", async (context) => {
  const missing = `${otherHost}:${await reservePort()}`;
  const env = variablesOf('own', missing);
  await addUser({ ...env, KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092' }, 'early', 'first');
  await addUser(variablesOf('own', 'localhost:2181'), 'local', 'second');
  const broker = await brokerIn(context, 'own', missing);
  await broker.start();
  await untilLogin(broker, 'early', 'first');
  await untilLogin(broker, 'local', 'second');

  await addUser({ ...env, KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092' }, 'early', 'changed');
  await untilLogin(broker, 'early', 'changed');
  await broker.stop();
  await broker.start();
  assert.equal(await logsIn(broker, 'early', 'first'), false);
});

test('another container creates users through ZooKeeper, before and after the start of the broker', {
  skip,
}, async (context) => {
  const jars = await mavenJars('zookeeper', join(import.meta.dirname, 'pom.xml'));
  const port = await reservePort();
  const file = join(root, 'zoo.cfg');
  await writeFile(
    file,
    `dataDir=${root}/data\nclientPort=${port}\nclientPortAddress=${otherHost}\nadmin.enableServer=false\n`,
  );
  const main = 'org.apache.zookeeper.server.ZooKeeperServerMain';
  const server = adopt(spawn('java', [...smallJvm(), '-cp', `${jars}/*`, main, file], { stdio: 'ignore' }));
  context.after(() => stopChild(server, 'SIGKILL'));
  const address = `${otherHost}:${port}/kafka`;
  const mailbox = new ZooKeeperMailbox(address);
  context.after(() => mailbox.close());

  await addUser(variablesOf('init', address), 'early', 'first');
  await addUser(variablesOf('init', `${otherHost}:${port}/other`), 'stranger', 'third');
  await mailbox.put(Buffer.from('no credential'));
  const idleSessionClosed = sleep(answerTimeoutMs + 1_000);
  const broker = await brokerIn(context, 'broker', address);
  await broker.start();
  await untilLogin(broker, 'early', 'first');
  await addUser(variablesOf('init', address), 'late', 'second');
  await untilLogin(broker, 'late', 'second');
  assert.equal(await logsIn(broker, 'stranger', 'third'), false);
  await idleSessionClosed;
  await eventually(
    () => mailbox.list(),
    (names) => names.length === 0,
  );
});

test('a broker asks ZooKeeper only if Kafka would take users from everybody there', async (context) => {
  const port = await reservePort();
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(server.listen(port, otherHost), 'listening');
  context.after(() => server.close());
  const cases: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    kraft: { 'process.roles': 'broker,controller' },
    acls: {
      'config.providers': 'file',
      'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
      'zookeeper.set.acl': `\${file:${root}/provided:isSecure}`,
    },
    tls: { 'zookeeper.ssl.client.enable': 'true' },
    bitnamiTls: { 'zookeeper.protocol': 'SASL_SSL' },
    noScram: { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT', 'sasl.enabled.mechanisms': 'PLAIN' },
    open: { 'zookeeper.set.acl': 'false' },
  };
  await writeFile(join(root, 'provided'), 'isSecure=true\n');
  const asking: string[] = [];
  for (const [name, settings] of Object.entries(cases)) {
    const before = connections;
    const broker = await brokerIn(context, name, `${otherHost}:${port}`, settings);
    // The first poll comes before the broker is ready.
    await broker.start();
    await broker.stop();
    if (connections > before) asking.push(name);
  }
  assert.deepEqual(asking, ['open']);
});

test('all other uses of --zookeeper are refused', async () => {
  const env = variablesOf('refused', 'localhost:2181');
  for (const args of [
    '--describe --user ada',
    '--alter --user ada --add-config producer_byte_rate=1',
    '--alter --topic t --add-config SCRAM-SHA-256=[password=x]',
  ]) {
    const { code, stderr } = await configs(env, ...args.split(' '));
    assert.equal(code, 1);
    assert.match(stderr, /name a broker with --bootstrap-server/);
  }
});
