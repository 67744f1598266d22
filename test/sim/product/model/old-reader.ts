/**
 * Reads as a consumer from before Kafka 0.11 does, and compares each response with the ledger. Such a consumer reads only from leaders,
 * and knows topics only by name. It gets the records of aborted and open transactions too, but never a marker.
 */
import type { Cluster } from '../../../../client/cluster.ts';
import { earliestTimestamp, latestTimestamp } from '../../../../client/offsets.ts';
import { Violation } from '../../../support/violation.ts';
import {
  type FetchedMessage,
  formatOf,
  oldFetch,
  oldOffsets,
  type OldTarget,
} from '../../world/old-client.ts';
import type { ReadResult } from './checked-reader.ts';
import type { Ledger } from './ledger.ts';
import type { PartitionHistory, Term } from './partition-history.ts';
import type { WrittenRecord } from './written-records.ts';

export interface OldRead {
  readonly history: PartitionHistory;
  readonly offset: number;
  /** Of Fetch: 0 to 3. */
  readonly version: number;
  readonly maxBytes?: number;
}

/** Returns the committed record that the message stands for. */
function identified(
  name: string,
  { records }: Term,
  message: FetchedMessage,
  version: number,
): WrittenRecord {
  const record = records[message.offset];
  const place = `offset ${message.offset} of ${name}`;
  if (record === undefined) throw new Violation(`an old consumer gets ${place} before it is committed`);
  if (record.batch.isControl) throw new Violation(`an old consumer gets the marker at ${place}`);
  const timestamp = formatOf(version) === 0 ? -1 : record.content.timestamp;
  if (record.key !== message.key || record.value !== message.value || timestamp !== message.timestamp)
    throw new Violation(`an old consumer gets other bytes for ${place} than were written`);
  return record;
}

export class OldReader {
  readonly #cluster: Cluster;
  readonly #ledger: Ledger;
  readonly #count: (name: string) => void;

  constructor(cluster: Cluster, ledger: Ledger, count: (name: string) => void) {
    this.#cluster = cluster;
    this.#ledger = ledger;
    this.#count = count;
  }

  /** Rejects with KafkaClientError. */
  async fetch({ history, offset, version, maxBytes }: OldRead): Promise<Omit<ReadResult, 'hidden'>> {
    const wasInBucket = history.newest?.leader.stored.log.isRemote(offset);
    const asked = await this.#askLeader(history, (target) => oldFetch(target, version, offset, maxBytes));
    if (asked === undefined) return { error: 'NOT_LEADER_OR_FOLLOWER', next: offset, records: [] };
    const { term, result } = asked;
    const records: WrittenRecord[] = [];
    let next = offset;
    for (const message of result.messages) {
      // A response may begin with earlier records of the batch.
      if (message.offset < offset && records.length === 0) continue;
      if (message.offset < next)
        throw new Violation(`an old consumer gets offset ${message.offset} of ${history.name} out of order`);
      records.push(identified(history.name, term, message, version));
      this.#checkGap(history, term.records.slice(next, message.offset));
      next = message.offset + 1;
    }
    if (records.length > 0) this.#count(wasInBucket ? 'old fetch from the bucket' : 'old fetch');
    return { error: result.error, next, records };
  }

  /** Asks for the start or the end of the log with ListOffsets 0. Rejects with KafkaClientError. */
  async lookUp(history: PartitionHistory, which: 'start' | 'end'): Promise<void> {
    const boundOf = ({ leader }: Term): number =>
      which === 'start' ? leader.stored.log.logStartOffset : leader.highWatermark;
    if (history.newest === undefined) return;
    const before = boundOf(history.newest);
    const timestamp = which === 'start' ? earliestTimestamp : latestTimestamp;
    const asked = await this.#askLeader(history, (target) => oldOffsets(target, timestamp));
    if (asked?.result.error !== 'NONE') return;
    const [offset = -1] = asked.result.offsets;
    if (offset < before || offset > boundOf(asked.term))
      throw new Violation(`an old consumer is told that the ${which} of ${history.name} is ${offset}`);
    this.#count('old lookup of an offset');
  }

  /** Resolves with undefined if the leader or the name has changed meanwhile: the response may then be from another log. */
  async #askLeader<Result>(
    history: PartitionHistory,
    ask: (target: OldTarget) => Promise<Result>,
  ): Promise<{ readonly term: Term; readonly result: Result } | undefined> {
    const serving = this.#ledger.leaderOf(history)?.serving;
    if (serving === undefined) return undefined;
    const term = history.newest!;
    const { topic } = term.leader;
    const isSameLog = (): boolean =>
      !term.leader.hasEnded &&
      this.#ledger.leaderOf(history)?.serving === serving &&
      serving.replicas.visibleTopicByName(topic)?.id === history.topicId;
    const connection = await this.#cluster.node(serving.storage.identity.nodeId);
    if (!isSameLog()) return undefined;
    const result = await ask({ connection, topic, partition: history.index });
    return isSameLog() ? { term, result } : undefined;
  }

  /** Only markers and compaction leave gaps. */
  #checkGap(history: PartitionHistory, skipped: readonly WrittenRecord[]): void {
    for (const record of skipped.flat()) {
      if (record.batch.isControl) this.#count('marker that an old consumer passes');
      else if (!record.isReleased && !history.isRemovable(record))
        throw new Violation(`an old consumer skips offset ${record.offset} of ${history.name}`);
    }
  }
}
