// Decides which of the objects that a deletion has chosen must be kept instead, and returns the notes that keep them.
//
// Such a note is an invalidation with the field `removed` (`invalidation.ts`). A `KeepingRule` says which records deserve one.
//
// For example, the source of a mirror deletes the offsets below 200, which the retention of the copy would keep. The objects of 0 to 99
// and 100 to 199 then get one note, with the reason `source-start`, the `offset` 0 and the `end` 200.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { keepsRecords } from '../../../core/removal/reasons.ts';
import { replacedTopicsIn } from '../../../core/removal/replaced-topics.ts';
import { isMirrored } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import { hasUsedRetention, type RetentionSettings } from '../../../core/removal/source-start.ts';
import { inheritanceOf, type KeepingRule } from './inheritance.ts';
import {
  affects,
  type EpochRange,
  type Invalidation,
  invalidationOf,
  invalidFrom,
  type ListedInvalidation,
} from './invalidation.ts';
import type { RemoteObject } from './object-key.ts';
import { spanOf } from './object-summary.ts';

export interface RemovalFacts {
  /** The first rule that keeps an object gives the reason. */
  readonly rules: readonly KeepingRule[];
  /** The invalidations of the partition. */
  readonly known: readonly ListedInvalidation[];
  /** The size of the log after the objects. */
  readonly laterBytes: number;
  /** `message.timestamp.after.max.ms`. */
  readonly aheadMsMax: number;
  readonly now: number;
}

/** The rule for the records that the leader of a mirrored partition removes with the start of its source. */
export const sourceStartRule = (leaderEpoch: number, retention: RetentionSettings): KeepingRule => ({
  reason: 'source-start',
  endEpoch: leaderEpoch + 1,
  retention,
});

/** The rules for the objects of a partition that a purge or a fold has removed. */
export function removedTopicRules(image: MetadataImage, topicId: TopicId, index: number): KeepingRule[] {
  const inherited = inheritanceOf(image, topicId, index);
  const rules = inherited === undefined ? [] : [inherited];
  // Matches every leader epoch, and lets no record expire.
  const all = {
    endEpoch: 2 ** 31 - 1,
    retention: { retentionMs: -1, retentionBytes: -1, cleanupPolicy: [] },
  };
  const topic = storedTopic(image.topics, topicId);
  if (topic === undefined && replacedTopicsIn(image).has(topicId))
    rules.push({ ...all, reason: 'topic-replaced' });
  // The fold of a source may have ended the retention of a closed partition early. `copies` is false for a fold without a key merge.
  if (topic !== undefined && isMirrored(topic) && topic.fold?.copies === false)
    rules.push({ ...all, reason: 'source-start' });
  return rules;
}

/** True if all records of the range have had their period, or have it now. */
export function isNoted(range: EpochRange, known: readonly ListedInvalidation[]): boolean {
  const noted = invalidationOf(range, known);
  return noted !== undefined && invalidFrom(noted, range) === range.baseOffset;
}

/** `ranges` must not be empty. */
export const removalNote = (
  { reason, endEpoch }: KeepingRule,
  ranges: readonly EpochRange[],
): Invalidation => ({
  firstEpoch: 0,
  endEpoch,
  offset: ranges.reduce((lowest, { baseOffset }) => Math.min(lowest, baseOffset), Infinity),
  removed: { reason, end: ranges.reduce((highest, { endOffset }) => Math.max(highest, endOffset), 0) },
});

/** `objects` belong to one partition, and are sorted by their end. No object may be deleted that a returned note covers. */
export function removalNotes(objects: readonly RemoteObject[], facts: RemovalFacts): Invalidation[] {
  const kept = new Map<KeepingRule, RemoteObject[]>(facts.rules.map((rule) => [rule, []]));
  let { laterBytes } = facts;
  // Several objects may have the same offsets, as after a repeated upload. Only one of them counts, and only for the objects before it.
  let counted: RemoteObject | undefined;
  for (const object of objects.toReversed()) {
    if (counted !== undefined && object.endOffset <= counted.baseOffset) {
      laterBytes += counted.dataBytes;
      counted = undefined;
    }
    const { time } = spanOf(object, { from: object.baseOffset, end: object.endOffset }, facts.aheadMsMax);
    const records = { maxTimestamp: time, laterBytes };
    const rule = facts.rules.find(
      ({ reason, endEpoch, retention }) =>
        keepsRecords(reason) &&
        object.leaderEpoch < endEpoch &&
        !hasUsedRetention(retention, records, facts.now, 1),
    );
    if (rule !== undefined && !isNoted(object, facts.known)) kept.get(rule)!.push(object);
    if (!facts.known.some((one) => affects(one, object))) counted ??= object;
  }
  return [...kept].flatMap(([rule, own]) => (own.length === 0 ? [] : removalNote(rule, own)));
}

/** Collects the notes for the objects of a removed topic, page by page. A partition gets one note for each rule. */
export class TopicNotes {
  /** The invalidations of the topic. */
  readonly listed: readonly ListedInvalidation[];
  readonly #notes = new Map<string, Invalidation & { readonly index: number }>();

  constructor(listed: readonly ListedInvalidation[]) {
    this.listed = listed;
  }

  get missing(): Iterable<Invalidation & { readonly index: number }> {
    return this.#notes.values();
  }

  /** The later pages do not count for `retention.bytes`. That keeps more objects, and never fewer. */
  add(index: number, objects: readonly RemoteObject[], rules: readonly KeepingRule[], now: number): void {
    const known = this.listed.filter((one) => one.index === index);
    for (const note of removalNotes(objects, { rules, known, laterBytes: 0, aheadMsMax: Infinity, now })) {
      const key = `${index} ${note.removed!.reason}`;
      const offset = Math.min(note.offset, this.#notes.get(key)?.offset ?? Infinity);
      this.#notes.set(key, { ...note, index, offset });
    }
  }
}
