// Copies the final offsets of all groups for one promotion, after its topics are copied to their end.
//
// A partition of `__consumer_offsets` is complete when each of its groups has been read since the promotion asked, and its offsets are
// committed. A coordinator that has loaded since then begins again. Offsets are never ahead of the records now, so a capped one is final too.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { sleep } from '../../../../common/port/timers.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import type { GroupMachine } from '../../../core/group/group-machine.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { mirrorProblem, sourceProblem } from '../source/source-problem.ts';
import { type OffsetVisitor, forEachCopiedOffset } from './copied-groups.ts';
import { activeMachines, type GroupCopyDependencies } from './group-copy-dependencies.ts';
import type { GroupSource } from './group-source.ts';
import { chunksOf, copyGroups } from './offset-copier.ts';
import { isListedAsShare, type SourceListing } from './source-coordinators.ts';
import type { GroupQuestion } from './source-groups.ts';

const retryMs = 100;
/** Producers wait meanwhile, and each chunk waits for the source cluster and then for its commit. The limit bounds the memory. */
const chunksInFlightMax = 10;

export class FinalOffsets {
  /** Why the last try was not complete. */
  problem: MirrorProblem | undefined;
  readonly #dependencies: GroupCopyDependencies;
  readonly #source: GroupSource;
  readonly #attempt: number;
  readonly #complete = new WeakSet<GroupMachine>();
  /** The groups that are copied, with the coordinator that has them. */
  readonly #copied = new Map<string, GroupMachine | undefined>();
  #isRunning = false;

  constructor(dependencies: GroupCopyDependencies, source: GroupSource, attempt: number) {
    this.#dependencies = dependencies;
    this.#source = source;
    this.#attempt = attempt;
  }

  /** The topics of the promotion. Empty when it has ended, and while this broker does not know it yet. */
  topics(): Map<string, TopicImage> {
    return this.#source.topics(
      ({ mirror }) => mirror?.phase === 'holding' && mirror.attempt === this.#attempt,
    );
  }

  /** Returns the complete partitions of `__consumer_offsets`, and starts a try for the others. */
  advance(): number[] {
    const open = activeMachines(this.#dependencies).filter((machine) => !this.#complete.has(machine));
    if (open.length > 0 && !this.#isRunning) void this.#try(open);
    return Array.from(this.#dependencies.groups.shards())
      .filter(({ machine }) => machine !== undefined && this.#complete.has(machine))
      .map(({ partition }) => partition.partition);
  }

  async #try(machines: readonly GroupMachine[]): Promise<void> {
    const topics = this.topics();
    if (topics.size === 0) return;
    this.#isRunning = true;
    try {
      this.problem = await this.#copy(machines, topics);
    } catch (error) {
      this.problem = sourceProblem(error);
    }
    if (this.problem !== undefined) await sleep(this.#dependencies.timers, retryMs);
    this.#isRunning = false;
  }

  async #copy(
    machines: readonly GroupMachine[],
    topics: ReadonlyMap<string, TopicImage>,
  ): Promise<MirrorProblem | undefined> {
    const { groups, timers } = this.#dependencies;
    const coordinators = await this.#source.coordinators();
    const listing = await coordinators.listCompletely();
    if (listing.gap !== undefined) return sourceProblem(listing.gap);
    // A listing misses a group whose coordinator moves, and a group that the mirror may no longer see. Those with copied offsets are asked too.
    const groupIds = new Set(listing.groups.keys());
    const topicIds = new Set(topics.values().map(({ id }) => id));
    const addUnlisted: OffsetVisitor = (groupId, _, { topicId }) => {
      if (topicIds.has(topicId)) groupIds.add(groupId);
    };
    await forEachCopiedOffset(timers, machines, addUnlisted, listing.groups);
    const machineOf = new Map<string, GroupMachine | undefined>();
    for (const groupId of groupIds) {
      const machine = groups.machineOf(groupId);
      if (this.#source.covers(groupId) && this.#copied.get(groupId) !== machine)
        machineOf.set(groupId, machine);
    }
    const incomplete = new Set<GroupMachine | undefined>();
    let problem: MirrorProblem | undefined;
    await processInParallel(chunksOf([...machineOf.keys()]), chunksInFlightMax, async (chunk) => {
      const questions = chunk.map((groupId) => questionOf(listing, groupId));
      const copies = await copyGroups(this.#dependencies, coordinators, {
        questions,
        topics,
        needsStable: true,
      });
      for (const [groupId, copy] of copies) {
        if (!(copy instanceof Error) && copy.obstacle === undefined) {
          this.#copied.set(groupId, machineOf.get(groupId));
          continue;
        }
        incomplete.add(machineOf.get(groupId));
        problem ??=
          copy instanceof Error
            ? sourceProblem(copy)
            : mirrorProblem('source-error', `Group ${groupId} lacks its final offsets. ${copy.obstacle}`);
      }
    });
    for (const machine of machines) if (!incomplete.has(machine)) this.#complete.add(machine);
    return problem;
  }
}

/** Writes are held now, and members do not matter. So a group is described only if the listing does not tell its type. */
function questionOf(listing: SourceListing, groupId: string): GroupQuestion {
  if (!listing.groups.has(groupId)) return { groupId };
  return { groupId, knownMembers: { members: 0, isShare: isListedAsShare(listing, groupId) } };
}
