// The sign of life of the cluster that owns a bucket. It is the only object that is overwritten:
//
//   CLUSTER/heartbeat      interval in ms u32 | random u64 | CRC-32C of all before it, u32
//
// It has no time, because the clocks of two clusters may differ. A restore watches whether it changes (`../../backups/restore/owner-watch.ts`).
//
// See `docs/internals/object-storage.md#the-owner-of-a-bucket`.

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { clusterPrefix } from '../rules/object-key.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import type { PointStore } from './point-store.ts';

export interface Heartbeat {
  readonly intervalMs: number;
  /** Differs in each heartbeat. */
  readonly nonce: bigint;
}

export interface HeartbeatOptions {
  readonly ports: Pick<BrokerPorts, 'random' | 'crc32c'>;
  readonly calls: BucketCalls;
  readonly clusterId: string;
  readonly intervalMs: number;
}

const heartbeatBytes = 16;
const checkedBytes = 12;

export const heartbeatKey = (clusterId: string): string => `${clusterPrefix(clusterId)}heartbeat`;

/** A failure is not retried, because the next heartbeat follows soon. */
async function put({ ports, calls, clusterId, intervalMs }: HeartbeatOptions): Promise<void> {
  const bytes = new Uint8Array(heartbeatBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, intervalMs);
  view.setUint32(4, ports.random.uint32());
  view.setUint32(8, ports.random.uint32());
  view.setUint32(checkedBytes, ports.crc32c(bytes, 0, checkedBytes));
  try {
    await calls.put(heartbeatKey(clusterId), [bytes], ports.crc32c(bytes, 0, heartbeatBytes));
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
  }
}

/** Writes a heartbeat in each interval in which `isDue` is true, until the returned function is called. A slow put delays no later one. */
export function startHeartbeats(
  options: HeartbeatOptions & { readonly ports: Pick<BrokerPorts, 'timers'> },
  isDue: () => boolean = () => true,
): () => void {
  const { ports, calls, intervalMs } = options;
  const beat = (): void => {
    if (calls.isClosed) return;
    if (isDue()) void put(options);
    timer = ports.timers.after(intervalMs, beat);
  };
  let timer = ports.timers.after(0, beat);
  return () => timer.cancel();
}

/** Resolves to undefined if there is no intact one. Rejects with ObjectStoreError. */
export const readHeartbeat = (
  store: PointStore,
  crc32c: BrokerPorts['crc32c'],
): Promise<Heartbeat | undefined> =>
  store.download(heartbeatKey(store.clusterId), [0, heartbeatBytes], (bytes) => {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    if (view.getUint32(checkedBytes) !== crc32c(bytes, 0, checkedBytes)) return undefined;
    return { intervalMs: view.getUint32(0), nonce: view.getBigUint64(4) };
  });
