// `caudal user`, `quota`, `broker describe`, `broker alter`, `topic delete-records` and `check` on a real broker. The steps of the runbook
// are in test/clients/runbook.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import kafkajs from 'kafkajs';
import { createAcls, deleteAcls } from '../../../client/admin/acls.ts';
import { unregisterBroker } from '../../../client/admin/broker-drain.ts';
import {
  abortHangingTransaction,
  surveyTransactions,
} from '../../../client/admin/repair/hanging-transactions.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { startCaudal } from '../../support/caudal.ts';
import { Authority } from '../../support/certificates.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { createTopic, fillQueue } from '../../support/queue.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { WireClient } from '../../support/wire/client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { onTerminal } from './terminal.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

const folder = await temporaryFolder('administration');
async function fileWith(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

const token = 'the-token-of-a-reader';
const tokens = await fileWith('tokens', `# staff\nreader ada ${token}\n`);
const authority = Authority.create(folder);
const { key, certificate } = authority.issue('broker');
const secure = `127.0.0.1:${await reservePort()}`;
const broker = await startCaudal({
  args: ['--listener', secure],
  settings: {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
    'offsets.topic.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'admin.token.file': tokens,
    'admin.ssl.enable': 'true',
    'listener.name.admin.ssl.keystore.type': 'PEM',
    'listener.name.admin.ssl.keystore.location': await fileWith('admin.pem', key + certificate),
  },
});
const cluster = ownClient(broker.bootstrap);
after(async () => {
  cluster.close();
  await broker.remove();
  await removeFolder(folder);
});

const caudal = caudalFor(broker.bootstrap);
const output = (line: string, input = ''): Promise<string> => succeeds(caudal, line.split(' '), { input });
const json = async (line: string): Promise<unknown> => JSON.parse(await output(`${line} -o json`));
const fails = (line: string, code: number, message: RegExp): Promise<void> =>
  failsWith(caudal, { code, message }, line.split(' '));

async function logsIn(username: string, password: string): Promise<boolean> {
  const sasl = { mechanism: 'scram-sha-512', username, password } as const;
  const timeouts = {
    connectionTimeout: patienceMs,
    authenticationTimeout: patienceMs,
    retry: { retries: 0 },
  };
  const admin = new kafkajs.Kafka({
    brokers: [secure],
    sasl,
    logLevel: kafkajs.logLevel.NOTHING,
    ...timeouts,
  }).admin();
  try {
    await admin.connect();
    return true;
  } catch (error) {
    assert.match(String(error), /authentication failed/i);
    return false;
  } finally {
    await admin.disconnect();
  }
}

test('a user gets its password from a pipe or a file, and kafkajs logs in until the user is deleted', async () => {
  assert.equal(
    await output('user set-password ada', 'first secret\n'),
    'Created user ada for SCRAM-SHA-256 and SCRAM-SHA-512.\n',
  );
  assert.ok(await logsIn('ada', 'first secret'));
  await output('user delete ada --mechanism scram-sha-256');
  const fromWindows = await fileWith('password', Buffer.from('\ufeffsecond\r\n', 'utf16le'));
  await output(`user set-password ada --password-file ${fromWindows} --iterations 8192`);
  assert.deepEqual(await json('user list'), [{ user: 'ada', mechanism: 'SCRAM-SHA-512', iterations: 8192 }]);
  assert.deepEqual([await logsIn('ada', 'first secret'), await logsIn('ada', 'second')], [false, true]);
  await fails('user set-password ada', 2, /the password is empty/);
  const misplaced = await caudal(['user', 'set-password', 'ada', 'hunter2']);
  assert.equal(misplaced.code, 2);
  assert.doesNotMatch(misplaced.stderr, /hunter2/);
  await output('user delete ada');
  assert.equal(await logsIn('ada', 'second'), false);
  await fails('user delete ada', 1, /there is no user ada/);
  assert.equal(await output('user delete ada --if-exists'), 'There is no user ada.\n');
});

test('a terminal does not show a typed password', async () => {
  const shown = await onTerminal(broker, 'user set-password bob', [
    ['Password: ', 'hunter2'],
    ['again: ', 'hunter2'],
  ]);
  assert.match(shown, /Created user bob/);
  assert.doesNotMatch(shown, /hunter2/);
  assert.ok(await logsIn('bob', 'hunter2'));
});

test('quotas are set, listed and deleted for each kind of owner', async () => {
  await output('quota set --user ada --default-client-id producer_byte_rate=1024 request_percentage=12.5');
  await output('quota set --ip 10.1.2.3 connection_creation_rate=20');
  assert.match(
    await output('quota list'),
    /\nada +\(default\) +- +request_percentage +12.5\n[^]*- +- +10.1.2.3 +connection_creation_rate +20\n/,
  );
  await output('quota delete --user ada --default-client-id request_percentage');
  assert.deepEqual(await json('quota list --user ada'), [
    { owner: { user: 'ada', 'client-id': null }, quotas: { producer_byte_rate: 1024 } },
  ]);
  await output('quota delete --ip 10.1.2.3');
  await fails('quota delete --ip 10.1.2.3', 1, /ip 10.1.2.3 has no quotas/);
  await fails('quota set producer_byte_rate=1', 2, /name the owner/);
  await fails('quota set --user ada producer_byte_rate=1M', 2, /is not QUOTA=NUMBER/);
  await fails(
    'quota set --user ada producer_rate=5',
    1,
    /producer_rate.*producer_byte_rate, consumer_byte_rate/,
  );
  await fails('quota set --ip 10.1.2.3 producer_byte_rate=5', 1, /IP address .* connection_creation_rate/);
});

test('the settings of a broker and the defaults of all brokers change while it runs', async () => {
  await output('broker alter default --config log.retention.ms=1000000');
  await output(
    `broker alter 1 --config-file ${await fileWith('more.properties', 'message.max.bytes=2000000')} --config log.segment.bytes=2097152`,
  );
  await output('broker alter 1 --delete-config message.max.bytes --dry-run');
  const described = await output('broker describe 1');
  for (const row of [
    /^log.retention.ms +default-broker +1000000$/m,
    /^message.max.bytes +broker +2000000$/m,
    /^log.segment.bytes +broker +2097152$/m,
  ])
    assert.match(described, row);
  assert.doesNotMatch(described, /^num.partitions/m);
  await output('broker alter default --delete-config log.retention.ms');
  assert.deepEqual(await json('broker describe default'), []);
  await fails('broker alter 9 --config log.retention.ms=1', 1, /there is no broker 9/);
  await fails('broker alter 1 --config node.id=2', 1, /Cannot update these configs dynamically/);
  await fails('broker log-level 1 loud', 2, /Allowed choices/);
  await fails('broker unregister 1', 1, /broker 1 is active/);
});

test('a mistyped setting of a broker is refused, unless the user allows unknown names', async () => {
  const hint = /log\.retention\.mss\. Did you mean log\.retention\.ms\? .*--allow-unknown/;
  const file = await fileWith('mistyped.properties', 'log.retention.mss=5');
  for (const change of [
    '--config log.retention.mss=5',
    `--config-file ${file}`,
    '--delete-config log.retention.mss',
  ])
    await fails(`broker alter default ${change}`, 1, hint);
  assert.deepEqual(await json('broker describe default'), []);
  await output('broker alter default --config plugin.color=red --allow-unknown');
  assert.match(await output('broker describe default'), /^plugin\.color /m);
  await output('broker alter default --delete-config plugin.color --allow-unknown');
  assert.deepEqual(await json('broker describe default'), []);
});

test('a broker that has returned while the command waited for its confirmation stays registered', async () => {
  await assert.rejects(unregisterBroker(cluster, 1), /it is active/);
});

test('delete-records names the consumer groups and share groups that have not read the records, and asks', async () => {
  await fillQueue(cluster, 'jobs', { values: ['a', 'b', 'c', 'd'] });
  await commitOffsets(cluster, 'behind', [{ topic: 'jobs', partition: 0, offset: 2 }]);
  await commitOffsets(cluster, 'ahead', [{ topic: 'jobs', partition: 0, offset: 3 }]);
  const line = 'topic delete-records jobs --before offset:3';
  assert.deepEqual(await json(`${line} --dry-run`), {
    name: 'jobs',
    deleted: false,
    ranges: [{ partition: 0, first: 0, last: 2 }],
    unread: [
      { group: 'behind', partition: 0, first: 2, last: 2 },
      { group: 'jobs', partition: 0, first: 0, last: 2 },
    ],
    hasAllGroups: true,
  });
  assert.match(await onTerminal(broker, line, [['[y/N]', 'n']]), /behind +0 +2 +2[^]*nothing was deleted/);
  assert.equal(await output('consume jobs --from start --exit'), 'a\nb\nc\nd\n');
  assert.match(await onTerminal(broker, line, [['[y/N]', 'y']]), /Deleted these records/);
  assert.equal(await output('consume jobs --from start --exit'), 'd\n');
  assert.equal(
    await output('topic delete-records jobs --before timestamp:-1d'),
    'Topic jobs has no such records.\n',
  );
  assert.match(
    await onTerminal(broker, 'topic delete jobs', [['[y/N]', 'n']]),
    /caudal\.topic\.undelete\.ms is 0.*Delete jobs/,
  );
  await fails('topic delete-records jobs --before offset:5', 1, /the log ends at offset 4/);
  await fails('topic delete-records jobs --before end --partition 1', 1, /there is no partition 1/);
  await fails('topic delete-records jobs --before start', 2, /offset:N, timestamp:T or end/);
  await fails('topic delete-records missing --before end', 1, /there is no topic missing/);
  await createTopic(cluster, 'wide', 2);
  await fails('topic delete-records wide --before offset:0', 2, /an offset needs --partition/);
});

test('a transaction that its coordinator will end is never aborted as hanging', async (context) => {
  const client = await WireClient.connect(broker.bootstrap);
  context.after(() => client.close());
  await client.createTopic('paid');
  const producer = new RawProducer(client, 'payments');
  await producer.findCoordinator();
  const identity = await producer.init({ timeoutMs: 900_000 });
  await producer.add(identity, { paid: [0] });
  assert.equal(await producer.produce(identity, { topic: 'paid', value: 'open' }, 11), 'NONE');
  await context.test('the abort looks again, because the survey may be old', async () => {
    const { coordinated } = await surveyTransactions(cluster, 'paid');
    await assert.rejects(abortHangingTransaction(cluster, coordinated[0]!), /its coordinator knows it/);
    assert.deepEqual((await surveyTransactions(cluster, 'paid')).coordinated, coordinated);
  });
  await context.test('the survey fails if a rule hides some transactional ids', async () => {
    for (const [resourceName, patternType] of [
      ['payments', 'literal'],
      ['pay', 'prefixed'],
    ] as const) {
      const pattern = { resourceType: 'TransactionalId', resourceName, patternType } as const;
      const entry = { principal: 'User:ada', host: '*', operation: 'All', permission: 'allow' } as const;
      await createAcls(cluster, [{ ...pattern, ...entry }]);
      await assert.rejects(surveyTransactions(cluster, 'paid'), /TRANSACTIONAL_ID_AUTHORIZATION_FAILED/);
      await deleteAcls(cluster, [pattern]);
    }
  });
  await output('acl allow ada --transactional-id * --operation all');
  await fails('transaction find-hanging', 1, /all transactional ids: TRANSACTIONAL_ID_AUTHORIZATION_FAILED/);
  await fails('transaction abort-hanging paid --partition 0 --start-offset 0', 1, /AUTHORIZATION_FAILED/);
});

test("a check uses TLS and a token, and sends the broker's own token to no other address", async () => {
  const trust = await fileWith(
    'client.properties',
    `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${await fileWith('ca.pem', authority.certificate)}`,
  );
  const check = `check recovered --admin https://${broker.admin} --command-config ${trust}`;
  assert.match(await output(`check ready --admin ${broker.admin}`), /^broker +ok$/m);
  for (const file of [tokens, await fileWith('token', `${token}\n`)])
    assert.deepEqual(await json(`${check} --token-file ${file}`), {
      recovered: true,
      problems: [],
      brokerProblems: [],
    });
  const metrics = `check metrics --admin https://${broker.admin} --command-config ${trust} --token-file ${tokens}`;
  assert.match(await output(`${metrics} nope caudal_disk_state`), /^caudal_disk_state/);
  await fails(`${metrics} nope`, 1, /no metric matches nope/);
  const { code, stderr } = await caudal(check.split(' '), { env: { CAUDAL_ADMIN_TOKEN_FILE: tokens } });
  assert.equal(code, 1);
  assert.match(stderr, /status 401/);
  await fails(`check recovered --admin https://${broker.admin}`, 1, /cannot ask https:.*certificate/);
  await fails(`check ready --admin ${broker.bootstrap}`, 1, /--admin names the admin endpoint/);
});

test("the refusals of Kafka's tools name the commands that replace them", async () => {
  for (const [line, command] of [
    ['kafka-tool kafka-delete-records', 'topic delete-records'],
    ['kafka-transactions.sh find-hanging', 'transaction'],
    ['kafka-tool kafka-cluster unregister --id 1', 'broker unregister ID'],
    ['kafka-tool kafka-configs --alter --broker-logger 1', 'broker log-level ID LEVEL'],
    ['kafka-tool kafka-configs --describe --entity-type broker-loggers', 'broker log-level ID LEVEL'],
  ] as const) {
    const { code, stderr } = await caudal(line.split(' '));
    assert.notEqual(code, 0);
    assert.ok(stderr.includes(`use \`caudal ${command}\``), stderr);
  }
});

test("`feature list` shows a level of Caudal's own features only with --all", async () => {
  const usual = await output('feature list');
  await output('feature set caudal.wal.version 1');
  assert.match(
    await output('feature list --all'),
    /^group\.version +1 +0-1$.*^caudal\.wal\.version +1 +-$/ms,
  );
  assert.equal(await output('feature list'), usual);
  await output('feature set caudal.wal.version 0');
  assert.doesNotMatch(await output('feature list --all'), /caudal\.wal\.version/);
});
