/** The groups of a mirror meet ACLs, in the source cluster and in this one. */
import assert from 'node:assert/strict';
import { createAcls, deleteAcls } from '../../../../client/admin/acls.ts';
import { describeMirror } from '../../../../client/admin/mirrors.ts';
import type { Acl } from '../../../../common/protocol/acl.ts';
import { readers } from '../../scenario/scenario-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory, type TwoClustersOptions } from '../two-clusters.ts';
import {
  change,
  commit,
  held,
  offsetOf,
  sides,
  startMirror,
  StoryMember,
  untilOffset,
  untilPhase,
  untilState,
  waitReasonOf,
} from './group-fixture.ts';

const open = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found=true',
];
const securedSource: TwoClustersOptions = { ...sides(), source: { settings: open } };
/** The ACLs of the source cluster would also bind the story's clients here. */
const withoutAcls = { 'acls.exclude': '*' };

const denied = (resourceType: Acl['resourceType'], resourceName: string): Acl => ({
  resourceType,
  resourceName,
  patternType: 'literal',
  principal: 'User:*',
  host: '*',
  operation: 'All',
  permission: 'deny',
});

mirrorStory(
  'a group that the mirror may not describe is reported, its members wait, and no promotion passes without its final offsets',
  async (clusters) => {
    const { source, target } = clusters;
    await startMirror(clusters, withoutAcls);
    await commit(source, 3);
    await untilOffset(target, 3);
    await commit(source, 7);
    await createAcls(source.cluster, [denied('Group', readers)]);
    assert.match((await untilState(clusters, 'unknown')).message!, /needs Describe on the group/);
    assert.equal(await new StoryMember(target, 'classic').join(), held);
    assert.match(await waitReasonOf(target), /may have members in the source cluster/);
    const { problems } = await describeMirror(target.cluster, 'old');
    assert.deepEqual(
      problems.map(({ cause }) => cause),
      ['not-authorized'],
    );
    await change(clusters, 'promote');
    await untilPhase(clusters, 'holding');
    await untilPhase(clusters, 'copying');

    await deleteAcls(source.cluster, [denied('Group', readers)]);
    await untilOffset(target, 7);
    await change(clusters, 'promote');
    await untilPhase(clusters, 'promoted');
    assert.equal(await offsetOf(target), 7);
  },
  securedSource,
);

mirrorStory(
  'a member does not wait for a topic that matches its pattern, but that it may not see',
  async (clusters) => {
    const { source, target } = clusters;
    await startMirror(clusters, withoutAcls);
    await createAcls(target.cluster, [denied('Topic', orders)]);
    await new StoryMember(source, 'classic').untilJoined();
    const member = new StoryMember(target, 'pattern');
    assert.equal(await member.join(), 'NONE');
    assert.equal(await member.heartbeat(), 'NONE');
  },
  sides(1, open),
);
