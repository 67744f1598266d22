/** A mirror copies ACLs until the promotion, and removes only those that it has made. */
import assert from 'node:assert/strict';
import { createAcls, deleteAcls } from '../../../../client/admin/acls.ts';
import { type Acl, namedAcl } from '../../../../common/protocol/acl.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { DescribeAclsResponse } from '../../../../common/protocol/generated/describe-acls.ts';
import type { DescribeConfigsResponse } from '../../../../common/protocol/generated/describe-configs.ts';
import { flagsOf, rule, withAuthorizer } from '../../../support/access-rules.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  alter,
  createMirror,
  release,
  settingsOf,
  severalPasses,
  untilMirrored,
  untilNoProblem,
  untilProblem,
} from './steps.ts';

const secured = { settings: flagsOf({ ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }) };
const bothSecured = { source: secured, target: secured };

const reads = (user: string, resourceName = 'orders'): Acl =>
  rule('Topic', { principal: `User:${user}`, resourceName, operation: 'Read' });

const aclsOf = (side: MirrorSide): string[] =>
  Array.from(side.image.acls.byId.values(), namedAcl)
    .map(({ principal, resourceName }) => `${principal.slice('User:'.length)} ${resourceName}`)
    .sort();

const untilAcls = (side: MirrorSide, wanted: readonly string[]): Promise<void> =>
  side.eventually(`the ACLs are ${wanted.join()}`, () => aclsOf(side).join() === wanted.join());

mirrorStory(
  'a mirror copies the selected ACLs, and removes only its own',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await target.create('local', 1);
    await createAcls(source.cluster, [
      reads('ada'),
      reads('bob'),
      reads('both'),
      reads('test-1'),
      reads('ada', 'local'),
    ]);
    await createAcls(target.cluster, [reads('both'), reads('here')]);
    await createMirror(clusters, { 'acls.exclude': 'TOPIC;*;READ;ALLOW;User:test-.*' });
    await untilAcls(target, ['ada orders', 'bob orders', 'both orders', 'here orders']);
    await deleteAcls(source.cluster, [reads('bob'), reads('both')]);
    await target.eventually('the revoked ACL is removed', () => !aclsOf(target).includes('bob orders'));
    assert.deepEqual(
      aclsOf(target),
      ['ada orders', 'both orders', 'here orders'],
      'a mirror removes only its own ACLs',
    );

    await deleteAcls(source.cluster, [{}]);
    await untilProblem(clusters, /^acls-not-copied : The source cluster lists no ACL at all/);
    assert.deepEqual(aclsOf(target), ['ada orders', 'both orders', 'here orders']);
  },
  bothSecured,
);

mirrorStory(
  'the ACLs of a promoted topic no longer follow the source, nor do any after the last promotion',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['orders', 'payments']) await source.create(name, 1);
    await createAcls(source.cluster, [reads('ada'), reads('ada', '*')]);
    await createMirror(clusters);
    await untilAcls(target, ['ada *', 'ada orders']);
    await release(clusters, 'promote', ['orders']);
    await deleteAcls(source.cluster, [reads('ada')]);
    await createAcls(source.cluster, [reads('bob'), reads('bob', 'payments')]);
    await severalPasses(clusters);
    const kept = ['ada *', 'ada orders', 'bob payments'];
    assert.deepEqual(aclsOf(target), kept, 'the ACLs of a promoted topic stay');

    await release(clusters, 'promote', ['payments']);
    await deleteAcls(source.cluster, [reads('ada', '*')]);
    await createAcls(source.cluster, [reads('eve', '*')]);
    await severalPasses(clusters);
    assert.deepEqual(aclsOf(target), kept, 'a mirror that has ended copies no ACL');

    await alter(clusters, { action: 'delete' });
    await source.create('logs', 1);
    await createMirror(clusters, { 'topics.include': 'logs' });
    await untilAcls(target, [...kept, 'eve *']);
  },
  bothSecured,
);

mirrorStory(
  'a rule for many topics brings the denials that limit it, also for a promoted or a local topic',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['orders', 'payments']) await source.create(name, 1);
    await target.create('local', 1);
    await createMirror(clusters, { 'acls.exclude': 'TOPIC;orders' });
    await untilMirrored(clusters, 'payments');
    await release(clusters, 'promote', ['payments']);
    const denial = (user: string, topic: string): Acl => ({ ...reads(user, topic), permission: 'deny' });
    await createAcls(source.cluster, [
      reads('eve', '*'),
      denial('eve', 'payments'),
      denial('eve', 'local'),
      denial('eve', 'orders'),
      { ...reads('*', 'pay'), patternType: 'prefixed' },
      denial('bob', 'payments'),
      denial('bob', 'local'),
    ]);
    await target.eventually('the rule for all topics is copied', () => aclsOf(target).includes('eve *'));
    assert.deepEqual(
      aclsOf(target),
      ['* pay', 'bob payments', 'eve *', 'eve local', 'eve payments'],
      'a copied rule allows no more than at the source',
    );
  },
  bothSecured,
);

mirrorStory(
  'a cluster without an authorizer reports the ACLs that it cannot enforce',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await createAcls(source.cluster, [reads('ada')]);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    await untilProblem(clusters, /^acls-not-copied : .* this cluster has no authorizer/);
    assert.deepEqual(aclsOf(target), []);
    await alter(clusters, { action: 'alter', configs: { 'acls.include': '' } });
    await untilNoProblem(clusters);
  },
  { source: secured },
);

mirrorStory(
  'the ACLs stay if the source loses its authorizer, and none locks the administrators of an open cluster out',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await createAcls(source.cluster, [reads('ada', 'logs'), rule('Cluster', { principal: 'User:admin' })]);
    await createMirror(clusters);
    await untilProblem(clusters, /^acls-not-copied : The ACLs of the cluster resource are not copied/);
    await source.stop(1);
    await source.startWith(1, ['authorizer.class.name=']);
    await untilNoProblem(clusters);
    await severalPasses(clusters);
    assert.deepEqual(aclsOf(target), ['ada logs']);
  },
  {
    source: secured,
    target: { settings: flagsOf({ ...withAuthorizer, 'allow.everyone.if.no.acl.found': 'true' }) },
  },
);

mirrorStory(
  'a source that hides its topics, settings or ACLs makes the mirror remove nothing',
  async (clusters) => {
    const { source, target } = clusters;
    const link = clusters.watchLink();
    await source.create('orders', 1, { 'retention.ms': '-1' });
    await createAcls(source.cluster, [reads('ada')]);
    await createMirror(clusters);
    await untilAcls(target, ['ada orders']);
    const assertKept = async (): Promise<void> => {
      await severalPasses(clusters);
      assert.deepEqual(aclsOf(target), ['ada orders']);
      assert.deepEqual(settingsOf(target, 'orders'), { 'retention.ms': '-1' });
    };
    link.evasion = 'hides topics';
    await untilProblem(clusters, /^topic-missing orders/);
    await assertKept();

    link.evasion = undefined;
    link.changes.set('DescribeAcls', (response: DescribeAclsResponse) => {
      response.errorCode = errorCode.CLUSTER_AUTHORIZATION_FAILED;
      response.resources = [];
    });
    link.changes.set('DescribeConfigs', (response: DescribeConfigsResponse) => {
      for (const result of response.results) result.configs = [];
    });
    await untilProblem(clusters, /^acls-not-copied : .* needs Describe on the cluster/);
    await untilProblem(clusters, /^setting-not-copied orders/);
    await assertKept();
    link.changes.clear();
    await untilNoProblem(clusters);
  },
  bothSecured,
);
