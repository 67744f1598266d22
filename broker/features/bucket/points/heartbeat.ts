// The signs of life of the cluster that owns a bucket. A restore watches whether they change
// (`../../backups/restore/owner-watch.ts`), because the clocks of two clusters may differ.
//
//   CLUSTER/heartbeat      the fixed key, the only one that release 0.3.0 knows
//   CLUSTER/heartbeat-N    a rotating key, because some servers limit the versions of one key
//
// Both have: gap * interval in ms u32 | gap u32 | random u32 | CRC-32C of all before it, u32. The gap is the
// number of intervals until the next put of that key. Release 0.3.0 writes a random number in its place.
//
// See `docs/internals/object-storage.md#the-owner-of-a-bucket`.

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { clusterPrefix } from '../rules/object-key.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import type { PointStore } from './point-store.ts';

export interface HeartbeatOptions {
  readonly ports: Pick<BrokerPorts, 'random' | 'crc32c' | 'clock' | 'logger'>;
  readonly calls: BucketCalls;
  readonly clusterId: string;
  readonly intervalMs: number;
}

const heartbeatBytes = 16;
const checkedBytes = 12;
const beatsPerKey = 360;
const gapMax = 30;

/** The fixed key, and the prefix of the rotating ones. */
export const heartbeatKey = (clusterId: string): string => `${clusterPrefix(clusterId)}heartbeat`;

function put({ ports, calls, intervalMs }: HeartbeatOptions, key: string, gap: number): Promise<void> {
  const bytes = new Uint8Array(heartbeatBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, Math.min(gap * intervalMs, 2 ** 32 - 1));
  view.setUint32(4, gap);
  view.setUint32(8, ports.random.uint32());
  view.setUint32(checkedBytes, ports.crc32c(bytes, 0, checkedBytes));
  return calls.put(key, [bytes], ports.crc32c(bytes, 0, heartbeatBytes));
}

/**
 * Writes a heartbeat in each interval in which `isDue` is true, until the calls are closed or the returned
 * function is called. A slow put delays no later one.
 */
export function startHeartbeats(options: HeartbeatOptions, isDue: () => boolean = () => true): () => void {
  const { ports, calls, intervalMs } = options;
  const fixedKey = heartbeatKey(options.clusterId);
  const failuresInRow = { fixed: 0, rotating: 0 };
  let beats = 0;
  let lastFixed = { beat: 0, gap: 1 };
  let sweptFor = '';
  const writers = {
    fixed(): Promise<void> {
      // The gap grows slowly, because a restore of 0.3.0 keeps the first one that it has read.
      lastFixed = { beat: beats, gap: beats > beatsPerKey ? Math.min(gapMax, lastFixed.gap + 1) : 1 };
      return put(options, fixedKey, lastFixed.gap);
    },
    async rotating(): Promise<void> {
      const key = `${fixedKey}-${Math.floor(ports.clock.wall() / intervalMs / beatsPerKey)}`;
      await put(options, key, 1);
      // Another node may have announced a shorter gap, and then stopped its heartbeats.
      const announced = new Uint8Array(4);
      await calls.get(fixedKey, 0, announced);
      if (2 * new DataView(announced.buffer).getUint32(0) < lastFixed.gap * intervalMs) beats = 0;
      if (sweptFor === key) return;
      for (const other of await calls.keys(`${fixedKey}-`)) if (other !== key) await calls.deleteNote(other);
      sweptFor = key;
    },
  };
  const write = async (kind: keyof typeof writers): Promise<void> => {
    try {
      await writers[kind]();
      failuresInRow[kind] = 0;
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (++failuresInRow[kind] % beatsPerKey === 3 && !calls.isClosed)
        ports.logger.warn('heartbeats in the bucket fail', { key: kind, reason: error.message });
      if (kind === 'fixed' && failuresInRow.fixed > 1) await write('rotating');
    }
  };
  const tasks = calls.tasks.child('heartbeats');
  tasks.repeat(0, () => {
    beats = isDue() ? beats + 1 : 0;
    const kind = beats === 1 || beats === lastFixed.beat + lastFixed.gap ? 'fixed' : 'rotating';
    if (beats > 0) tasks.run(() => write(kind));
    return intervalMs;
  });
  return () => tasks.cancel();
}

/** Resolves to undefined if the key has no intact one. Rejects with ObjectStoreError. */
export const readHeartbeat = (
  store: PointStore,
  key: string,
  crc32c: BrokerPorts['crc32c'],
): Promise<{ readonly intervalMs: number; readonly nonce: number } | undefined> =>
  store.download(key, [0, heartbeatBytes], (bytes) => {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    if (view.getUint32(checkedBytes) !== crc32c(bytes, 0, checkedBytes)) return undefined;
    const gap = view.getUint32(4);
    return { intervalMs: view.getUint32(0) / (gap > 0 && gap <= gapMax ? gap : 1), nonce: view.getUint32(8) };
  });
