/** The committed jobs, dead letters and states of the share group, from the ledger. */
import { ShareStateMachine } from '../../../../broker/features/share-groups/rules/state/state-machine.ts';
import { readStateRecord } from '../../../../broker/features/share-groups/rules/state/state-records.ts';
import { shareStateTopicName } from '../../../../broker/host/coordinator/internal-topics.ts';
import type { Offset, TopicId } from '../../../../common/base/brand.ts';
import type { ShareSnapshotValue } from '../../../../common/protocol/generated/record/share-snapshot-value.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import type { Ledger } from '../model/ledger.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { isShown, textOf, type WrittenRecord } from '../model/written-records.ts';
import { nameOf } from './queue-history.ts';
import { letterTopic } from './queue-rules.ts';

export interface JobContent {
  readonly key: string | null;
  readonly value: string | null;
}

/** The state of a partition when the log of the share coordinator ended at `stateEnd`. Undefined: it was deleted. */
export interface StoredStep {
  readonly stateEnd: number;
  readonly state: ShareSnapshotValue | undefined;
}

export interface QueueLogs {
  /** By partition and offset, the records that a consumer with the group's isolation level gets. */
  readonly jobs: readonly ReadonlyMap<number, JobContent>[];
  /** By the name of their record. */
  readonly letters: ReadonlyMap<string, JobContent & { readonly deliveryCount: number }>;
  readonly steps: ReadonlyMap<number, readonly StoredStep[]>;
}

/** A restore may have left an earlier topic with this name, whose history is then empty. */
export const recordsOf = ({ histories }: Ledger, topic: string): WrittenRecord[] =>
  histories.filter(({ name }) => name.startsWith(`${topic}-`)).flatMap(({ records }) => records);

export const jobsIn = ({ records }: PartitionHistory, isCommitted: boolean): WrittenRecord[] =>
  records.filter((record) => (isCommitted ? isShown(record, records) : !record.batch.isControl));

function stepsOf(records: readonly WrittenRecord[], topicId: TopicId): QueueLogs['steps'] {
  const machine = new ShareStateMachine({ updatesPerSnapshot: 0, leaderEpochOf: () => 0 });
  const steps = new Map<number, StoredStep[]>();
  for (const { offset, key, value } of records.map(({ content }) => content)) {
    const record = readStateRecord(new Reader(key!), value && new Reader(value))!;
    // This also skips the probes of a coordinator.
    if (record.key.topicId !== topicId) continue;
    machine.apply(record, offset as Offset);
    const { partition } = record.key;
    const snapshot = machine.snapshot().find((one) => one.key.partition === partition);
    if (!steps.has(partition)) steps.set(partition, []);
    steps.get(partition)!.push({ stateEnd: offset + 1, state: snapshot?.value as StoredStep['state'] });
  }
  return steps;
}

function letterOf({ key, value, content }: WrittenRecord): [string, JobContent & { deliveryCount: number }] {
  const header = (name: string): number =>
    Number(textOf(content.headers.find((one) => one.key === `__dlq.errors.${name}`)!.value));
  const name = nameOf({ partition: header('partition'), offset: header('offset') });
  return [name, { key, value, deliveryCount: header('delivery.count') }];
}

export interface LifeSpan {
  readonly topicId: TopicId;
  readonly isCommitted: boolean;
  /** Dead letters before this time may belong to records that have had the same offsets. */
  readonly sinceMs: number;
}

export function queueLogsOf(ledger: Ledger, { topicId, isCommitted, sinceMs }: LifeSpan): QueueLogs {
  const jobs: Map<number, JobContent>[] = [];
  for (const history of ledger.histories.filter((one) => one.topicId === topicId))
    jobs[history.index] = new Map(jobsIn(history, isCommitted).map((record) => [record.offset, record]));
  const letters = recordsOf(ledger, letterTopic)
    .filter(({ committedAtMs }) => committedAtMs! >= sinceMs)
    .sort((one, other) => one.committedAtMs! - other.committedAtMs!);
  return {
    jobs,
    letters: new Map(letters.map(letterOf)),
    steps: stepsOf(recordsOf(ledger, shareStateTopicName), topicId),
  };
}
