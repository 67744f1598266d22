/** Row 20: the memory and the longest turns of a broker with 8 TB, under a memory limit. It needs root. */
import assert from 'node:assert/strict';
import type { Timeline } from '../../console/api/timeline.ts';
import { removeAged } from '../../test/support/aged/age.ts';
import { MemoryLimit } from '../../test/support/aged/memory-limit.ts';
import { useOf } from '../../test/support/aged/process-use.ts';
import { shareOfFull, streamNames } from '../../test/support/aged/shape.ts';
import { type AgedTarget, expireOldest, readHistory } from '../../test/support/aged/uses.ts';
import { startCaudal } from '../../test/support/caudal.ts';
import { startConsole } from '../../test/support/console/console.ts';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { Broker } from '../broker.ts';
import type { Experiment, Measure } from '../experiment.ts';
import {
  ageAndSync,
  ownMeasure,
  requireRecords,
  timeFirstWrite,
  writeThroughCheckpoints,
} from './aged-broker.ts';
import { TurnProbe } from './turn-probe.ts';

/** Returns the number of timelines that the console has given up, because the broker was too slow. */
async function viewTimelines(target: AgedTarget): Promise<number> {
  let late = 0;
  const running = await startConsole(target);
  try {
    for (const topic of streamNames(target.shape).slice(0, 10)) {
      const { gaps, partitions } = await running.json<Timeline>(`/topics/${topic}/timeline`);
      if (gaps.length > 0) late++;
      else assert.ok(partitions.every(({ offsets }) => new Set(offsets).size > target.shape.segments));
    }
    return late;
  } finally {
    await running.stop();
  }
}

const row = 20;
const cause =
  'A start loads all replicas and registers in one turn. The first request for metrics, which comes during the writes, loads the HTTP server. A start after a kill also reads the write-ahead log and the tails of 3,000 logs. Only a smaller broker is profiled, so a part of the longest turns is unexplained.';
const memory = (key: string, metric: string): Measure =>
  ownMeasure({ key, row, metric: `peak memory ${metric}`, unit: 'MiB' }, 400);
const turn = (key: string, metric: string): Measure =>
  ownMeasure({ key, row, metric: `longest turn: ${metric}`, unit: 'ms', limit: cause }, 50);
const start = (key: string, metric: string): Measure =>
  ownMeasure({ key, row, metric: `start to first write, ${metric}`, unit: 'ms', limit: cause }, 10_000);

export const agedLimited: Experiment = {
  name: '8 TB with 512 MiB',
  how: 'one broker in a cgroup of 512 MiB has the [generated logs](aged-brokers.md): 8 TB in 3,000 partitions and 30,000 segments. After its start, retention deletes 2,000 segments, the console shows ten timelines, and ten consumers read 160 MB of old records each. Then an idempotent producer writes to all partitions during three checkpoints, and the broker is killed. Memory is resident memory. A turn is the time between two ticks of a timer of 2 ms in the broker, so it includes waits for a core',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    memory('agedReadPeak', 'over start, retention, timelines and readers'),
    memory('agedWritePeak', 'with the writes and the start after the kill'),
    start('agedLimitedStart', 'after a clean stop'),
    start('agedLimitedRestart', 'after kill -9'),
    turn('agedStartTurn', 'both starts'),
    turn('agedRetentionTurn', 'retention'),
    turn('agedTimelineTurn', 'timelines'),
    turn('agedReadTurn', 'ten cold readers'),
    turn('agedCheckpointTurn', 'writes and checkpoints'),
    ownMeasure({ key: 'agedLateTimelines', row, metric: 'timeouts of the console', unit: 'timelines' }, 0),
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    await using owned = new AsyncDisposableStack();
    const limit = owned.use(new MemoryLimit(512 << 20));
    const probe = new TurnProbe(owned.adopt(await temporaryFolder('turns'), removeFolder));
    const peer = await startCaudal({ settings: { 'log.retention.check.interval.ms': '5000' } });
    owned.defer(() => removeAged(peer));
    const broker = new Broker('caudal', peer);
    const shape = shareOfFull(share);
    const target = { bootstrap: peer.bootstrap, shape };
    await ageAndSync(broker, shape);
    peer.program = [...limit.within, ...probe.within, ...peer.program];

    const figures: Record<string, number> = { agedLimitedStart: await timeFirstWrite(broker, shape) };
    const firstStartTurn = probe.takeLongestMs();
    await expireOldest(target, streamNames(shape));
    figures['agedRetentionTurn'] = probe.takeLongestMs();
    figures['agedLateTimelines'] = await viewTimelines(target);
    figures['agedTimelineTurn'] = probe.takeLongestMs();
    await readHistory(target);
    figures['agedReadTurn'] = probe.takeLongestMs();
    figures['agedReadPeak'] = useOf(broker.pid).peakMiB;
    const written = await writeThroughCheckpoints(peer, shape);
    figures['agedCheckpointTurn'] = probe.takeLongestMs();
    const { peakMiB } = useOf(broker.pid);
    await peer.kill();
    figures['agedLimitedRestart'] = await timeFirstWrite(broker, shape);
    figures['agedStartTurn'] = Math.max(firstStartTurn, probe.takeLongestMs());
    await requireRecords(broker, shape, written);
    figures['agedWritePeak'] = Math.max(peakMiB, useOf(broker.pid).peakMiB);
    return { figures };
  },
};
