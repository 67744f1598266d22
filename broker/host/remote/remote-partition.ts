// The part of a log that is in the bucket. On a broker with a bucket, each log has one as `log.remote`. The reader is
// created by the first read, and dropped when it is idle.

import { isTiered } from '../../core/remote/tiering-rules.ts';
import type { ReadRange, ReadResult, RemoteLog } from '../../log/read/read-result.ts';
import type { HostedTopic } from '../replication/replica-manager.ts';
import { ObjectEstimates, type ObjectEstimatesOptions } from './read/object-estimates.ts';
import { RemoteReader, type RemoteReaderOptions } from './read/remote-reader.ts';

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

  get isTiered(): boolean {
    const topic = this.#topic();
    return topic !== undefined && isTiered(topic.name, topic.config);
  }

  get reader(): RemoteReader {
    return (this.#reader ??= new RemoteReader(this.options));
  }

  get estimates(): ObjectEstimates {
    return (this.#estimates ??= new ObjectEstimates({
      ...this.options,
      ...this.#background,
      reader: { read: (_, range) => this.read(range) },
    }));
  }

  poll(range: ReadRange): ReadResult | undefined {
    return this.reader.poll(range);
  }

  isLoading(offset: number): boolean {
    return this.#reader?.isLoading(offset) === true;
  }

  read(range: ReadRange): Promise<ReadResult> {
    return this.reader.read(range);
  }

  forgetIdleReader(now: number): void {
    if (this.#reader?.isEmpty === true && now - this.#reader.usedAt > idleMs) this.#reader = undefined;
  }
}
