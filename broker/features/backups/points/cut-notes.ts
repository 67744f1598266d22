// The part of one broker in the cut of a restore point (`point-cut.ts`): it holds its commits, and notes the ends of the logs that it leads.
// One object serves one round.

import type { Offset } from '../../../../common/base/brand.ts';
import type { EpochPairs } from '../../../../common/base/leader-epochs.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { TimerHandle } from '../../../../common/port/timers.ts';
import type {
  SavePartitionsRequest,
  SavePartitionsRequestNote,
  SavePartitionsResponse,
} from '../../../../common/protocol/generated/save-partitions.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { CommitHold } from '../../../host/transactions/commit-hold.ts';
import type { TransactionCoordinator } from '../../../host/transactions/transaction-coordinator.ts';
import { isCompacted } from '../../../log/log-config.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import { partitionKey } from '../../bucket/rules/point-format.ts';

export interface CutNotesContext {
  readonly replicas: ReplicaManager;
  readonly tasks: Tasks;
  /** Undefined while this broker has no transactions. */
  readonly coordinator: () => Pick<TransactionCoordinator, 'holdCommits' | 'shards'> | undefined;
}

/** A log at the cut. */
export interface CutNote {
  readonly leaderEpoch: number;
  readonly startOffset: number;
  /** A log forgets the epochs below its start. */
  readonly epochs: EpochPairs;
  readonly stableOffset: number;
  /** The high watermark, so that no clean election takes a noted record away. */
  readonly endOffset: number;
}

/** Compaction and local retention wait at most this long for a save. */
const pinMsMax = 900_000;
/** After this time without a request, the point has ended or failed. Nothing waits for it any longer. */
const silenceMsMax = 60_000;

export class CutNotes {
  readonly #context: CutNotesContext;
  readonly #notes = new Map<string, CutNote>();
  readonly #pinned = new Set<StoredPartition>();
  #unpinning: TimerHandle | undefined;
  #givingUp: TimerHandle | undefined;
  #hold: CommitHold | undefined;

  constructor(context: CutNotesContext) {
    this.#context = context;
  }

  async answer({ cutStep, notes }: SavePartitionsRequest): Promise<Partial<SavePartitionsResponse>> {
    if (cutStep === 'hold') {
      const coordinator = this.#context.coordinator();
      this.#hold = coordinator?.holdCommits();
      return { isStepDone: (await this.#hold?.settle([...coordinator!.shards()])) === true };
    }
    for (const wanted of notes) this.#note(wanted);
    const quiet = (cutStep === 'release' && this.#hold?.end()) || [];
    return {
      isStepDone: true,
      quietShards: quiet.map(({ partition, leaderEpoch }) => ({ index: partition, leaderEpoch })),
    };
  }

  #note({ topicId, index, leaderEpoch }: SavePartitionsRequestNote): void {
    const leader = this.#context.replicas.storedTopic(topicId)?.replicas[index]?.leader;
    if (leader?.leaderEpoch !== leaderEpoch || !leader.knowsHighWatermark) return;
    const { stored, highWatermark: endOffset, lastStableOffset: stableOffset } = leader;
    const { logStartOffset: startOffset, epochs, config } = stored.log;
    const note = { leaderEpoch, startOffset, epochs: epochs.pairs, stableOffset, endOffset };
    this.#notes.set(partitionKey({ topicId, index }), note);
    this.#pinned.add(stored);
    stored.pinCutStart(startOffset);
    if (isCompacted(config) || stableOffset < endOffset) stored.pinCut(stableOffset);
    this.#unpinning ??= this.#context.tasks.after(pinMsMax, () => {
      for (const one of this.#pinned) one.pinCut(Infinity as Offset);
    });
  }

  /** Call it for each request of the round. */
  onRequest(): void {
    this.#givingUp?.cancel();
    this.#givingUp = this.#context.tasks.after(silenceMsMax, () => this.close());
  }

  /** Undefined if this leader has taken no note. */
  of({ stored: { log }, leaderEpoch }: PartitionLeader): CutNote | undefined {
    const note = this.#notes.get(partitionKey({ topicId: log.topicId, index: log.partition }));
    return note?.leaderEpoch === leaderEpoch ? note : undefined;
  }

  /** Call it when the log is saved. */
  unpin(stored: StoredPartition): void {
    if (this.#pinned.delete(stored)) stored.unpinCut();
  }

  close(): void {
    this.#hold?.end();
    this.#unpinning?.cancel();
    this.#givingUp?.cancel();
    for (const stored of this.#pinned) this.unpin(stored);
  }
}
