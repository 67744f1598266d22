/** Rights by group beside a release that has no groups: under its controller, and after a rollback with members that have groups. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { createAcls, describeAcls } from '../../../client/admin/acls.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { describeGroup } from '../../../client/groups/group-description.ts';
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import { ApiError } from '../../../client/errors.ts';
import { describeOwnLogin } from '../../../client/own-login.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import { joinGroupApi, joinGroupRequest } from '../../../common/protocol/generated/join-group.ts';
import { syncGroupApi, syncGroupRequest } from '../../../common/protocol/generated/sync-group.ts';
import { flagsOf, rule, withAuthorizer } from '../../support/access-rules.ts';
import { brokerEnvironment } from '../../support/caudal.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, stopChild, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { IdentityProvider } from '../../support/sasl.ts';
import { untilPasses } from '../../support/until.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { buildOf, releases, today } from './releases.ts';

type NodeSettings = Readonly<Record<string, string>>;

const release = releases().find(({ name }) => name === 'e26475b8')!;

const stop = async ({ child }: CommandProcess): Promise<void> =>
  assert.ok(await stopChild(child, 'SIGTERM', patienceMs), 'the node stops');

/** Asks if the client could create the topic, and returns the name of the error. */
async function create(client: Cluster, name: string): Promise<string> {
  const topic = { name, partitions: 1, replicationFactor: 1, configs: new Map() };
  const [created] = await client.retry(() => createTopics(client, [topic], { validateOnly: true }));
  return errorName(created!.error?.code ?? 0);
}

/** Returns the id of the member, when the coordinator has stored it. */
function joinClassic(client: Cluster, groupId: string): Promise<string> {
  const protocols = [{ name: 'any', metadata: new Uint8Array() }];
  // With an instance id, a repeated join replaces the member.
  const member = { groupId, groupInstanceId: 'one', protocolType: 'test' };
  return atCoordinator(client, groupId, async ({ connection }) => {
    const join = joinGroupRequest({ ...member, sessionTimeoutMs: 1_800_000, protocols });
    const { errorCode: joinCode, memberId, generationId } = await connection.request(joinGroupApi, join);
    if (joinCode !== errorCode.NONE) throw new ApiError(joinCode, groupId);
    const sync = syncGroupRequest({ ...member, memberId, generationId, protocolName: 'any' });
    const { errorCode: syncCode } = await connection.request(syncGroupApi, sync);
    if (syncCode !== errorCode.NONE) throw new ApiError(syncCode, groupId);
    return memberId;
  });
}

test('an old controller gives no rights by group, denials still hold, and a rollback keeps the members', {
  skip: await skipWithoutCommit(release),
}, async (context) => {
  const { program: oldProgram } = await buildOf(release.commit);
  const folder = await temporaryFolder('user-groups');
  const provider = await IdentityProvider.create();
  const controller = `127.0.0.1:${await reservePort()}`;
  const bootstrap = `127.0.0.1:${await reservePort()}`;
  const nodes: CommandProcess[] = [];
  const clients: Cluster[] = [];
  context.after(async () => {
    for (const client of clients) client.close();
    await Promise.all(nodes.map(({ child }) => stopChild(child, 'SIGKILL')));
    await removeFolder(folder);
  });
  const start = async (
    [command, ...words]: readonly string[],
    own: NodeSettings,
  ): Promise<CommandProcess> => {
    const settings = {
      ...withAuthorizer,
      'super.users': 'User:ANONYMOUS;User:root',
      'controller.quorum.voters': `1@${controller}`,
      'controller.listener.names': 'CONTROLLER',
      'inter.broker.listener.name': 'NODES',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,NODES:PLAINTEXT,PEOPLE:SASL_PLAINTEXT',
      'log.dirs': join(folder, own['node.id']!),
      'admin.listener': '127.0.0.1:0',
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...own,
    };
    const args = [...words, 'broker', ...flagsOf(settings).flatMap((flag) => ['--set', flag])];
    const child = spawn(command!, args, { stdio: ['ignore', 'pipe', 'pipe'], env: brokerEnvironment() });
    const node = new CommandProcess(child, `node ${own['node.id']}`, patienceMs);
    nodes.push(node);
    await node.untilReady();
    return node;
  };
  const person = async (sub: string, groups: readonly string[]): Promise<Cluster> => {
    const file = join(folder, `${sub}.token`);
    await writeFile(file, await provider.token({ sub, groups }));
    const login = {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'OAUTHBEARER',
      'sasl.oauthbearer.token.endpoint.url': pathToFileURL(file).href,
    };
    const ports = await securePorts(systemClientPorts(), new Map(Object.entries(login)));
    const client = ownClient(bootstrap, { ports, requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
    clients.push(client);
    return client;
  };
  const withoutClaim = {
    ...(await provider.brokerSettings(folder)),
    'node.id': '2',
    'process.roles': 'broker',
    listeners: `PEOPLE://${bootstrap},NODES://127.0.0.1:${await reservePort()}`,
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
  };
  const withClaim = { ...withoutClaim, 'caudal.oauthbearer.groups.claim': 'groups' };
  await start(oldProgram, {
    'node.id': '1',
    'process.roles': 'controller',
    listeners: `CONTROLLER://${controller}`,
  });
  // The first broker of a cluster sets its feature levels, so the old release begins.
  await stop(await start(oldProgram, withoutClaim));
  const broker = await start(today.program, withClaim);

  const root = await person('root', []);
  const rules = [
    rule('Group', { principal: 'Group:shop' }),
    rule('Topic', { resourceName: 'of-shop', principal: 'Group:shop' }),
    rule('Topic', { resourceName: 'open' }),
    rule('Topic', { resourceName: 'open', principal: 'Group:guests', permission: 'deny' }),
  ];
  await root.retry(() => createAcls(root, rules));
  const ada = await person('ada', ['shop']);
  const gus = await person('gus', ['guests']);
  // The broker answers CreateAcls when it has the rules, but a slow machine can end that wait early.
  await untilPasses(async () => assert.equal((await describeAcls(root)).length, rules.length));
  const memberId = await joinClassic(ada, 'app');
  assert.equal(await create(gus, 'open'), 'TOPIC_AUTHORIZATION_FAILED');
  assert.equal(await create(ada, 'of-shop'), 'TOPIC_AUTHORIZATION_FAILED');
  assert.equal(await create(ada, 'open'), 'NONE');

  await stop(broker);
  await assert.rejects(start(oldProgram, withClaim), /the node 2 ended/);
  await nodes.at(-1)!.ended;
  assert.match(nodes.at(-1)!.err.join('\n'), /caudal\.oauthbearer\.groups\.claim/);
  await start(oldProgram, withoutClaim);
  assert.equal(await describeOwnLogin(ada), undefined);
  const { members } = await describeGroup(root, 'app');
  assert.deepEqual(
    members.map((member) => member.memberId),
    [memberId],
  );
});
