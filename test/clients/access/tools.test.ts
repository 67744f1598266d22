/**
 * Administrators manage rules with `kafka-acls`, and the Java clients obey them. With `CAUDAL_PEER=kafka`, the same
 * tests run on Apache Kafka.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import { aclText } from '../../../common/protocol/acl.ts';
import { createAclsApi } from '../../../common/protocol/generated/create-acls.ts';
import { describeAcls } from '../../../client/admin/acls.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { OfficialTools, type ToolName, type ToolOutput } from '../../support/programs/official-tools.ts';
import { type Peer, startPeer } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { passwordLogin, saslClient } from '../../support/sasl.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { errorsIn, flagsOf, withAuthorizer } from '../../support/access-rules.ts';

const password = 'secret';
const settings = {
  ...withAuthorizer,
  // The controller of Apache Kafka has a listener without authentication.
  'super.users': 'User:admin;User:ANONYMOUS',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': jaasLine('PLAIN', {
    username: 'admin',
    password,
    user_admin: password,
    user_ada: password,
  }),
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
};

let peer: Peer;
let admin: Cluster;
let folder: string;

before(async () => {
  [peer, folder] = await Promise.all([startPeer({ settings }), temporaryFolder('access')]);
  admin = await saslClient(peer.bootstrap, passwordLogin('PLAIN', 'admin', password));
  for (const user of ['admin', 'ada']) {
    const properties = { 'security.protocol': 'SASL_PLAINTEXT', ...passwordLogin('PLAIN', user, password) };
    await writeFile(join(folder, user), flagsOf(properties).join('\n'));
  }
});

after(async () => {
  admin.close();
  await Promise.all([peer.remove(), removeFolder(folder)]);
});

/** A broker of Apache Kafka gets rules a moment after its response. */
async function untilRules(principal: string, expected: readonly string[]): Promise<void> {
  const texts = async (): Promise<string> =>
    (await describeAcls(admin, { principal })).map(aclText).sort().join('\n');
  await eventually(texts, (text) => text === expected.join('\n'));
}

test('Java clients can produce and consume exactly while kafka-acls allows it', {
  skip: await skipWithout('java'),
}, async (context) => {
  const tools = await OfficialTools.start();
  context.after(() => tools.close());
  const run = (tool: ToolName, user: string, words: string, stdin?: string): Promise<ToolOutput> =>
    tools.run(
      tool,
      ['--bootstrap-server', peer.bootstrap, '--command-config', join(folder, user), ...words.split(' ')],
      stdin,
    );
  const acls = async (words: string): Promise<string> => {
    const { exit, stdout, stderr } = await run('acls', 'admin', words);
    assert.equal(exit, 0, stdout + stderr);
    return stdout;
  };
  const produce = (value: string): Promise<ToolOutput> =>
    run('console-producer', 'ada', '--topic shop-orders --sync', `${value}\n`);
  const consume = (group: string): Promise<ToolOutput> =>
    run('console-consumer', 'ada', `--topic shop-orders --group ${group} --from-beginning --max-messages 1`);

  await acls(
    '--add --allow-principal User:ada --allow-host 127.0.0.0/8 --producer --topic shop- --resource-pattern-type prefixed',
  );
  await acls('--add --allow-principal User:ada --operation Read --topic shop-orders --group billing');
  const ofProducer = ['Create', 'Describe', 'Write'].map(
    (one) => `allow User:ada from 127.0.0.0/8 to ${one} Topic prefixed shop-`,
  );
  const ofConsumer = ['Group literal billing', 'Topic literal shop-orders'].map(
    (one) => `allow User:ada from * to Read ${one}`,
  );
  await untilRules('User:ada', [...ofConsumer, ...ofProducer]);
  const listed = await acls('--list --topic shop-orders --resource-pattern-type match');
  assert.deepEqual(
    listed.match(/operation=\w+/g)?.sort(),
    ['CREATE', 'DESCRIBE', 'READ', 'WRITE'].map((one) => `operation=${one}`),
  );

  assert.equal((await produce('first')).exit, 0);
  assert.equal((await consume('billing')).stdout, 'first\n');
  assert.match((await consume('other')).stderr, /Processed a total of 0 messages/);
  assert.match(JSON.stringify(await run('acls', 'ada', '--list')), /ClusterAuthorizationException/);

  await acls('--remove --force --topic shop- --resource-pattern-type prefixed');
  await untilRules('User:ada', ofConsumer);
  assert.match(JSON.stringify(await produce('second')), /AuthorizationException/);
});

test('CreateAcls refuses each invalid rule by itself, and stores a repeated rule once', async () => {
  const valid = {
    resourceType: 2,
    resourceName: 'a',
    resourcePatternType: 3,
    principal: 'User:bob',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  const invalid = [
    { resourceName: '' },
    { resourceType: 4 },
    { principal: 'bob' },
    { host: '' },
    { host: '10.0.0.0/33' },
  ];
  const creations = [valid, ...invalid.map((fields) => ({ ...valid, ...fields })), valid];
  const { results } = await admin.askAdmin(createAclsApi, { creations });
  assert.deepEqual(results.map(errorsIn), [[], ...invalid.map(() => ['INVALID_REQUEST']), []]);
  await untilRules('User:bob', ['allow User:bob from * to Read Topic literal a']);
});
