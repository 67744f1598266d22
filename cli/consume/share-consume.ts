/**
 * `caudal consume --share-group`: takes records from a queue.
 * Invariant: a record is acknowledged only after stdout has taken all its bytes. The others return to the queue when the command ends.
 */
import { randomUUID } from 'node:crypto';

import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, CorruptBatchError, KafkaClientError, UnsupportedApiError } from '../../client/errors.ts';
import type { ShareVerdict } from '../../client/share/leader-session.ts';
import { shareBacklog } from '../../client/share/share-backlog.ts';
import { type QueuedRecord, ShareConsumer, type ShareDelivery } from '../../client/share/share-consumer.ts';
import { shareOffsets } from '../../client/share/share-offsets.ts';
import { CommandError, exitOnClosedPipe, oneLine, printMessage } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import type { ConsumeOptions } from './consume.ts';
import { type RecordDecoder, recordDecoder } from './decoded-record.ts';

export interface ShareConsumeOptions
  extends Pick<ConsumeOptions, 'max' | 'exit' | 'format' | 'raw' | 'openRegistry' | 'timeout'> {
  readonly shareGroup: string;
  readonly acknowledge: ShareVerdict;
}

const maxWaitMs = 500;
/** Few, because their locks run while a slow reader takes the output. */
const recordsAtOnce = 100;
/** The command remembers each record that it has released, and ends after this many. */
const releasesMax = 1_000_000;

export async function runShareConsume(
  cluster: Cluster,
  topic: string,
  options: ShareConsumeOptions,
): Promise<void> {
  const consumer = new ShareConsumer(cluster, await cluster.routeWhenReady(topic), {
    groupId: options.shareGroup,
    memberId: randomUUID(),
    crc32c: nodeCrc32c,
    compression: nodeCompression,
    maxWaitMs: Math.min(maxWaitMs, options.timeout / 2),
  });
  const stop = interruption();
  // The callback of a write gets the error. The member must still leave its group.
  process.stdout.off('error', exitOnClosedPipe).on('error', () => undefined);
  try {
    await new QueueReading(cluster, topic, options, stop.signal).run(consumer);
  } catch (error) {
    throw explained(error, options.shareGroup);
  } finally {
    await consumer.close();
    stop.release();
  }
}

function explained(error: unknown, groupId: string): unknown {
  const code = error instanceof ApiError ? error.code : undefined;
  if (error instanceof UnsupportedApiError || code === errorCode.UNSUPPORTED_VERSION)
    return new CommandError('this cluster has no share groups; see share.version in `caudal feature list`');
  if (code === errorCode.GROUP_ID_NOT_FOUND)
    return new CommandError(oneLine(`group ${groupId} is not a share group; choose another name`));
  // The usual hint names --from, which a share group does not have.
  return error instanceof CorruptBatchError ? new CommandError(error.message) : error;
}

class QueueReading {
  readonly #cluster: Cluster;
  readonly #topic: string;
  readonly #options: ShareConsumeOptions;
  readonly #signal: AbortSignal;
  readonly #decode: RecordDecoder;
  readonly #released = new Set<string>();
  #left: number;

  constructor(cluster: Cluster, topic: string, options: ShareConsumeOptions, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#topic = topic;
    this.#options = options;
    this.#signal = signal;
    this.#decode = recordDecoder(options.openRegistry);
    this.#left = options.max ?? Infinity;
  }

  async run(consumer: ShareConsumer): Promise<void> {
    while (this.#left > 0) {
      const delivery = await this.#unlessAborted(consumer.poll(Math.min(this.#left, recordsAtOnce)));
      if (delivery === undefined) return;
      const printed = new Set<QueuedRecord>();
      try {
        for (const one of delivery.records) if (this.#left > 0 && (await this.#print(one))) printed.add(one);
      } finally {
        await this.#acknowledge(delivery, printed);
      }
      const isIdle = delivery.records.length === 0;
      if (this.#signal.aborted || (isIdle && this.#options.exit && (await this.#isDrained()))) return;
    }
  }

  /** Returns false, and ends the reading, if the record was not written. */
  async #print({ partition, record, deliveryCount }: QueuedRecord): Promise<boolean> {
    const { format, raw, acknowledge } = this.#options;
    const place = `${this.#topic}-${partition}, offset ${record.offset}`;
    let isWritten = false;
    if (this.#released.has(place)) {
      // Each release counts as a delivery, so a few more would make the group give the record up.
      printMessage(`${place} was released and has come again, so the command ends`);
    } else if (!this.#signal.aborted) {
      const placed = {
        topic: this.#topic,
        partition,
        record,
        deliveryCount,
        escapes: process.stdout.isTTY && !raw,
      };
      const parts = format((await this.#decode(placed)) ?? placed);
      isWritten =
        (await this.#unlessAborted(written(Buffer.concat(parts.map((part) => Buffer.from(part)))))) === true;
    }
    if (acknowledge === 'release') this.#released.add(place);
    this.#left = isWritten && this.#released.size < releasesMax ? this.#left - 1 : 0;
    return isWritten;
  }

  async #acknowledge(delivery: ShareDelivery, printed: ReadonlySet<QueuedRecord>): Promise<void> {
    try {
      await delivery.acknowledge((one) => (printed.has(one) ? this.#options.acknowledge : undefined));
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      const isExpired = error instanceof ApiError && error.code === errorCode.INVALID_RECORD_STATE;
      const message = `printed records may come again: ${isExpired ? 'their lock has expired' : error.message}`;
      if (this.#left === 0 || !(isExpired || error.retriable)) throw new CommandError(oneLine(message));
      printMessage(message);
    }
  }

  /** Apache Kafka knows only the number of unfinished records, which includes those that other members hold. */
  async #isDrained(): Promise<boolean> {
    const { shareGroup } = this.#options;
    const isOfTopic = ({ topic }: { readonly topic: string }): boolean => topic === this.#topic;
    // The first fetch stores where a new group starts. Without it, the next member would skip the records that arrive until then.
    const stored = (await shareOffsets(this.#cluster, shareGroup)).filter(isOfTopic);
    if (stored.length === 0 || stored.some(({ startOffset }) => startOffset === undefined)) return false;
    const all = await shareBacklog(this.#cluster, shareGroup);
    return all.filter(isOfTopic).every(({ backlog, lag }) => (backlog?.ready ?? lag) === 0);
  }

  /** Resolves to undefined at Ctrl-C. */
  #unlessAborted<T>(pending: Promise<T>): Promise<T | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<T | undefined>();
    const onAbort = (): void => resolve(undefined);
    if (this.#signal.aborted) onAbort();
    this.#signal.addEventListener('abort', onAbort);
    void pending.then(resolve, reject).finally(() => this.#signal.removeEventListener('abort', onAbort));
    return promise;
  }
}

/** Resolves to true when the system has the bytes, and to false if the reader has closed the pipe. */
const written = (bytes: Uint8Array): Promise<boolean> =>
  new Promise((resolve, reject) => {
    process.stdout.write(bytes, (error?: NodeJS.ErrnoException | null) => {
      if (error && error.code !== 'EPIPE') reject(error);
      else resolve(!error);
    });
  });
