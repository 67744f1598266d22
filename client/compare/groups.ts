/**
 * Compares the committed offsets of consumer groups, and the start offsets of share groups.
 *
 * Invariant: FindCoordinator is sent only for a group that its side has listed. For another group, it could create `__consumer_offsets`.
 */
import { processInParallel } from '../../common/flow/parallel-work.ts';
import { type Long, longDifference } from '../../common/base/long.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../common/protocol/generated/offset-fetch.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { type CommittedOffset, committedOffsets } from '../groups/group-offsets.ts';
import { type GroupListing, listGroups } from '../groups/groups.ts';
import { shareOffsets } from '../share/share-offsets.ts';
import { groupStatesOf } from './mirrored.ts';
import {
  allNames,
  matchesPattern,
  narrowerPatterns,
  probeNames,
  selectedAmong,
  selects,
} from './name-filter.ts';
import { type BothSides, type Comparison, keysOfBoth, readBoth, sideNames, type SideName } from './sides.ts';

const groupsAtOnce = 32;
/** Newest version of OffsetFetch with one group. */
const singleGroupVersionMax = 7;

interface GroupList {
  readonly groups: ReadonlyMap<string, GroupListing>;
  /** False while a coordinator has no leader. No broker lists its groups then, and no error says so. */
  readonly isComplete: boolean;
}

interface ComparedGroup {
  readonly group: string;
  /** Its state in a mirror of OLD, if NEW has one. */
  readonly state: string | undefined;
}

/** A group in one of these states processes records twice, so its offsets remain a difference. */
const splitRemarks: ReadonlyMap<string | undefined, string> = new Map([
  ['on-both', '; the group has members in both clusters'],
  ['moved-back', '; the group has committed in NEW, and runs in OLD again'],
]);

/** Every broker checks the right before it checks that it is the coordinator. */
async function mayDescribe(cluster: Cluster, groupId: string): Promise<boolean> {
  const request = offsetFetchRequest({ groupId, topics: null });
  const response = await cluster.retry(async () =>
    (await cluster.any()).request(offsetFetchApi, request, { versionMax: singleGroupVersionMax }),
  );
  return response.errorCode !== errorCode.GROUP_AUTHORIZATION_FAILED;
}

async function groupListOf(
  { findings, options }: Comparison,
  cluster: Cluster,
  side: SideName,
): Promise<GroupList> {
  const groups = await cluster.retry(() => listGroups(cluster));
  // Kafka 2.0 creates this topic when a request names it, also if the request forbids creation. So all topics are listed.
  const { topics } = await cluster.retry(() => cluster.metadata(null));
  const offsetsTopic = topics.find(({ name }) => name === '__consumer_offsets');
  const isComplete = (offsetsTopic?.partitions ?? []).every(({ leaderId }) => leaderId >= 0);
  const place = { kind: 'unchecked', area: 'groups' } as const;
  if (!isComplete) {
    const message = `a group coordinator of ${side} is not available, so some groups may be hidden`;
    findings.add({ ...place, subject: 'all groups', message });
  }
  const ids = groups.map(({ groupId }) => groupId);
  for (const { pattern, name } of probeNames(options.groups ?? allNames, ids)) {
    if (await mayDescribe(cluster, name)) continue;
    const message = `the user of ${side} may not describe all of these groups, so some may be hidden`;
    findings.add({ ...place, subject: `groups ${pattern}`, message });
  }
  return { groups: new Map(groups.map((group) => [group.groupId, group])), isComplete };
}

async function offsetsOf(cluster: Cluster, list: GroupList, groupId: string): Promise<CommittedOffset[]> {
  const group = list.groups.get(groupId);
  if (group === undefined) {
    if (!list.isComplete) throw new ApiError(errorCode.COORDINATOR_NOT_AVAILABLE, `group ${groupId}`);
    if (await mayDescribe(cluster, groupId)) return [];
    throw new ApiError(errorCode.GROUP_AUTHORIZATION_FAILED, `group ${groupId}`);
  }
  if (group.type !== 'share') return committedOffsets(cluster, groupId);
  const positions = await shareOffsets(cluster, groupId, { withLag: false });
  return positions.flatMap(({ topic, partition, startOffset, error }) => {
    if (error !== undefined) throw error;
    return startOffset === undefined ? [] : [{ topic, partition, offset: startOffset, metadata: '' }];
  });
}

function compareOffsets(
  { findings, mirroredTopics }: Comparison,
  { group, state }: ComparedGroup,
  both: BothSides<ReadonlyMap<string, CommittedOffset>>,
): void {
  const shown = (offset: Long | undefined): string => (offset === undefined ? 'missing' : String(offset));
  for (const key of keysOfBoth(both)) {
    findings.addCompared('groups', 1);
    const inOld = both.OLD.get(key);
    const inNew = both.NEW.get(key);
    const { topic, partition } = (inOld ?? inNew)!;
    const place = { area: 'groups', subject: `${group} on ${key}`, group, topic, partition } as const;
    const offsets = `the offset is ${shown(inOld?.offset)} in OLD, and ${shown(inNew?.offset)} in NEW`;
    const isAhead = inNew !== undefined && (inOld === undefined || inNew.offset > inOld.offset);
    const mirrored = mirroredTopics?.get(topic);
    const hasMoved = mirrored !== undefined && state === 'moved';
    if (isAhead && mirrored?.hasLeft === true) {
      findings.add({
        ...place,
        kind: 'note',
        message: `the group has read on since the copy ended: ${offsets}`,
      });
    } else if (isAhead && hasMoved) {
      findings.add({
        ...place,
        kind: 'note',
        message: `the group has moved to NEW, and has read on: ${offsets}`,
      });
    } else if (inOld === undefined || inNew === undefined || isAhead) {
      findings.add({ ...place, kind: 'difference', message: offsets + (splitRemarks.get(state) ?? '') });
    } else if (inNew.offset < inOld.offset) {
      const message = `NEW is ${longDifference(inOld.offset, inNew.offset)} behind: ${offsets}`;
      findings.add({ ...place, kind: 'lag', cause: 'behind', message });
    } else if (inOld.metadata !== inNew.metadata) {
      const message = `the metadata of the committed offset ${inOld.offset} differs`;
      findings.add({ ...place, kind: hasMoved ? 'note' : 'difference', message });
    }
  }
}

async function compareGroup(
  comparison: Comparison,
  lists: BothSides<GroupList>,
  compared: ComparedGroup,
): Promise<void> {
  const { group } = compared;
  const topics = comparison.options.topics ?? allNames;
  const place = { area: 'groups', subject: group, group } as const;
  const both = await readBoth(comparison, place, async (cluster, side) => {
    const offsets = (await offsetsOf(cluster, lists[side], group)).filter(({ topic }) =>
      selects(topics, topic),
    );
    return new Map(offsets.map((offset) => [`${offset.topic}-${offset.partition}`, offset]));
  });
  if (both === undefined) return;
  const sharing = sideNames.filter((side) => lists[side].groups.get(group)?.type === 'share');
  if (sharing.length === 1 && both.OLD.size > 0 && both.NEW.size > 0) {
    const message = `it is a share group only in ${sharing[0]}`;
    comparison.findings.add({ ...place, kind: 'difference', message });
  }
  compareOffsets(comparison, compared, both);
}

export async function compareGroups(comparison: Comparison): Promise<void> {
  const { findings, options } = comparison;
  const filter = options.groups ?? allNames;
  const lists = await readBoth(comparison, { area: 'groups', subject: 'all groups' }, (cluster, side) =>
    groupListOf(comparison, cluster, side),
  );
  if (lists === undefined) return;
  const listed = [...keysOfBoth({ OLD: lists.OLD.groups, NEW: lists.NEW.groups })];
  for (const pattern of filter.include) {
    if (listed.some((name) => matchesPattern(pattern, name))) continue;
    const message = 'neither side lists such a group';
    findings.add({ kind: 'unchecked', area: 'groups', subject: `groups ${pattern}`, message });
  }
  for (const { pattern, message } of narrowerPatterns(filter, listed))
    findings.add({ kind: 'note', area: 'groups', subject: `groups ${pattern}`, message });
  const names = selectedAmong(filter, listed);
  const states = await groupStatesOf(comparison);
  let done = 0;
  await processInParallel(names, groupsAtOnce, async (group) => {
    await compareGroup(comparison, lists, { group, state: states.get(group) });
    done++;
    options.onProgress?.({
      area: 'groups',
      share: done / names.length,
      compared: findings.compared('groups'),
    });
  });
}
