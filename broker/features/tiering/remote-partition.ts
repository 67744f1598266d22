// The part of a log that is in the bucket. On a broker with a bucket, each log has one as `log.remote`. The reader is
// created by the first read, and dropped when it is idle.

import { isTiered } from './rules/tiering-rules.ts';
import type { ReadRange, ReadResult, RemoteLog } from '../../log/read/read-result.ts';
import type { HostedTopic } from '../../host/replication/hosting/hosted-topics.ts';
import type { IntactBatches, WantedOffsets } from '../../log/repair/batch-source.ts';
import { readIntactObject } from './read/intact-objects.ts';
import { ObjectEstimates, type ObjectEstimatesOptions } from './read/object-estimates.ts';
import { RemoteReader, type RemoteReaderOptions } from './read/remote-reader.ts';

/**
 * The needs of the estimates, whose requests run in the background. `lookups` limits those requests over all logs.
 * `manager` returns the leader's manager of the objects, which knows their offsets, or undefined on a follower.
 */
type Background = Pick<ObjectEstimatesOptions, 'lookups' | 'manager'>;

const idleMs = 30_000;

export class RemotePartition implements RemoteLog {
  readonly options: RemoteReaderOptions;
  readonly #topic: () => HostedTopic | undefined;
  readonly #background: Background;
  #reader: RemoteReader | undefined;
  #estimates: ObjectEstimates | undefined;

  constructor(options: RemoteReaderOptions, topic: () => HostedTopic | undefined, background: Background) {
    this.options = options;
    this.#background = background;
    this.#topic = topic;
  }

  /** True if the topic uploads its records, and may remove them from the disks. */
  get isTiered(): boolean {
    const topic = this.#topic();
    return topic !== undefined && isTiered(topic.name, topic.config);
  }

  get reader(): RemoteReader {
    return (this.#reader ??= new RemoteReader(this.options));
  }

  /**
   * Estimates sizes, times and offsets of the records in the bucket without waiting for it, as for the lag of groups.
   */
  get estimates(): ObjectEstimates {
    return (this.#estimates ??= new ObjectEstimates({
      ...this.options,
      ...this.#background,
      reader: { read: (_, range) => this.read(range) },
    }));
  }

  /**
   * Never waits, so a fetch can serve its other partitions. Returns undefined if the batches must be downloaded first.
   * The download then runs on its own, and wakes the waiting fetches at its end.
   */
  poll(range: ReadRange): ReadResult | undefined {
    return this.reader.poll(range);
  }

  /** True while the download for `offset` runs, so that `poll` has no result yet. */
  isLoading(offset: number): boolean {
    return this.#reader?.isLoading(offset) === true;
  }

  /** Like `poll`, but it waits for the download. */
  read(range: ReadRange): Promise<ReadResult> {
    return this.reader.read(range);
  }

  readIntact(wanted: WantedOffsets): Promise<IntactBatches | undefined> {
    return readIntactObject(this.options, wanted);
  }

  /**
   * Drops an unused reader, but only if it is empty: it has no downloaded batches, no download and no error to report.
   */
  forgetIdleReader(now: number): void {
    if (this.#reader?.isEmpty === true && now - this.#reader.usedAt > idleMs) this.#reader = undefined;
  }
}
