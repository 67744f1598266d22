/** The stories of folds, by their titles. */
import type { Actors } from '../scenario/scenario.ts';
import * as drains from './drain-stories.ts';
import * as elections from './election-stories.ts';
import * as producers from './producer-stories.ts';

/** Settings of the brokers. */
export const quickCleanup: readonly string[] = [
  'log.retention.check.interval.ms=1000',
  'log.cleaner.backoff.ms=1000',
];

export const stories: Readonly<Record<string, (actors: Actors) => Promise<void>>> = {
  'a retry is stored once across the fold, failovers and a power cut': producers.retriesAcrossTheFold,
  'a source forwards nothing while a replica may have another batch': producers.sourceWithUnknownReplica,
  'sequences continue across an undo, its end, and a second fold': producers.retriesAcrossTheUndo,
  'a reopened source waits until the batches in its lane are committed': producers.undoWithUncommittedLane,
  'a target refuses a source that has missed the undo': producers.sourceThatMissedTheUndo,
  'folded batches do not overtake a refused one': producers.batchesBehindARefusedOne,
  'batches without a producer id keep their order': producers.orderWithoutIdempotence,
  'a folded batch with acks=0 is stored, or its connection is closed': producers.writesWithoutAcknowledgement,
  'a batch with acks=0 waits for a closed partition that settles slowly':
    producers.slowCloseWithoutAcknowledgement,
  'a damaged batch gets no new checksum, and a producer id cannot claim a lane': producers.damagedBatch,
  'transactions of an old client span the fold and the undo': producers.oldTransactions,
  'transactions of a new client span the fold and the undo': producers.newTransactions,
  'only writers see gone partitions, and a removed index returns at its old end': drains.goneAndBack,
  'a broker that has missed the removal of an index serves no deleted records': drains.missedRemoval,
  'a broker that has missed the removal of an index commits no old records':
    drains.missedRemovalAndTruncation,
  'an unclean election of a hidden partition brings no deleted key back':
    drains.staleReplicaOfHiddenPartition,
  'a stale leader of a reopened partition brings no deleted key back': elections.staleLeaderInUndo,
  'a stale leader brings no deleted key back after the end of the undo': elections.staleLeaderAfterUndo,
  'a replica that has missed two folds brings no deleted record back': elections.staleLeaderAfterTwoFolds,
  'an uncommitted record of a replica that has missed a fold brings no key back':
    elections.staleLeaderWithUncommittedTail,
  'a stale leader from a clean election brings no deleted record back': elections.eligibleReplicaMissesDrain,
  'an empty follower copies a reopened partition that starts at a late marker':
    elections.leaderStartsAtMarker,
  'a partition is hidden only when its leader has deleted the records durably': drains.leaderLosesDeletion,
  'a new controller continues a fold whose last step it has not seen': drains.controllerDiesAfterSteps,
  'a broker that has missed the end of a drain restores the retention of its sources':
    drains.missedEndOfDrain,
  'a growth during the grace period reopens the sources': drains.growthDuringTheGrace,
  'a source shares retention.bytes with the new records of its target': drains.sharedSizeLimit,
  'the drain waits for an open transaction': drains.openTransactionInTheDrain,
  'markers do not delay the drain, and a gone partition gets none': drains.markersInTheDrain,
  'keys that do not fit into memory are copied in slices, each once, without aborted records':
    drains.moreKeysThanMemory,
  'keys are copied unless the target has a newer committed value or tombstone': drains.compactedKeys,
};
