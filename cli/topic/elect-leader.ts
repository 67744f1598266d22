/**
 * `caudal topic elect-leader`: gives a leader to partitions whose complete replicas are lost, and names the loss. Without `--accept-loss`,
 * it only shows the plan. A partition whose complete replica may still return is only elected if `--partition` names it.
 */
import type { Long } from '../../common/base/long.ts';
import type { Cluster } from '../../client/cluster.ts';
import { KafkaClientError } from '../../client/errors.ts';
import { committedOffsets } from '../../client/groups/group-offsets.ts';
import { listGroups } from '../../client/groups/groups.ts';
import { latestTimestamp, listOffsets } from '../../client/offsets.ts';
import { describeTopics, type PartitionDescription } from '../../client/admin/topics.ts';
import { type Candidate, candidateOf, electUnclean } from '../../client/admin/unclean-election.ts';
import { CommandError, oneLine } from '../terminal/failure.ts';
import { type Failed, type Outcome, report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';

interface ElectionOptions {
  readonly partition?: number;
  readonly acceptLoss: boolean;
}

export interface ElectLeaderOptions extends ElectionOptions {
  readonly output: OutputForm;
}

interface GroupOffset {
  readonly groupId: string;
  readonly partition: number;
  readonly offset: Long;
}

interface Context {
  readonly cluster: Cluster;
  readonly topic: string;
  readonly options: ElectionOptions;
  /** Undefined if they are unknown. */
  readonly committed: readonly GroupOffset[] | undefined;
}

export async function electLeaderCommand(
  cluster: Cluster,
  topic: string,
  options: ElectLeaderOptions,
): Promise<void> {
  const { outcomes, failures } = await electionResults(cluster, topic, options);
  if (outcomes.length + failures.length === 0)
    process.stderr.write('No election is needed: each partition has a leader.\n');
  if (outcomes.length > 0 && !options.acceptLoss)
    process.stderr.write('This is only the plan. Add --accept-loss to elect these leaders.\n');
  await report(options.output, outcomes, failures);
}

/** Returns a result for each partition without a leader. */
export async function electionResults(
  cluster: Cluster,
  topic: string,
  options: ElectionOptions,
): Promise<{ readonly outcomes: readonly Outcome[]; readonly failures: readonly Failed[] }> {
  const [described] = await describeTopics(cluster, [topic]);
  if (described?.topic === undefined)
    throw described?.error ?? new CommandError(`there is no topic ${topic}`);
  const chosen = described.topic.partitions.filter(
    ({ partition }) => (options.partition ?? partition) === partition,
  );
  if (chosen.length === 0) throw new CommandError(`topic ${topic} has no partition ${options.partition}`);
  const leaderless = chosen.filter(({ leader }) => leader < 0);
  const committed = leaderless.length === 0 ? [] : await committedOn(cluster, topic);
  const outcomes: Outcome[] = [];
  const failures: Failed[] = [];
  for (const partition of leaderless) {
    try {
      outcomes.push(await outcomeOf({ cluster, topic, options, committed }, partition));
    } catch (error) {
      if (!(error instanceof KafkaClientError || error instanceof CommandError)) throw error;
      failures.push({ name: topic, error });
    }
  }
  return { outcomes, failures };
}

/** Committed offsets show how far the lost log went. They must not prevent an election: their own topic may need it. */
async function committedOn(cluster: Cluster, topic: string): Promise<readonly GroupOffset[] | undefined> {
  const found: GroupOffset[] = [];
  try {
    for (const { groupId } of await listGroups(cluster))
      for (const { topic: name, partition, offset } of await committedOffsets(cluster, groupId))
        if (name === topic) found.push({ groupId, partition, offset });
  } catch (error) {
    if (error instanceof KafkaClientError) return undefined;
    throw error;
  }
  return found;
}

async function outcomeOf(context: Context, described: PartitionDescription): Promise<Outcome> {
  const { cluster, topic, options } = context;
  const { partition, replicas, elr = [] } = described;
  const name = `${topic}-${partition}`;
  const candidate = await candidateOf(cluster, topic, described);
  if (candidate === undefined)
    throw new CommandError(
      `${name}: no broker with a replica runs; start broker ${replicas.join(' or ')}, even with an empty disk`,
    );
  if (elr.length > 0 && options.partition === undefined)
    throw new CommandError(
      `${name}: broker ${elr.join(' or ')} has all records; start it, or give --partition ${partition} if its disk is lost`,
    );
  if (!options.acceptLoss) return plannedOutcome(name, partition, candidate);
  await electUnclean(cluster, topic, described, candidate);
  return electedOutcome(context, partition);
}

function plannedOutcome(name: string, partition: number, { broker, sizeBytes }: Candidate): Outcome {
  const loss =
    sizeBytes === 0
      ? 'an empty log. All records of the partition would be lost'
      : `a log of ${sizeBytes} bytes. All records after its end would be lost`;
  const text = `${name}: broker ${broker} would lead, with ${loss}.`;
  return { name, text, value: { partition, elected: false, leader: broker, sizeBytes } };
}

async function electedOutcome({ cluster, topic, committed }: Context, partition: number): Promise<Outcome> {
  const name = `${topic}-${partition}`;
  const query = { topic, partitions: [partition], timestamp: latestTimestamp };
  const endOffset = (await listOffsets(cluster, query)).get(partition) ?? 0;
  const [described] = await describeTopics(cluster, [topic]);
  const leader = described?.topic?.partitions[partition]?.leader;
  const ahead = committed?.filter((each) => each.partition === partition && each.offset > endOffset);
  const groups = ahead?.map(({ groupId, offset }) => ({ groupId, offset }));
  const lines = [
    `${name}: broker ${leader} leads. All former records from offset ${endOffset} on are lost.`,
    ...(groups?.map(
      ({ groupId, offset }) =>
        `  Group ${oneLine(groupId)} has committed offset ${offset}. Reset it with \`caudal group reset\`, or it may skip new records.`,
    ) ?? [
      '  The offsets of groups could not be read. A group that is beyond this offset may skip new records.',
    ]),
  ];
  const value = { partition, elected: true, leader, endOffset, groupsBeyondEnd: groups ?? null };
  return { name, text: lines.join('\n'), value };
}
