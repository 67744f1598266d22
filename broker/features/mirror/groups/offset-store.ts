// Writes copied offsets through the coordinator of their group.
//
// Several *passes* run at once: the periodic one, one for each waiting group, and that of a promotion. A pass reads the source cluster and
// the local ends, and then writes. Its facts are outdated if another pass or another coordinator has written for the group meanwhile. It
// writes nothing then, because it could replace the final offsets of a group with older ones.
//
// See `docs/internals/mirror.md#groups`.

import { assert } from '../../../../common/base/assert.ts';
import { type TopicId, wallMs } from '../../../../common/base/brand.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import type { GroupMachine } from '../../../core/group/group-machine.ts';
import type { GroupRecord } from '../../../core/group/group-records.ts';
import type { OffsetToCopy } from '../rules/groups/offset-copy.ts';
import { partitionsOf } from '../../../core/group/consumer/partitions.ts';
import { noShareTopics, takesCopy } from '../../share-groups/rules/group/share-topics.ts';
import { hasShareGroups } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { startOffsetsOf, type SummaryDependencies } from '../../share-groups/group/start-offsets.ts';
import { type StateWorker, resetErrorCode } from '../../share-groups/group/state-worker.ts';
import { isLocalCommit } from '../rules/groups/started-topics.ts';

export interface OffsetStoreDependencies extends SummaryDependencies {
  readonly groups: Pick<CoordinatorHost, 'ask' | 'machineOf' | 'shards' | 'partitionOf'>;
  readonly stateWorker: Pick<StateWorker, 'reset' | 'work'>;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
}

export interface CopyPass {
  /** The partitions of `__consumer_offsets` that this broker had loaded when the pass began. */
  readonly machines: ReadonlySet<GroupMachine | undefined>;
  /** The groups for which another pass has written since this one began. */
  readonly overtaken: Set<string>;
}

export interface StoredOffsets {
  readonly hasChanged: boolean;
  /** The offsets that the copy of the records has not reached. */
  readonly capped: readonly OffsetToCopy[];
  /** Why the offsets are not stored. Undefined if they are committed. */
  readonly obstacle?: string | undefined;
}

const notStored = (obstacle: string): StoredOffsets => ({ hasChanged: false, capped: [], obstacle });
const refused = (code: number): StoredOffsets =>
  notStored(`The offsets of the group cannot be stored yet: ${errorName(code)}.`);
const outdated = notStored('The offsets of the group are being copied.');

export class OffsetStore {
  readonly #dependencies: OffsetStoreDependencies;
  readonly #passes = new Set<CopyPass>();

  constructor(dependencies: OffsetStoreDependencies) {
    this.#dependencies = dependencies;
  }

  /** `work` must read its facts after it is called. */
  async inPass<Result>(work: (pass: CopyPass) => Promise<Result>): Promise<Result> {
    const machines = new Set(Array.from(this.#dependencies.groups.shards(), ({ machine }) => machine));
    const pass = { machines, overtaken: new Set<string>() };
    this.#passes.add(pass);
    try {
      return await work(pass);
    } finally {
      this.#passes.delete(pass);
    }
  }

  /** Returns undefined if the facts of the pass are outdated. */
  #machineFor(pass: CopyPass, groupId: string): GroupMachine | undefined {
    const machine = this.#dependencies.groups.machineOf(groupId);
    return pass.machines.has(machine) && !pass.overtaken.has(groupId) ? machine : undefined;
  }

  #beginWrite(pass: CopyPass, groupId: string): void {
    assert(
      !pass.overtaken.has(groupId),
      'a pass writes no offsets after another pass has written newer ones',
    );
    this.#overtakeOthers(pass, groupId);
  }

  #overtakeOthers(pass: CopyPass, groupId: string): void {
    for (const other of this.#passes) if (other !== pass) other.overtaken.add(groupId);
  }

  async storeCommitted(
    pass: CopyPass,
    groupId: string,
    offsets: readonly OffsetToCopy[],
  ): Promise<StoredOffsets> {
    const { groups, clock } = this.#dependencies;
    if (offsets.length === 0) return { hasChanged: false, capped: [] };
    const machine = this.#machineFor(pass, groupId);
    if (machine === undefined) return outdated;
    const command = { groupId, offsets };
    // A decision changes nothing by itself. The other passes must learn of the write before it is committed.
    const { records } = machine.decide('copyOffsets', command, wallMs(clock.wall()));
    const hasChanged = records.length > 0;
    if (hasChanged) {
      assertSafeCopy(machine, offsets, records);
      this.#beginWrite(pass, groupId);
    }
    const answer = await groups.ask(groupId, 'copyOffsets', command);
    return answer instanceof CoordinatorRefusal ? refused(answer.errorCode) : { ...answer, hasChanged };
  }

  /** Like `storeCommitted`, for the start offsets of a share group. */
  async storeShared(
    pass: CopyPass,
    groupId: string,
    offsets: readonly OffsetToCopy[],
  ): Promise<StoredOffsets> {
    const { stateWorker, groups, image } = this.#dependencies;
    const machine = groups.machineOf(groupId);
    const topics = machine?.shareGroup(groupId)?.topics ?? noShareTopics;
    const wanted = offsets.filter(({ topicId }) =>
      takesCopy(topics, { ...image().topics.visibleById.get(topicId), topicId }),
    );
    // In this cluster, the id belongs to a group that is no share group.
    const hasOtherType = machine?.anyGroup(groupId) !== machine?.shareGroup(groupId);
    if (wanted.length === 0 || hasOtherType || !hasShareGroups(image().features))
      return { hasChanged: false, capped: [] };
    const byTopic = [...Map.groupBy(wanted, ({ topicId }) => topicId)];
    const places = byTopic.map(([topicId, all]) => ({
      topicId,
      partitions: all.map(({ partition }) => partition),
    }));
    const present = await startOffsetsOf(this.#dependencies, groupId, partitionsOf(places));
    if (present === undefined) return refused(errorCode.COORDINATOR_NOT_AVAILABLE);
    if (this.#machineFor(pass, groupId) === undefined) return outdated;
    const capped = wanted.filter(({ source, endOffset }) => source.offset > endOffset);
    const changes = byTopic
      .map(([topicId, all]) => ({
        topicId,
        partitions: all
          .map(({ partition, source, endOffset }) => ({
            partition,
            startOffset: Math.min(Number(source.offset), endOffset),
          }))
          .filter(
            ({ partition, startOffset }) =>
              // State from before a failback may have finished records beyond an equal start offset.
              !topics.copied?.has(topicId) ||
              !topics.initialized.get(topicId)?.has(partition) ||
              startOffset !== present.get(topicId)!.get(partition),
          ),
      }))
      .filter(({ partitions }) => partitions.length > 0);
    if (changes.length === 0) return { hasChanged: false, capped };
    const ends = localEndsOf(wanted);
    for (const { topicId, partitions } of changes)
      for (const { partition, startOffset } of partitions)
        assert(
          startOffset <= ends.get(`${topicId}/${partition}`)!,
          'no copied start offset is beyond the local end',
        );
    this.#beginWrite(pass, groupId);
    const outcome = await stateWorker.reset(groupId, changes, { isCopy: true });
    // A pass that began during the reset may have compared with the old start offsets.
    this.#overtakeOthers(pass, groupId);
    const code = resetErrorCode(outcome);
    if (code === errorCode.NON_EMPTY_GROUP)
      return notStored('The start offsets of a share group can be copied only while it has no members here.');
    return code === errorCode.NONE ? { hasChanged: true, capped } : refused(code);
  }

  /** Deletes the copied start offsets of a share group. A group with members here keeps them. */
  async deleteShared(
    pass: CopyPass,
    groupId: string,
    topicIds: ReadonlySet<TopicId>,
  ): Promise<StoredOffsets> {
    const { stateWorker, groups } = this.#dependencies;
    if (this.#machineFor(pass, groupId) === undefined) return outdated;
    this.#beginWrite(pass, groupId);
    const deleted = await groups.ask(groupId, 'deleteShares', { groupId, topicIds, isCopy: true });
    if (deleted instanceof CoordinatorRefusal) return refused(deleted.errorCode);
    if ('errorCode' in deleted) return { hasChanged: false, capped: [] };
    const code = await stateWorker.work(groupId);
    return code === errorCode.NONE ? { hasChanged: deleted.size > 0, capped: [] } : refused(code);
  }
}

const localEndsOf = (offsets: readonly OffsetToCopy[]): ReadonlyMap<string, number> =>
  new Map(offsets.map(({ topicId, partition, endOffset }) => [`${topicId}/${partition}`, endOffset]));

/** Checks the records that the coordinator is about to write: no offset is beyond the local end, or replaces a local commit. */
function assertSafeCopy(
  { view }: GroupMachine,
  offsets: readonly OffsetToCopy[],
  records: readonly GroupRecord[],
): void {
  const ends = localEndsOf(offsets);
  for (const record of records) {
    if (record.type !== 'OffsetCommit' || record.value === null) continue;
    const { group, topic, partition } = record.key;
    const { offset, topicId } = record.value;
    assert(offset <= ends.get(`${topicId}/${partition}`)!, 'no copied offset is beyond the local end');
    const stored = view.offsets.get(group, topic, partition);
    const isLocal = stored !== undefined && isLocalCommit(stored, view.catalog.visibleById(topicId)!);
    assert(!isLocal, 'no copied offset replaces the local commit of a group');
  }
}
