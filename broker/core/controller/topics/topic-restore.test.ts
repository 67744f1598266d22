// The decisions of the controller about the restore of one topic.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { restoreTopicRequest } from '../../../../common/protocol/generated/restore-topic.ts';
import { ownApisVersion, registeredFeatures } from '../../metadata/features.ts';

const topicId = 'BBBBBBBBBBBBBBBBBBBBBA' as TopicId;
const begin = { ...restoreTopicRequest({ action: 'begin', name: 't', source: 't' }), voterIds: [] };

function newCluster(): ClusterFixture {
  const cluster = new ClusterFixture(0, {}, new Map([['caudal.remote.url', 's3://bucket']]));
  cluster.register(1, { features: registeredFeatures });
  cluster.heartbeat(1);
  return cluster;
}

test('no restore begins beside a broker that could neither fill the topic nor keep it hidden', () => {
  const cluster = newCluster();
  const features = registeredFeatures.map((feature) =>
    feature.name === ownApisVersion ? { ...feature, maxSupportedVersion: 2 } : feature,
  );
  cluster.register(2, { features });
  const { errorCode, errorMessage } = cluster.do('restoreTopic', begin);
  assert.equal(errorName(errorCode), 'POLICY_VIOLATION');
  assert.match(errorMessage!, /Broker 2 /);
});

test('a report from an earlier leader epoch does not publish the topic', () => {
  const cluster = newCluster();
  const restore = { name: 't', id: cluster.do('restoreTopic', begin).restoreId };
  const source = { sourceTopicId: topicId, point: 1, pointKey: 'key', timeMs: 1 };
  cluster.do('stepTopicRestore', {
    ...restore,
    kind: 'create',
    plan: { ...source, topicId, replicationFactor: 1, wasFolding: false },
    partitions: [{ savedStartOffset: 0, startOffset: 0, endOffset: 1, timeMs: 1 }],
    configs: new Map(),
  });
  const epochNow = (): number => cluster.image.topics.deleted.get(topicId)!.partitions[0]!.leaderEpoch;
  const publishes = (leaderEpoch: number): boolean => {
    cluster.do('stepTopicRestore', {
      ...restore,
      kind: 'publish',
      restoredOffsets: 1,
      leaderEpochs: [leaderEpoch],
    });
    return cluster.image.topics.visibleByName.has('t');
  };
  const reported = epochNow();
  cluster.fence(1);
  cluster.heartbeat(1);
  assert.equal(publishes(reported), false);
  assert.equal(publishes(epochNow()), true);
});
