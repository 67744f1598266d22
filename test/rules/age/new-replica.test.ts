/** The work of a leader and a new replica for each copied segment does not follow the length of the log. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Administrator } from '../../sim/scenario/administrator.ts';
import { ScenarioClient } from '../../sim/scenario/scenario-client.ts';
import { orders, ScriptedCluster } from '../../sim/scenario/scripted-cluster.ts';
import { callsOf } from './function-calls.ts';

/**
 * Two searches grow here, and do not count. The blocks of reads in advance have a limit in bytes, which these tiny
 * segments do not reach. And each roll, but no fetch, visits the producer snapshots of its log.
 */
const counted = /^broker\/(log|host\/replication)\/(?!read\/sequential-reads|producers\/log-snapshots)/;

function callsPerSegment(segments: number): Promise<number> {
  const cluster = new ScriptedCluster(1);
  const client = new ScenarioClient(cluster);
  // Each response has one batch, which begins a segment.
  cluster.settings.push('log.wal.file.bytes=2097152', 'replica.fetch.max.bytes=1');
  return cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create(orders, [1], { 'segment.ms': '1' });
    await client.keepConnection(1);
    while (cluster.log(1).segments.length < segments) {
      await client.write(1, 'value');
      await cluster.world.sleep(2);
    }
    // Old records come from the files.
    cluster.log(1).tail.clear();
    const calls = await callsOf(() => new Administrator(cluster).move([1, 2]), counted);
    assert.ok(cluster.log(2).segments.length >= segments / 2, `${cluster.log(2).segments.length} segments`);
    return Math.round(calls / segments);
  });
}

test('a new replica copies each segment with the same number of calls in a log that is 8 times as long', async (context) => {
  const few = await callsPerSegment(50);
  const many = await callsPerSegment(400);
  context.diagnostic(`${few} and ${many} calls`);
  assert.ok(many <= 1.2 * few);
});
