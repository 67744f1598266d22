/**
 * What brokers of a cluster tell about their state, on simulated machines. A start tells what it waits for. A voter without a leader is
 * alive, but not ready. While a broker is missing, another one may not stop.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Health } from '../../../broker/observe/health.ts';
import { ClusterSafety } from '../../../broker/observe/safety.ts';
import { quorumCheck } from '../../../broker/observe/quorum-check.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

test('a starting broker names the missing nodes, then the missing majority', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  const health = new Health();
  const onWait = (reason: () => string | undefined): void => {
    health.startProblem = reason;
  };
  const reason = (): string => health.readiness()[0]!.reason;
  await cluster.world.run(async () => {
    const first = cluster.start([1], onWait);
    await cluster.until(() => /^the broker is starting: no answer from 10\.0\.0\.[23]:9093/.test(reason()));
    await Promise.all([first, cluster.start([2, 3])]);
    assert.equal(reason(), 'the broker is starting');
    await cluster.until(() =>
      cluster.brokers.values().every(({ quorum }) => quorum!.node.raft.voters.size === 3),
    );

    for (const id of [1, 2, 3]) cluster.kill(id);
    const again = cluster.start([1], onWait);
    const noMajority =
      'the broker is starting: no leader of the metadata quorum is known; of its voters (nodes 1, 2, 3), at least 2 must run';
    await cluster.until(() => reason() === noMajority);
    await Promise.all([again, cluster.start([2])]);
    assert.equal(reason(), 'the broker is starting');
  });
});

test('a voter is ready only while it knows a leader, and alive in any case', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    await cluster.startAll();
    const { storage, quorum } = cluster.broker(1);
    const { node } = quorum!;
    const health = new Health();
    health.serves(storage, [() => quorumCheck(node)]);
    const states = (): string[] => health.readiness().map(({ state }) => state);
    await cluster.until(() => states().every((state) => state === 'ok'));
    cluster.kill(2);
    cluster.kill(3);
    await cluster.until(() => states().includes('failed'));
    assert.deepEqual(health.readiness().at(-1)!.name, 'metadata quorum');
    assert.deepEqual(health.liveness(), [{ name: 'process', state: 'ok', reason: '' }]);
    await cluster.start([2]);
    await cluster.until(() => !states().includes('failed'));
  });
});

test('while a broker is missing, another one may not stop, until everything is replicated again', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  await cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create('orders', 3, { 'min.insync.replicas': '2' });
    const safety = new ClusterSafety(cluster.broker(1));
    const maySecondStop = (): boolean => safety.lossesWithout(new Set([2])).length === 0;
    const hasRecovered = (): boolean => safety.missingParts().length === 0;
    await cluster.until(() => maySecondStop() && hasRecovered());
    cluster.kill(3);
    await cluster.until(() => !maySecondStop() && !hasRecovered());
    const kinds = safety.lossesWithout(new Set([2])).map(({ kind }) => kind);
    assert.deepEqual(kinds.toSorted(), ['quorum-majority', 'under-min-isr']);
    await cluster.start([3]);
    await cluster.until(() => maySecondStop() && hasRecovered());
  });
});
