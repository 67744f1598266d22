// Tests which questions of replication a mirror decides, and which it passes to the rules that it wraps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forwardedProducerId } from '../../../core/partition/producer-id-ranges.ts';
import { type PartitionRules, plainRules } from '../../../host/replication/partition-rules.ts';
import { withMirrorRules } from './partition-rules.ts';

const wrapping = (usual: Partial<PartitionRules>): PartitionRules =>
  withMirrorRules({ ...plainRules, ...usual }, {} as never, {} as never);

test('a mirror decides on writes, producers and the log start until the partition has its reset', () => {
  const rules = wrapping({ producer: () => 'usual' as never });
  const stored = { log: { producers: new Map([[forwardedProducerId(7), 'forwarded']]) } };
  const ofMirror = ['only its mirror writes to this topic', 'forwarded', 'source-start'];
  const usual = [undefined, 'usual', 'leader-start'];
  for (const [phase, resetOffset, expected] of [
    [undefined, -1, usual],
    ['copying', -1, ofMirror],
    ['stopping', -1, ofMirror],
    ['stopping', 0, usual],
    ['stopped', 0, usual],
  ] as const) {
    const topicImage = { mirror: phase && { phase, partitions: [{ resetOffset }] } } as never;
    const leader = { partition: 0, stored, topicImage } as never;
    assert.deepEqual(
      [rules.writeRefusal(leader), rules.producer(leader, 7), rules.followedStartReason(topicImage, 0)],
      expected,
    );
  }
});

test('a log from before the mirror belongs to a deleted topic, unless its partition was removed', () => {
  const topic = { mirror: { beganEmpty: true, partitions: [{ firstLeaderEpoch: 5 }] } } as never;
  const reasonIn = (epoch: number, usual: Partial<PartitionRules> = {}) =>
    wrapping(usual).staleLogReason({ partition: 0, epochs: { latest: () => ({ epoch }) } } as never, topic);
  assert.equal(reasonIn(5), undefined);
  assert.equal(reasonIn(4), 'deleted-topic');
  assert.equal(reasonIn(4, { staleLogReason: () => 'removed-partition' }), 'removed-partition');
});
