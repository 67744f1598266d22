// The high watermarks that the other nodes know, as their fetches tell the leader of the quorum.

import type { MonotonicMs, Offset } from '../../../common/base/brand.ts';
import type { RaftFetchRequest } from '../../core/raft/messages.ts';
import type { BrokerPorts } from '../../ports.ts';

/** A node fetches at least twice in this time, unless it is down. */
const silentMs = 1_000;
/** A slow node delays an administrator by at most this time. */
const waitMsMax = 500;

export class KnownCommits {
  readonly #ports: Pick<BrokerPorts, 'clock' | 'timers'>;
  readonly #nodes = new Map<number, { readonly highWatermark: number; readonly at: MonotonicMs }>();
  readonly #waiting = new Set<() => void>();

  constructor(ports: Pick<BrokerPorts, 'clock' | 'timers'>) {
    this.#ports = ports;
  }

  onFetch({ replica, highWatermark }: RaftFetchRequest): void {
    const at = this.#ports.clock.monotonic();
    for (const [id, node] of this.#nodes) if (at - node.at > silentMs) this.#nodes.delete(id);
    if (highWatermark !== undefined) this.#nodes.set(replica.id, { highWatermark, at });
    for (const check of this.#waiting) check();
  }

  /** Resolves when all nodes that fetch know that the records below `offset` are committed, or after a short time. */
  async untilKnown(offset: Offset | undefined): Promise<void> {
    const { clock, timers } = this.#ports;
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      const now = clock.monotonic();
      const isBehind = this.#nodes
        .values()
        .some(({ highWatermark, at }) => highWatermark < (offset ?? 0) && now - at <= silentMs);
      if (!isBehind) resolve();
    };
    this.#waiting.add(check);
    const timer = timers.after(waitMsMax, resolve);
    check();
    await promise;
    timer.cancel();
    this.#waiting.delete(check);
  }
}
