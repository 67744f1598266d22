/** A failback brings the old primary, `a`, the ACLs of the standby, `b`. Its plan names the access that it cannot take back. */
import assert from 'node:assert/strict';
import { createAcls, deleteAcls } from '../../../../client/admin/acls.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { type Acl, namedAcl } from '../../../../common/protocol/acl.ts';
import { alterUserScramCredentialsApi } from '../../../../common/protocol/generated/alter-user-scram-credentials.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { DescribeAclsResponse } from '../../../../common/protocol/generated/describe-acls.ts';
import { flagsOf, rule, withAuthorizer } from '../../../support/access-rules.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorOf } from '../fold/fold-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { setOnTopic, settingsOf } from '../sync/steps.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { WatchedLink } from '../watched-link.ts';
import { cut, failback, leave, untilCopied, write } from './cut-steps.ts';

const secured = { settings: flagsOf({ ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }) };
const bothSecured = { source: secured, target: secured };

const reads = (user: string, resourceName: string = orders): Acl =>
  rule('Topic', { principal: `User:${user}`, resourceName, operation: 'Read' });
const replicates = rule('Cluster', {
  principal: 'User:node',
  resourceName: 'kafka-cluster',
  operation: 'ClusterAction',
});

const usersOf = (side: MirrorSide): string[] =>
  Array.from(side.image.acls.byId.values(), (acl) => namedAcl(acl).principal.slice('User:'.length)).sort();

const untilUsers = (side: MirrorSide, wanted: readonly string[]): Promise<void> =>
  side.eventually(`the ACLs are those of ${wanted.join()}`, () => usersOf(side).join() === wanted.join());

/** The standby fails over, and then revokes the ACLs of `bob`, `eve` and `node`. It has never copied that of `local`. */
async function revokeAfterFailover({ source: a, target: b }: TwoClusters): Promise<void> {
  await a.create(orders, 1, { 'max.message.bytes': '5000' });
  await write(a, ['kept']);
  await createAcls(a.cluster, [
    reads('ada'),
    reads('bob'),
    reads('eve', '*'),
    reads('kim'),
    reads('local'),
    replicates,
  ]);
  await mirrorOf(b, a, { 'acls.exclude': '*;*;*;*;User:local' });
  await untilUsers(b, ['ada', 'bob', 'eve', 'kim', 'node']);
  await untilCopied(b, a);
  await leave(b, 'stop');
  await deleteAcls(b.cluster, [reads('bob'), reads('eve', '*'), replicates]);
  await mirrorOf(a, b, { 'acls.exclude': '' });
}

mirrorStory(
  'an ACL that the standby has revoked does not survive a failback, and is not copied back',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    await revokeAfterFailover(clusters);
    await setOnTopic(b, orders, { 'max.message.bytes': null });
    await world.sleep(10_000);
    assert.equal(usersOf(a).length, 6, 'a mirror alone deletes no ACL that it has not made');
    const { notes } = await planCuts(a.cluster, failback);
    await cut(a, failback);
    await untilUsers(a, ['ada', 'kim', 'local', 'node']);
    assert.equal(settingsOf(a, orders)['max.message.bytes'], undefined);
    assert.deepEqual(
      notes
        .map((note) => /^(\S+ the ACL).*User:(\w+)/.exec(note)?.slice(1).join(' '))
        .filter(Boolean)
        .sort(),
      ['Deletes the ACL bob', 'Deletes the ACL eve', 'Keeps the ACL local', 'Keeps the ACL node'],
    );

    await createAcls(a.cluster, [reads('later')]);
    await deleteAcls(b.cluster, [reads('kim')]);
    await untilUsers(a, ['ada', 'later', 'local', 'node']);
    await leave(a, 'promote');
    await cut(b, failback);
    await untilUsers(b, ['ada', 'later', 'node']);
  },
  bothSecured,
);

mirrorStory(
  'without the mirror of the standby, the plan of a failback names the ACLs and users that only this cluster has',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    await revokeAfterFailover(clusters);
    await alterMirror(b.cluster, { name: 'other', action: 'delete' });
    const credential = {
      mechanism: 1,
      iterations: 4096,
      salt: new Uint8Array(16),
      saltedPassword: new Uint8Array(32),
    };
    for (const [side, names] of [
      [a, ['ada', 'bob']],
      [b, ['ada']],
    ] as const) {
      const upsertions = names.map((name) => ({ ...credential, name }));
      await side.cluster.askAdmin(alterUserScramCredentialsApi, { deletions: [], upsertions });
    }
    const text = (await planCuts(a.cluster, failback)).notes.join('\n');
    assert.match(text, /^Keeps the ACL.*User:bob/m);
    assert.match(text, /^Keeps the user bob,/m);
    assert.doesNotMatch(text, /Deletes the ACL|ada/);
    await cut(a, failback);
    await world.sleep(10_000);
    assert.equal(usersOf(a).length, 6);
  },
  bothSecured,
);

mirrorStory(
  'a failback deletes no ACL that the brokers or the administrators of this cluster need',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    const onCluster = (user: string, operation: Acl['operation']): Acl => ({
      ...replicates,
      principal: `User:${user}`,
      operation,
    });
    await revokeAfterFailover(clusters);
    await createAcls(a.cluster, [
      onCluster('admin', 'Alter'),
      onCluster('all', 'All'),
      onCluster('tool', 'Create'),
    ]);
    await createAcls(b.cluster, [onCluster('other', 'Alter')]);
    await cut(a, failback);
    await a.eventually('the revoked ACLs are deleted', () => !usersOf(a).includes('bob'));
    assert.deepEqual(usersOf(a), ['ada', 'admin', 'all', 'kim', 'local', 'node', 'other']);
  },
  bothSecured,
);

mirrorStory(
  'a failback whose plan could not read the ACLs of the source deletes none later',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    const { changes } = new WatchedLink(world, a.machines, b.machines);
    await revokeAfterFailover(clusters);
    changes.set('DescribeAcls', (response: DescribeAclsResponse) => {
      response.errorCode = errorCode.CLUSTER_AUTHORIZATION_FAILED;
    });
    assert.match((await planCuts(a.cluster, failback)).notes.join(), /Keeps all ACLs/);
    await cut(a, failback);
    await world.sleep(10_000);
    changes.delete('DescribeAcls');
    await world.sleep(10_000);
    assert.equal(usersOf(a).length, 6);
  },
  bothSecured,
);

mirrorStory(
  'a failback deletes no revoked ACL if the source was too slow for its plan',
  async (clusters) => {
    const { source: a, target: b, world } = clusters;
    const link = new WatchedLink(world, a.machines, b.machines);
    await revokeAfterFailover(clusters);
    link.changes.set('DescribeAcls', (response: DescribeAclsResponse) => {
      response.errorCode = errorCode.REQUEST_TIMED_OUT;
    });
    const plan = await fenceTopics(a.cluster, failback);
    assert.doesNotMatch(plan.notes.join(), /Deletes the ACL/);
    link.changes.delete('DescribeAcls');
    await applyCuts(a.cluster, failback, plan);
    await world.sleep(20_000);
    assert.equal(usersOf(a).length, 6);
    await deleteAcls(b.cluster, [reads('kim')]);
    await untilUsers(a, ['ada', 'bob', 'eve', 'local', 'node']);
  },
  bothSecured,
);
