// The rules of replication that differ for a mirrored topic. `broker/host/replication/partition-rules.ts`
// defines each rule. They hold before the other code of mirrors is loaded, and some hold after the deletion
// of the mirror.
//
// For example, a mirror copies the offsets 0 to 119, and no client may append (`writeRefusal`). A promotion
// appends the reset marker at 120, and clients write from 121 on. A consumer that comes from the source
// learns that its leader epoch ends at 120 (`foreignEpochEnd`).
//
// A mirrored topic may have folded too, so these rules wrap those of folds, which are `usual`. Until the copy
// of a partition ends, the mirror decides alone on its producers.
//
// See `docs/internals/mirror.md#phases`.

import {
  isMirrored,
  isWritable,
  reopensTransactions,
} from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { forwardedProducerId } from '../../../core/partition/producer-id-ranges.ts';
import type { PartitionRules, RuledLeader } from '../../../host/replication/partition-rules.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { isCompacted } from '../../../log/log-config.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { sourceEpochEnd } from '../rules/leader/source-epochs.ts';
import { isUnprovenRetry } from '../rules/leader/unproven-retries.ts';
import { LayoutTags } from './layout-tags.ts';
import { awaitsCut, type LogCuts } from './log-cuts.ts';
import { renewLostReset } from './log-reset.ts';

const unknownOutcome =
  'the outcome of this write is unknown: the source cluster of the mirror has compacted it before it was copied. Write the current values of its keys again';

const belongsToMirror = (leader: RuledLeader): boolean => !isWritable(leader.topicImage, leader.partition);

/** A mirrored topic has the id of its source. The log may belong to a topic with that id, whose purge this broker has missed. */
const isOlderThanMirror = ({ epochs, partition }: PartitionLog, { mirror }: TopicImage): boolean =>
  mirror?.beganEmpty === true &&
  (epochs.latest()?.epoch ?? Infinity) < (mirror.partitions[partition]?.firstLeaderEpoch ?? 0);

export function withMirrorRules(
  usual: PartitionRules,
  replicas: Pick<ReplicaManager, 'store' | 'scheduleFlush'>,
  cuts: LogCuts,
): PartitionRules {
  const layouts = new LayoutTags();
  return {
    ...usual,
    writeRefusal: (leader) => (belongsToMirror(leader) ? 'only its mirror writes to this topic' : undefined),
    // Appends the reset marker again if an unclean election or a restore has removed it.
    prepareLog(leader) {
      renewLostReset(replicas, leader);
      usual.prepareLog(leader);
    },
    producer(leader, producerId) {
      if (!belongsToMirror(leader)) return usual.producer(leader, producerId);
      // While a mirror copies the partition, the real ids belong to the producers of its source cluster.
      return leader.stored.log.producers.get(forwardedProducerId(producerId));
    },
    // After the end of the copy, a producer may retry a forwarded batch that the source had compacted. An acknowledgement could be
    // false, and a second write could replace a newer value. So the producer gets a final error.
    unprovenRetry(leader, batch, verdict) {
      const { reset } = leader.stored.log.producers;
      const isPromoted = leader.topicImage.mirror?.phase === 'promoted';
      const producer = leader.producer(batch.producerId);
      return isUnprovenRetry(batch, { verdict, producer, reset, isPromoted }) ? unknownOutcome : undefined;
    },
    // A consumer that comes from the source checks its position with an epoch of that cluster. That epoch ends with the copied
    // records.
    foreignEpochEnd({ stored, topicImage, partition }, epoch) {
      const { epochs, logEndOffset, producers } = stored.log;
      const mirrored = topicImage.mirror?.partitions[partition];
      return sourceEpochEnd({ epochs: epochs.starts, logEndOffset, reset: producers.reset, mirrored }, epoch);
    },
    reopensTransactions: ({ topicImage, partition }, loss) =>
      reopensTransactions(loss, topicImage.mirror, partition),
    staleLogReason: (log, topic) =>
      usual.staleLogReason(log, topic) ?? (isOlderThanMirror(log, topic) ? 'deleted-topic' : undefined),
    // A fold at the source may have ended the retention of a closed partition early. With the reason `source-start`, its records
    // become kept records, unless the retention of this cluster would delete them too.
    removedPartitionReason: (log, topic) =>
      isMirrored(topic) && !isCompacted(log.config)
        ? 'source-start'
        : usual.removedPartitionReason(log, topic),
    // A mirrored partition has no retention of its own, and takes no DeleteRecords. So its start follows the source.
    followedStartReason: (topic, partition) =>
      isWritable(topic, partition) ? usual.followedStartReason(topic, partition) : 'source-start',
    // After a failback or a recovery, a replica truncates its log before it leads or follows again. Until
    // then, the next two rules hold back compaction and the local start.
    pendingTruncation: (replica, topic) => cuts.dueWork(replica, topic),
    awaitsCut,
    localStartMax: (replica, topic) => cuts.localStartMax(replica, topic),
    // Here this cluster is the source: tagged fields of Fetch tell a mirror the fold and the order barrier of the topic.
    layoutTags: (topic) => layouts.of(topic),
  };
}
