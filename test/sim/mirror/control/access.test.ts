/** The rights that a mirror needs, its lines in the audit log, and its secrets. Both clusters have one broker with logins and an authorizer. */
import '../../world/sim-mirror.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  mirrorNotesResourceType,
  mirrorSettingsResourceType,
} from '../../../../broker/core/metadata/feature-records/mirrors.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../../client/admin/acls.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import {
  alterMirror,
  describeMirrors,
  type MirrorAlteration,
  untilMirror,
} from '../../../../client/admin/mirrors.ts';
import { securePorts } from '../../../../client/secure-ports.ts';
import type { LogFields } from '../../../../common/port/logger.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../../common/protocol/generated/describe-configs.ts';
import {
  listConfigResourcesApi,
  listConfigResourcesRequest,
} from '../../../../common/protocol/generated/list-config-resources.ts';
import { passwordLogin } from '../../../support/sasl.ts';
import { withLog } from '../../access/logged-machine.ts';
import { errorsIn, rule } from '../../../support/access-rules.ts';
import { settingsWith } from '../../access/secured-cluster.ts';
import { memberSettings } from '../../world/cluster-of-three.ts';
import { startBroker } from '../../world/sim-broker.ts';
import { SimClient } from '../../world/sim-client.ts';
import { SimWorld } from '../../world/sim-world.ts';

const loginOf = (user: string, password = 'secret'): Record<string, string> => ({
  'security.protocol': 'SASL_PLAINTEXT',
  ...passwordLogin('PLAIN', user, password),
});

const creation = (configs: Readonly<Record<string, string>>): MirrorAlteration => ({
  name: 'old',
  action: 'create',
  configs: { 'bootstrap.servers': '10.0.1.1:9092', ...loginOf('admin'), ...configs },
});

/** `lines` has the log of the target cluster. All clients except `sourceAdmin` use that cluster. */
function play(
  story: (
    as: Record<'admin' | 'ada' | 'eve' | 'sourceAdmin', SimClient>,
    lines: LogFields[],
    world: SimWorld,
  ) => Promise<void>,
): Promise<void> {
  const world = new SimWorld(1);
  const outside = world.machine('10.0.9.1');
  const source = world.machine('10.0.1.1');
  const target = world.machine('10.0.2.1');
  const lines: LogFields[] = [];
  const settingsOf = (subnet: string): string[] => [
    ...memberSettings(1, { subnet, ids: [1] }),
    ...settingsWith('User:node; User:admin').filter(
      (setting) => !setting.startsWith('default.replication.factor'),
    ),
    'offsets.topic.num.partitions=1',
  ];
  const user = async (name: string, machine = target): Promise<SimClient> =>
    new SimClient(outside, machine, await securePorts(outside.ports, new Map(Object.entries(loginOf(name)))));
  return world.run(async () => {
    await startBroker(source, { settings: settingsOf('10.0.1') });
    await startBroker(withLog(target, lines), { settings: settingsOf('10.0.2') });
    const sourceAdmin = await user('admin', source);
    await sourceAdmin.produce('orders', ['a']);
    await story(
      { admin: await user('admin'), ada: await user('ada'), eve: await user('eve'), sourceAdmin },
      lines,
      world,
    );
  });
}

test('a mirror needs AlterConfigs on the cluster, and also Alter if it may copy ACLs', () =>
  play(async ({ admin, ada, eve }, lines) => {
    const denied = { code: errorCode.CLUSTER_AUTHORIZATION_FAILED };
    await createAcls(admin.cluster, [rule('Cluster', { principal: 'User:ada', operation: 'AlterConfigs' })]);
    await assert.rejects(alterMirror(eve.cluster, creation({ 'acls.include': '' })), denied);
    await assert.rejects(alterMirror(ada.cluster, creation({})), denied);
    await alterMirror(ada.cluster, creation({ 'acls.include': '' }));
    const alteration = { name: 'old', action: 'alter' } as const;
    await assert.rejects(
      alterMirror(ada.cluster, { ...alteration, configs: { 'acls.include': null } }),
      denied,
    );
    const withFile = { ...alteration, configs: { 'caudal.source.file': 'other' } };
    await assert.rejects(alterMirror(ada.cluster, withFile), denied);
    const memory = { 'caudal.operator.memory': '{"settingNames":["acls.include"]}' };
    for (const configs of [
      memory,
      { 'acls.include': '', ...memory },
      { 'acls.include': '', 'acls.exclude': '*;*;*;DENY' },
    ])
      await assert.rejects(alterMirror(ada.cluster, { ...alteration, configs }), denied);
    await alterMirror(ada.cluster, { ...alteration, configs: { 'caudal.rate.bytes': '5000000' } });
    await assert.rejects(describeMirrors(eve.cluster), denied);
    assert.equal((await describeMirrors(ada.cluster)).length, 1);
    await alterMirror(ada.cluster, { name: 'old', action: 'stop', validateOnly: true });
    await alterMirror(ada.cluster, { name: 'old', action: 'pause' });
    const audit = lines.filter(
      ({ audit: kind, resource }) => kind === 'changed' && resource === 'Mirror:old',
    );
    assert.deepEqual(
      audit.map(({ principal, reason }) => `${String(principal)} ${String(reason).split(',')[0]}`),
      ['User:ada create: bootstrap.servers', 'User:ada alter: caudal.rate.bytes', 'User:ada pause'],
    );
  }));

test('a failback by a person without Alter keeps the ACLs that the source lacks, and its plan says so', () =>
  play(async ({ admin, ada, sourceAdmin: standby }, _lines, world) => {
    const denial = rule('Group', { principal: 'Group:contractors', permission: 'deny' });
    await admin.produce('cards', ['a']);
    await createAcls(admin.cluster, [
      rule('Cluster', { principal: 'User:ada', operation: 'AlterConfigs' }),
      denial,
    ]);
    await alterMirror(standby.cluster, creation({ 'bootstrap.servers': '10.0.2.1:9092' }));
    await world.sleep(15_000);
    await alterMirror(standby.cluster, { name: 'old', action: 'stop' });
    await world.sleep(10_000);
    await deleteAcls(standby.cluster, [denial]);
    await alterMirror(admin.cluster, creation({ 'topics.include': 'cards' }));
    await world.sleep(10_000);

    const order = { name: 'old', purpose: 'failback', topics: ['cards'] } as const;
    assert.match((await planCuts(admin.cluster, order)).notes.join(), /^Deletes the ACL.*contractors/);
    const plan = await fenceTopics(ada.cluster, order);
    await assert.rejects(applyCuts(ada.cluster, order, { ...plan, listsRevokedAcls: true }), {
      code: errorCode.CLUSTER_AUTHORIZATION_FAILED,
    });
    assert.match(plan.notes.join(), /^Keeps the ACL.*contractors.*only for a person with Alter/);
    await applyCuts(ada.cluster, order, plan);
    await world.sleep(20_000);
    assert.deepEqual(await describeAcls(admin.cluster, { principal: denial.principal }), [denial]);
  }));

test('a wrong password is a clear error or a state, and no response and no log line has a password', () =>
  play(async ({ admin: { cluster } }, lines) => {
    const wrong = creation(loginOf('admin', 'hunter2'));
    const seen: unknown[] = [lines];
    await assert.rejects(
      alterMirror(cluster, wrong),
      (error: Error & { result: { blockers: { cause: string }[] } }) => {
        seen.push(error.message, error.result);
        return error.result.blockers[0]?.cause === 'login-failed';
      },
    );
    await alterMirror(cluster, { ...wrong, skipsSourceCheck: true });
    const wait = { timeoutMs: 30_000 };
    const failing = await untilMirror(cluster, 'old', ({ problems }) => problems.length > 0, wait);
    assert.deepEqual([failing.state, failing.problems[0]!.cause], ['interrupted', 'login-failed']);

    const resources = [mirrorSettingsResourceType, mirrorNotesResourceType].map((resourceType) => ({
      resourceType,
      resourceName: 'old',
      configurationKeys: null,
    }));
    const configs = await cluster.askAdmin(describeConfigsApi, describeConfigsRequest({ resources }));
    assert.deepEqual(errorsIn(configs), ['INVALID_REQUEST']);
    const listed = await cluster.askAdmin(listConfigResourcesApi, listConfigResourcesRequest({}));
    assert.ok(listed.configResources.every(({ resourceName }) => resourceName !== 'old'));
    seen.push(failing, configs);
    assert.doesNotMatch(JSON.stringify(seen), /hunter2/);

    await alterMirror(cluster, { name: 'old', action: 'alter', configs: loginOf('admin') });
    assert.equal(
      (await untilMirror(cluster, 'old', ({ state }) => state === 'copying', wait)).state,
      'copying',
    );
  }));
