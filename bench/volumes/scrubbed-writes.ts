/**
 * Row 39: the latency of a producer on a cloud volume, with and without the scrubber. Only Caudal is measured. It needs root.
 *
 * Invariant: the run fails unless the scrubber has read in its turns, and only then.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { alterConfigs } from '../../client/admin/configs.ts';
import { CaudalPeer } from '../../test/support/caudal.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { ownMeasure } from '../aged/aged-broker.ts';
import type { Broker } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { cloudVolumeHow, mountCloudVolume } from './loop-volume.ts';

const shape = {
  partitions: 10,
  recordBytes: 1000,
  recordsPerBatch: 16,
  connections: 4,
  depth: 5,
  acks: -1,
} as const;
const requestsPerSecond = 500;
const warmUpSeconds = 15;
const turnSeconds = 15;
/** A drift of the machine then meets both kinds of turn. */
const turns = ['off', 'on', 'on', 'off', 'off', 'on', 'on', 'off'] as const;
/** A new rate takes effect within one period. */
const periodMs = 1_000;

async function setScrubber({ bootstrap }: CaudalPeer, turn: 'on' | 'off'): Promise<void> {
  const rate = 'caudal.scrub.bytes.per.second';
  const set = new Map([['caudal.scrub.period.ms', String(periodMs)]]);
  if (turn === 'off') set.set(rate, '0');
  const client = ownClient(bootstrap);
  const change = { set, remove: turn === 'on' ? [rate] : [] };
  await alterConfigs(client, { type: 'broker', name: '' }, change).finally(() => client.close());
  await sleep(1.2 * periodMs);
}

async function scrubbedBytes({ admin }: CaudalPeer): Promise<number> {
  const metrics = await (await fetch(`http://${admin}/metrics`)).text();
  return Number(/^caudal_scrub_verified_bytes_total (\d+)/m.exec(metrics)![1]);
}

const mean = (values: readonly number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length;

async function measure(broker: Broker, peer: CaudalPeer, share: number): Promise<Record<string, number>> {
  const topic = await broker.createTopic({ partitions: shape.partitions, regime: 'durable' });
  const p99MsIn = async (seconds: number): Promise<number> =>
    (await produceLoad(broker.port, { ...shape, topic, rate: requestsPerSecond, seconds })).p99Us / 1000;
  await p99MsIn(warmUpSeconds * share);
  const p99Ms: Record<'on' | 'off', number[]> = { on: [], off: [] };
  let scrubbingMs = 0;
  for (const turn of turns) {
    const beganAt = performance.now();
    await setScrubber(peer, turn);
    const bytesBefore = await scrubbedBytes(peer);
    p99Ms[turn].push(await p99MsIn(turnSeconds * share));
    if (turn === 'on') scrubbingMs += performance.now() - beganAt;
    else assert.equal(await scrubbedBytes(peer), bytesBefore, 'the scrubber was off');
  }
  const scrubRate = (await scrubbedBytes(peer)) / scrubbingMs / 1000;
  assert.ok(scrubRate > 0, 'the scrubber has read');
  const scrubOffP99 = mean(p99Ms.off);
  const scrubOnP99 = mean(p99Ms.on);
  return { scrubOffP99, scrubOnP99, scrubP99Factor: scrubOnP99 / scrubOffP99, scrubRate };
}

const row = 39;

export const scrubbedWrites: Experiment = {
  name: 'a producer beside the scrubber on a cloud volume',
  how: `${cloudVolumeHow}. A producer writes 8 MB/s to ten partitions of one broker, in requests of 16 KB. Latency counts from the planned time. After a warm-up, the scrubber is off in four turns of ${turnSeconds} s, and on in four. It has its default rate, and its rounds follow each other without a pause. So it reads the active segments. Each figure is the mean of the four turns`,
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    ownMeasure({ key: 'scrubOffP99', row, metric: 'p99 without the scrubber', unit: 'ms' }),
    ownMeasure({ key: 'scrubOnP99', row, metric: 'p99 with the scrubber', unit: 'ms' }),
    ownMeasure({ key: 'scrubP99Factor', row, metric: 'factor between them', unit: 'x' }, 1.1),
    ownMeasure({ key: 'scrubRate', row, metric: 'read by the scrubber', unit: 'MB/s' }),
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    await using owned = new AsyncDisposableStack();
    const volume = await mountCloudVolume(owned);
    const broker = await side.fresh({ dataFolder: join(volume.folder, 'data') });
    const { peer } = broker;
    owned.defer(() => peer.remove());
    assert.ok(peer instanceof CaudalPeer);
    return { figures: await measure(broker, peer, share) };
  },
};
