/** Reads `__consumer_offsets` of both clusters, and checks each offset that the mirror copies. This is its invariant 4. */
import { offsetsTopicName } from '../../../../broker/host/coordinator/internal-topics.ts';
import { Violation } from '../../../support/violation.ts';
import type { PartitionHistory, Term } from '../model/partition-history.ts';
import type { WrittenRecord } from '../model/written-records.ts';
import type { Fixture } from '../fixture.ts';
import { readRecord } from '../../../../broker/core/group/group-codec.ts';

/** The clients of the target cluster commit with this metadata, so the model tells their commits from copies. */
export const localMetadata = 'local';

interface StoredCommit {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  /** Undefined in a tombstone. */
  readonly offset: number | undefined;
  readonly isLocal: boolean;
  readonly leaderEpoch: number;
  readonly record: WrittenRecord;
}

const keyOf = ({ groupId, topic, partition }: StoredCommit): string => `${groupId} in ${topic}-${partition}`;

function commitIn(record: WrittenRecord, { topic }: Term): StoredCommit | undefined {
  const { key, value } = record.content;
  if (topic.name !== offsetsTopicName || record.batch.isControl || key === null) return undefined;
  const stored = readRecord(key, value);
  // The marks of losses and resets have the form of commits, for names with a slash.
  if (stored?.type !== 'OffsetCommit' || stored.key.topic.includes('/')) return undefined;
  return {
    groupId: stored.key.group,
    topic: stored.key.topic,
    partition: stored.key.partition,
    offset: stored.value === null ? undefined : Number(stored.value.offset),
    isLocal: stored.value?.metadata === localMetadata,
    leaderEpoch: stored.value?.leaderEpoch ?? -1,
    record,
  };
}

/** Collects the commits of a cluster by group and partition, oldest first. `check` gets each one before it is added. */
function collectCommits(
  { ledger }: Fixture,
  check?: (commit: StoredCommit) => void,
): Map<string, StoredCommit[]> {
  const commits = new Map<string, StoredCommit[]>();
  const seen = new WeakSet<WrittenRecord>();
  ledger.commitListeners.push((record, _, term) => {
    const commit = seen.has(record) ? undefined : commitIn(record, term);
    if (commit === undefined) return;
    seen.add(record);
    check?.(commit);
    commits.set(keyOf(commit), [...(commits.get(keyOf(commit)) ?? []), commit]);
  });
  return commits;
}

export class CopiedOffsets {
  readonly #source: Fixture;
  readonly #target: Fixture;
  readonly #atSource: ReadonlyMap<string, readonly StoredCommit[]>;
  readonly #atTarget: ReadonlyMap<string, readonly StoredCommit[]>;
  /** The highest end that each partition of the target cluster had before a loss. */
  readonly #formerEnds = new Map<PartitionHistory, number>();

  constructor(source: Fixture, target: Fixture) {
    this.#source = source;
    this.#target = target;
    this.#atSource = collectCommits(source);
    this.#atTarget = collectCommits(target, (commit) => this.#check(commit));
    target.ledger.lossListeners.push((history, end) =>
      this.#formerEnds.set(history, Math.max(end, this.#formerEnds.get(history) ?? 0)),
    );
  }

  /**
   * Returns a text if a group lacks its offset for a partition that is copied up to `end`. The offset must be one that the source cluster
   * has had since `sinceMs`, or the end.
   */
  missingOffset({ name }: PartitionHistory, end: number, sinceMs: number): string | undefined {
    for (const [key, commits] of this.#atSource) {
      const copies = this.#atTarget.get(key) ?? [];
      if (!key.endsWith(` in ${name}`) || this.#hasLocalCommit(commits[0]!.groupId)) continue;
      if ([...commits, ...copies].some(({ record }) => record.lostAtMs > 0)) continue;
      const first = commits.findLastIndex(({ record }) => record.committedAtMs! < sinceMs);
      const valid = commits
        .slice(first)
        .flatMap((commit) => [commit.offset, ...this.#firstUnread(commit)])
        .map((offset) => offset && Math.min(offset, end));
      if (first < 0 || valid.includes(undefined)) continue;
      const copied = copies.at(-1)?.offset;
      if (!valid.includes(copied))
        return `the group ${key} has the offset ${copied}, and not ${valid.join(' or ')}`;
      this.#target.count('offset of a group that equals its source');
    }
    return undefined;
  }

  /** After a loss, the epoch of a commit may say that its client has read lost records. Returns the first offset of those that replace them. */
  #firstUnread({ topic, partition, offset = 0, leaderEpoch }: StoredCommit): number[] {
    const image = this.#source.topicNamed(topic);
    if (image?.partitions[partition] === undefined || leaderEpoch < 0) return [];
    const { records, hasChanged } = this.#source.ledger.of(image.id, partition);
    const newer = records.slice(0, offset).find((one) => one && one.epoch > leaderEpoch);
    return hasChanged && newer !== undefined ? [newer.offset] : [];
  }

  #hasLocalCommit(groupId: string): boolean {
    return this.#atTarget
      .values()
      .some((commits) => commits.some((one) => one.groupId === groupId && one.isLocal));
  }

  /** A coordinator commits the first offset of a new partition. After a fold that is not 0, and it must skip no record. */
  #isFirstOffset({ topic, partition, offset = 0 }: StoredCommit): boolean {
    if (offset <= 0) return true;
    const image = this.#target.topicNamed(topic);
    if (image === undefined || image.fold?.history[partition]?.startOffset !== offset) return false;
    const { records } = this.#target.ledger.of(image.id, partition);
    return records.slice(0, offset).every(({ isReleased }) => isReleased);
  }

  #check(commit: StoredCommit): void {
    const { offset, topic, partition, isLocal, leaderEpoch } = commit;
    if (offset === undefined || isLocal) return;
    const key = keyOf(commit);
    const last = this.#atTarget.get(key)?.at(-1);
    if (last?.isLocal === true && !last.record.isLost)
      throw new Violation(`a copied offset replaces the local commit of ${key}`);
    // At a rename, the offsets pass through a name with the topic id, which the topic itself may never have.
    const histories = this.#target.ledger.histories.filter(
      ({ names, topicId, index }) =>
        names.has(`${topic}-${partition}`) || (index === partition && topic.endsWith(`~${topicId}`)),
    );
    const ends = histories.map((one) =>
      Math.max(one.records.length, one.written.end * Number(one.hasChanged), this.#formerEnds.get(one) ?? 0),
    );
    if (offset > Math.max(0, ...ends))
      throw new Violation(`the copied offset ${offset} of ${key} is beyond the local end`);
    // The source cluster knows a renamed topic by an earlier name.
    const names = new Set([`${topic}-${partition}`, ...histories.flatMap((one) => [...one.names])]);
    const originals = [...names].flatMap((name) => this.#atSource.get(`${commit.groupId} in ${name}`) ?? []);
    if (!this.#isFirstOffset(commit) && !originals.some((one) => (one.offset ?? -1) >= offset))
      throw new Violation(
        `the copied offset ${offset} of ${key} is beyond all commits at the source cluster`,
      );
    if (leaderEpoch >= 0) throw new Violation(`the copied offset of ${key} has a leader epoch`);
    this.#target.count('copied offset of a group');
  }
}
