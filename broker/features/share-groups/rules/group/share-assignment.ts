// Raises the epoch of a share group when it needs a new assignment, and computes the target assignment of each member. Only
// initialized partitions are assigned.
//
// A partition is *initialized* when a share coordinator has state for it. A `ShareDraft` collects the records of one decision,
// and its `group` already shows their effect.

import { assert } from '../../../../../common/base/assert.ts';
import { followsSource } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { assignSimple } from './simple-assignor.ts';
import { isSubset, noPartitions, samePartitions } from '../../../../core/group/consumer/partitions.ts';
import { textHash } from '../../../../core/group/consumer/subscription.ts';
import { topicIdResolver, waitAfterTargetMs } from '../../../../core/group/consumer/target-assignment.ts';
import type { ShareDraft } from './share-draft.ts';
import { targetEpochRecord, targetRecord } from './share-group.ts';
import { forgetGonePartitions, partitionRange, requestState } from './share-state-work.ts';
import { takesCopy } from './share-topics.ts';

/**
 * True if nothing that `refreshShareSubscription` reads has changed since its last run. Most heartbeats can then skip that
 * work. `view.checks` caches the inputs of that run.
 */
function isChecked({ group, view }: ShareDraft): boolean {
  const last = view.checks.get(group.groupId);
  return (
    last !== undefined &&
    last.version === view.catalog.version &&
    last.subscribers === group.subscribers &&
    last.shareTopics === group.topics &&
    last.metadataHash === group.metadataHash
  );
}

/**
 * Requests state for the subscribed topics. Raises the epoch if `isChanged` is true, or the topics or their state have changed.
 *
 * `admitted` are the topics of the member that has sent a heartbeat. The group begins to read a mirrored topic only then, because that
 * member may have waited for the start offsets of the source cluster.
 */
export function refreshShareSubscription(
  draft: ShareDraft,
  isChanged: boolean,
  admitted: readonly string[] = [],
): void {
  if (!isChanged && isChecked(draft)) return;
  const { catalog, checks } = draft.view;
  const { groupId, subscribers, members } = draft.group;
  // The group forgets partitions that no longer exist. Then it marks subscribed partitions without state as `initializing`.
  forgetGonePartitions(draft);
  const existing = [...subscribers.entries()].flatMap(([name]) => catalog.visibleByName(name) ?? []);
  const subscribed = existing.filter(
    (topic) =>
      !followsSource(topic) || !takesCopy(draft.group.topics, topic) || admitted.includes(topic.name),
  );
  const isRequested = requestState(
    draft,
    new Map(subscribed.map(({ topicId, partitionCount }) => [topicId, partitionRange(0, partitionCount)])),
  );
  draft.endCopy(new Set(subscribed.map(({ topicId }) => topicId)));
  const { topics } = draft.group;
  const lines = subscribed.map(
    ({ name, topicId }) => `${name}\n${topicId}\n${topics.initialized.get(topicId)?.size ?? 0}\n`,
  );
  const metadataHash = lines.length === 0 ? 0 : textHash(lines.join(''));
  if (isChanged || isRequested || metadataHash !== draft.group.metadataHash)
    draft.raiseEpoch(members.size === 0 ? { metadataHash, targetTimestamp: draft.now } : { metadataHash });
  if (subscribed.length < existing.length) checks.delete(groupId);
  else checks.set(groupId, { version: catalog.version, subscribers, shareTopics: topics, metadataHash });
}

/** Returns the time until the next target assignment may be computed. While no member has a partition, there is no wait. */
export function shareAssignmentWaitMs({ group, view, now }: ShareDraft): number {
  const { assignmentIntervalMs } = view.config.shareSettings(group.groupId);
  const waitMs = waitAfterTargetMs(now - group.targetTimestamp, assignmentIntervalMs);
  return waitMs > 0 && [...group.targets.values()].some(({ size }) => size > 0) ? waitMs : 0;
}

/** Computes the target for the group's epoch if it is missing and `share.assignment.interval.ms` has passed. */
export function maybeAssignShares(draft: ShareDraft): void {
  const { group, view, now } = draft;
  if (group.epoch <= group.targetEpoch || shareAssignmentWaitMs(draft) > 0) return;
  const topicsOf = topicIdResolver(view.catalog);
  const members = Array.from(group.members.values(), ({ memberId, metadata }) => ({
    memberId,
    topics: topicsOf(metadata.subscribedTopicNames),
    target: group.targets.get(memberId) ?? noPartitions,
  }));
  for (const [memberId, target] of assignSimple(members, group.topics.initialized)) {
    assert(isSubset(target, group.topics.initialized), 'a partition without state is assigned');
    const before = group.targets.get(memberId);
    if (before === undefined || !samePartitions(before, target))
      draft.put(targetRecord(group.groupId, memberId, target));
  }
  draft.put(targetEpochRecord({ ...group, targetEpoch: group.epoch, targetTimestamp: now }));
}
