// Lookups by timestamp in the logs that this broker leads. They read from disk, may decompress batches, and share the thread pool
// with other reads and writes. So their concurrency is limited, and further ones are queued.

import type { Long } from '../../../../common/base/long.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import {
  offsetForTimestamp,
  offsetOfMaxTimestamp,
  type TimestampedOffset,
} from '../../../log/read/offset-lookup.ts';
import { type Compression, DecompressionError } from '../../../../common/port/compression.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import type { PartitionLeader } from '../partition-leader.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import { RemoteReadError } from '../../../log/read/read-result.ts';
import type { Tiering } from '../tiering.ts';

export interface TimestampLookupsOptions {
  readonly compression: Compression;
  readonly logger: Logger;
  readonly lookUpsMax: number;
  readonly tiering?: () => Tiering | undefined;
}

export class TimestampLookups {
  readonly #options: TimestampLookupsOptions;
  readonly #limit: ConcurrencyLimit;

  constructor(options: TimestampLookupsOptions) {
    this.#options = options;
    this.#limit = new ConcurrencyLimit(options.lookUpsMax);
  }

  /**
   * Finds the first record at or after the timestamp, or the newest record, below `limitOffset`. Returns undefined when there is
   * none, and an error code when the log cannot be read. `isDiskOnly` leaves out the records that are only in the bucket.
   */
  async find(
    partition: Pick<PartitionLeader, 'stored'>,
    wanted: Long | 'newest',
    limitOffset: number,
    { isDiskOnly = false }: { readonly isDiskOnly?: boolean } = {},
  ): Promise<TimestampedOffset | ErrorCode | undefined> {
    const target = { log: partition.stored.log, limitOffset, compression: this.#options.compression };
    const inTurn = <T>(work: () => Promise<T>): Promise<T> => this.#limit.run(work);
    const onDisk = (): Promise<TimestampedOffset | undefined> =>
      inTurn(() => (wanted === 'newest' ? offsetOfMaxTimestamp(target) : offsetForTimestamp(target, wanted)));
    const tiering = isDiskOnly ? undefined : this.#options.tiering?.();
    if (!isDiskOnly && tiering === undefined && target.log.hasRemoteRecords)
      return errorCode.KAFKA_STORAGE_ERROR;
    const { truncations } = target.log;
    try {
      const found = await (tiering?.lookUp({ ...target, wanted, onDisk, inTurn }) ?? onDisk());
      // A lookup beside a truncation may have skipped records, or found a removed one.
      return target.log.truncations === truncations ? found : errorCode.NOT_LEADER_OR_FOLLOWER;
    } catch (error) {
      return this.#codeOf(partition, error);
    }
  }

  #codeOf(partition: Pick<PartitionLeader, 'stored'>, error: unknown): ErrorCode {
    const { log } = partition.stored;
    // The topic was deleted while the lookup was queued or running. This is no disk error.
    if (log.closed) return errorCode.NOT_LEADER_OR_FOLLOWER;
    if (error instanceof RemoteReadError) return errorCode.KAFKA_STORAGE_ERROR;
    // A failing disk is logged as an error, for the operator. Records that cannot be decompressed are a fault of their producer and
    // are logged as a warning.
    const isStorageError = error instanceof DiskError || error instanceof CorruptLogError;
    if (error instanceof CorruptLogError) log.quarantine(error);
    if (!isStorageError && !(error instanceof DecompressionError) && !(error instanceof ProtocolError))
      throw error;
    this.#options.logger[isStorageError ? 'error' : 'warn']('lookup by timestamp failed', {
      topic: log.topic,
      partition: log.partition,
      reason: error.message,
    });
    return errorCode.KAFKA_STORAGE_ERROR;
  }
}
