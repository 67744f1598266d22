/**
 * An hour in which nothing is sick, although much is slow. No broker may be demoted, no in-sync set may shrink, and no
 * leadership may move. Only the planned restarts are exempt. NOTHING_SICK_MINUTES sets another length.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CaudalPeer } from '../../support/caudal.ts';
import { adopt } from '../../support/process.ts';
import {
  brokerIds,
  SickCluster,
  skipWithoutSickMachines,
  steadyLoad,
} from '../../support/sickness/sick-cluster.ts';
import { TimedWriter } from '../../support/sickness/timed-writer.ts';
import { problemsOf } from './problems.ts';

const lengthMs = Number(process.env['NOTHING_SICK_MINUTES'] ?? 60) * 60_000;
const phaseMs = 30_000;
const hotLoad = { topic: 'hot', partitions: 1, recordsPerSecond: 20, recordBytes: 100_000 };
const hotConfigs = { 'retention.bytes': '200000000', 'segment.bytes': '50000000' };

class Watch {
  readonly alarms = new Set<string>();
  readonly #cluster: SickCluster;

  constructor(cluster: SickCluster) {
    this.#cluster = cluster;
  }

  /** Looks twice a second, because a dropped follower stays out for at least one. */
  async during(phase: string, ms: number, restartedId?: number): Promise<void> {
    const steady = brokerIds.filter((id) => id !== restartedId);
    const first = await this.#cluster.placements(steady[0]!);
    const label = `${new Date().toISOString()} ${phase}`;
    for (const end = performance.now() + ms; performance.now() < end; await sleep(500)) {
      for (const { isDemoted, message } of await problemsOf(this.#cluster, steady[0]!))
        if (isDemoted) this.alarms.add(`${label}: ${message}`);
      for (const { partition, isr, leaderEpoch } of await this.#cluster.placements(steady[0]!)) {
        if (steady.some((id) => !isr.includes(id)))
          this.alarms.add(`${label}: an in-sync set is ${isr.join()}`);
        if (restartedId === undefined && leaderEpoch !== first[partition]!.leaderEpoch)
          this.alarms.add(`${label}: a leadership has moved`);
      }
    }
  }
}

async function round(cluster: SickCluster, watch: Watch, restartedId: number): Promise<void> {
  await Promise.all(brokerIds.map((id) => cluster.machine(id).setDisk({ flushMs: 300 })));
  await watch.during('all disks are slow', 12 * phaseMs);
  await cluster.heal();

  const spinners = Array.from({ length: 2 * availableParallelism() }, () =>
    adopt(spawn('sh', ['-c', 'while :; do :; done'])),
  );
  await watch.during('the cores are busy', phaseMs).finally(() => spinners.map((one) => one.kill()));

  const hot = await TimedWriter.start(cluster.bootstrap, hotLoad);
  try {
    await watch.during('one partition is hot', 2 * phaseMs);
    await cluster.brokers.get(restartedId)!.stop();
    await watch.during('a broker is stopped', 2 * phaseMs, restartedId);
    await cluster.brokers.get(restartedId)!.start();
    await watch.during('a replica catches up', 2 * phaseMs, restartedId);
  } finally {
    await hot.kill();
  }
  await cluster.untilWhole();
  await watch.during('all is quiet', phaseMs);
}

/** The logs are removed with the cluster, and only they tell the cause of an alarm. */
async function printCauses(cluster: SickCluster): Promise<void> {
  for (const [id, broker] of cluster.brokers)
    for (const line of (await readFile((broker as CaudalPeer).logFile, 'utf8')).split('\n'))
      if (/leaves the in-sync|are fenced|has a problem|does not answer|event loop/.test(line))
        console.log(`broker ${id}: ${line}`);
}

test('no broker is demoted, and nothing flaps', {
  skip: await skipWithoutSickMachines(),
  timeout: lengthMs + 1_800_000,
}, async (t) => {
  // With more unanswered records, librdkafka would use a whole core while it waits.
  const cluster = await SickCluster.start({ load: { ...steadyLoad, recordsPerSecond: 10 } });
  t.after(() => cluster.remove());
  await cluster.createTopic(hotLoad, brokerIds.length, hotConfigs);
  const watch = new Watch(cluster);
  const end = performance.now() + lengthMs;
  for (let count = 0; performance.now() < end; count++) {
    const alarmsBefore = watch.alarms.size;
    await round(cluster, watch, brokerIds[count % brokerIds.length]!);
    console.log(`round ${count + 1}: ${[...watch.alarms].join('\n') || 'no alarm'}`);
    if (watch.alarms.size > alarmsBefore) await printCauses(cluster);
  }
  const { acknowledged, ...faults } = await cluster.writer.audit();
  t.diagnostic(`${acknowledged} records`);
  assert.deepEqual(faults, { lost: 0, moved: 0, repeated: 0, errors: [] });
  assert.deepEqual([...watch.alarms], []);
});
