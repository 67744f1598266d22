/**
 * Reads offsets by time. Each leader gets one request for each step at most, whatever the number of partitions. The requests follow each
 * other, so that they leave the broker time for others, and so that an answer can settle the steps without records.
 */
import { type FoundOffset, offsetsOn } from '../../../client/admin/bulk.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError, RequestTimeoutError } from '../../../client/errors.ts';
import { earliestTimestamp, latestTimestamp, maxTimestamp } from '../../../client/offsets.ts';
import type { Gap } from '../../api/sampled.ts';
import type { SampledPartition } from '../sampler/snapshot.ts';
import { within } from '../sampler/waits.ts';

/** A leader that needs longer for one request, or for all of them, is a gap. */
const requestMsMax = 2_000;
const totalMsMax = 15_000;

export interface BandExtent {
  readonly start: number;
  readonly end: number;
  readonly oldestMs: number | undefined;
  readonly newestMs: number | undefined;
}

/** Producers choose timestamps. One that is no date is unknown. */
const dateOf = (found: FoundOffset | undefined): number | undefined =>
  found !== undefined && found.timestamp >= 0 && found.timestamp <= 8.64e15 ? found.timestamp : undefined;

export class BandReader {
  readonly gaps: Gap[];
  readonly extents: Map<number, BandExtent> = new Map();
  /** For each partition, the offset at each time. */
  readonly offsets: Map<number, number[]> = new Map();
  readonly #cluster: Cluster;
  readonly #topic: string;
  readonly #led: ReadonlyMap<number, readonly SampledPartition[]>;
  readonly #signal: AbortSignal;
  readonly #untilMs = performance.now() + totalMsMax;

  constructor(
    cluster: Cluster,
    { name, partitions }: { readonly name: string; readonly partitions: readonly SampledPartition[] },
    silent: readonly Gap[],
    signal: AbortSignal,
  ) {
    this.#cluster = cluster;
    this.#topic = name;
    this.#led = Map.groupBy(partitions, ({ leader }) => leader);
    this.gaps = [...silent];
    this.#signal = signal;
  }

  readExtents(): Promise<void> {
    return this.#atEachLeader(async (leader, partitions) => {
      const starts = await this.#ask(leader, partitions, earliestTimestamp);
      const firsts = await this.#ask(leader, partitions, 0);
      const newest = await this.#ask(leader, partitions, maxTimestamp);
      for (const [partition, { offset: end }] of await this.#ask(leader, partitions, latestTimestamp)) {
        const start = starts.get(partition)?.offset;
        if (start === undefined) continue;
        this.extents.set(partition, {
          start,
          end,
          oldestMs: dateOf(firsts.get(partition)),
          newestMs: dateOf(newest.get(partition)),
        });
      }
    });
  }

  /** `timesMs` rise. */
  readOffsets(timesMs: readonly number[]): Promise<void> {
    return this.#atEachLeader(async (leader, partitions) => {
      const open = new Map<number, { last: FoundOffset | undefined; offsets: number[] }>();
      for (const partition of partitions)
        if (this.extents.has(partition)) open.set(partition, { last: undefined, offsets: [] });
      for (const timeMs of timesMs) {
        const due = [...open].filter(
          ([, { last }]) => last === undefined || (last.offset >= 0 && last.timestamp < timeMs),
        );
        const found = await this.#ask(
          leader,
          due.map(([partition]) => partition),
          timeMs,
        );
        for (const [partition, band] of due) {
          band.last = found.get(partition);
          if (band.last === undefined) open.delete(partition);
        }
        for (const [partition, { last, offsets }] of open) {
          const { end } = this.extents.get(partition)!;
          offsets.push(Math.max(offsets.at(-1) ?? 0, last!.offset < 0 ? end : Math.min(end, last!.offset)));
        }
      }
      for (const [partition, { offsets }] of open) this.offsets.set(partition, offsets);
    });
  }

  async #atEachLeader(work: (leader: number, partitions: number[]) => Promise<void>): Promise<void> {
    const ask = async ([leader, partitions]: [number, readonly SampledPartition[]]): Promise<void> => {
      if (leader < 0 || this.gaps.some(({ brokerId }) => brokerId === leader)) return;
      try {
        await work(
          leader,
          partitions.map(({ partition }) => partition),
        );
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        this.gaps.push({ brokerId: leader, reason: error.message });
      }
    };
    await Promise.all(Array.from(this.#led, ask));
  }

  async #ask(
    leader: number,
    partitions: number[],
    timestamp: number,
  ): Promise<ReadonlyMap<number, FoundOffset>> {
    if (partitions.length === 0 || this.#signal.aborted) return new Map();
    const wanted = new Map([[this.#topic, partitions]]);
    const found = await within(
      Math.min(requestMsMax, Math.max(0, this.#untilMs - performance.now())),
      this.#cluster.node(leader).then((connection) => offsetsOn(connection, wanted, timestamp)),
    );
    if (found === undefined || performance.now() > this.#untilMs)
      throw new RequestTimeoutError(`broker ${leader}`, 'It does not answer in time.');
    return found.get(this.#topic) ?? new Map();
  }
}
