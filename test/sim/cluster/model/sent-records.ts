/** The records, batches and transactions that clients have sent. All times are those of the simulation. */

export interface TopicPlace {
  readonly topic: string;
  readonly partition: number;
}

export const nameOf = ({ topic, partition }: TopicPlace): string => `${topic}-${partition}`;

export interface SentTransaction {
  readonly name: string;
  /** Infinity until its producer asks for the commit. */
  commitSentAtMs: number;
  /** The first outcome that any client has learned, and how. */
  outcome?: { readonly isCommitted: boolean; readonly evidence: string };
}

export interface SentBatch {
  readonly place: TopicPlace;
  readonly writer: string;
  readonly records: readonly SentRecord[];
  readonly transaction: SentTransaction | undefined;
  readonly sentAtMs: number;
  bytes: number;
  /** Number of requests with this batch. */
  attempts: number;
  /** The addresses that have got them. */
  readonly brokers: Set<string>;
}

export interface RecordContent {
  readonly key: string;
  /** Null in a tombstone. */
  readonly value: string | null;
  readonly timestamp: number;
}

export interface SentRecord extends RecordContent {
  /** It is unique, and travels in a header. */
  readonly id: string;
  readonly batch: SentBatch;
  /** The offsets at which an acknowledgement or a read has shown it. */
  readonly offsets: number[];
}

/** The settings that let the records of a topic expire. Infinity means never. */
export interface TopicPromise {
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly isCompacted: boolean;
  readonly tombstoneMs: number;
}

export const keepsAll: TopicPromise = {
  retentionMs: Infinity,
  retentionBytes: Infinity,
  isCompacted: false,
  tombstoneMs: Infinity,
};
