/** A scripted cluster with records of a known size, and damage that only a device has. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type BrokerScrubStatus, scrubStatuses } from '../../../client/admin/repair/scrub-statuses.ts';
import { batchBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { seedOfRun } from '../../support/seed.ts';
import { record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimDiskFile } from '../world/sim-disk-file.ts';
import { inodeOf } from '../world/sim-file-ranges.ts';

const valueBytes = 50_000;
/** A segment has 20 batches. */
export const smallSegments: Readonly<Record<string, string>> = { 'segment.bytes': '1048576' };

interface DamageOptions {
  /** The position of the byte in its batch. */
  readonly at?: number;
  readonly topic?: string;
  readonly evicts?: boolean;
}

export class ScrubCluster extends ScriptedCluster {
  readonly raw: ClusterClient = new ClusterClient(this.client.cluster);
  readonly written: string[] = [];

  /** Starts broker 1 as a cluster of its own. */
  async startAlone(): Promise<void> {
    this.brokers.set(1, await startBroker(this.machine(1), { settings: this.settings }));
  }

  /** Each record is a batch. */
  async write(count: number, topic: string = orders): Promise<void> {
    for (let left = count; left > 0; left--) {
      const value = String(this.written.length).padEnd(valueBytes, '.');
      await this.raw.append(topic, [
        record(value, { key: Buffer.from(String(left % 5)), timestamp: this.machine(1).clock.wall() }),
      ]);
      this.written.push(value);
    }
  }

  /** Flips the lowest bit of a byte in the batch with this offset. The page cache keeps the right byte, unless it is evicted. */
  async damage(
    id: number,
    offset: number,
    { at = 70, topic = orders, evicts = true }: DamageOptions = {},
  ): Promise<void> {
    const { log } = this.broker(id).storage.store.get(topic, 0)!;
    const { logPath } = log.segments[log.segmentIndexFor(offset)]!;
    const { disk } = this.machine(id);
    const file = disk.open(logPath, 'write');
    await file.sync();
    const bytes = disk.readFile(logPath);
    let position = 0;
    while (batchLastOffset(bytes, position) < offset) position += batchBytes(bytes, position);
    inodeOf(file).damageDevice(position + at);
    if (evicts) assert.ok(inodeOf(file).evict(position + at));
    file.close();
  }

  /** The bytes of the log on the device. */
  deviceBytes(id: number, topic: string = orders): Buffer {
    const parts = this.log(id, topic).segments.map(({ logPath, size }) => {
      const bytes = Buffer.alloc(size);
      if (size > 0) inodeOf(this.machine(id).disk.open(logPath, 'read')).readDevice(bytes, 0);
      return bytes;
    });
    return Buffer.concat(parts);
  }

  async scrubStatus(id: number): Promise<BrokerScrubStatus> {
    const { cluster } = this.client;
    const [status] = await scrubStatuses(cluster, [id]);
    assert.ok(status !== undefined, `broker ${id} does not answer`);
    return status;
  }

  /** Resolves after a round that begins from now on, and counts. */
  async untilChecked(id: number): Promise<void> {
    const beganAt = this.nowMs;
    const ageMs = async (): Promise<number> => (await this.scrubStatus(id)).oldestCheckAgeMs ?? Infinity;
    while ((await ageMs()) > this.nowMs - beganAt) await this.world.sleep(500);
  }
}

/** Counts the uncached reads of all machines. */
export function countReads(context: TestContext): { calls: number; bytes: number } {
  const counts = { calls: 0, bytes: 0 };
  const read = Reflect.get(SimDiskFile.prototype, 'readUncached');
  context.mock.method(
    SimDiskFile.prototype,
    'readUncached',
    function (this: SimDiskFile, into: Uint8Array, at: number) {
      counts.calls++;
      counts.bytes += into.length;
      return read.call(this, into, at);
    },
  );
  return counts;
}

export function play(
  settings: readonly string[],
  story: (cluster: ScrubCluster) => Promise<void>,
): Promise<void> {
  const cluster = new ScrubCluster(seedOfRun(1));
  cluster.settings.push('auto.replica.rebalance.enable=false', 'log.wal.file.bytes=2097152', ...settings);
  return cluster.world.run(() => story(cluster), 2 * 3_600_000);
}
