/**
 * `caudal topic elect-leader`: gives a leader to partitions whose complete replicas are lost, and names the loss. Without `--accept-loss`,
 * it only shows the plan. This file has the text; `client/admin/unclean-election.ts` decides.
 */
import { gapLimitsWarning, reusedOffsetsWarning } from '../../common/admin-api/repair-advice.ts';
import type { Candidate } from '../../client/admin/election/candidates.ts';
import type { ElectionLoss, ShareGroupPosition } from '../../client/admin/election/loss.ts';
import {
  type ElectionOptions,
  type ElectionPlan,
  ElectionRefusal,
  electWithLoss,
} from '../../client/admin/unclean-election.ts';
import type { Cluster } from '../../client/cluster.ts';
import { describeKeptRecordsApi } from '../../common/protocol/generated/describe-kept-records.ts';
import { keptAdvice, keptPeriod } from '../kept/period.ts';
import { CommandError, oneLine } from '../terminal/failure.ts';
import { type Failed, type Outcome, report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import { type ElectionSentences, electionSummary } from './election-summary.ts';

export interface ElectLeaderOptions
  extends Pick<ElectionOptions, 'partition' | 'acceptLoss' | 'leaderEpoch'> {
  readonly fromOffset?: number;
  readonly output: OutputForm;
}

interface ElectionOutcome extends Outcome, ElectionSentences {}

/** With more partitions, the form `text` is a summary. */
const detailedPartitionsMax = 10;

type Tense = 'planned' | 'elected';

export async function electLeaderCommand(
  cluster: Cluster,
  topic: string,
  options: ElectLeaderOptions,
): Promise<void> {
  if (options.fromOffset !== undefined && options.partition === undefined)
    throw new CommandError('--from-offset needs --partition, because each partition has its own offsets');
  if (options.leaderEpoch !== undefined && options.partition === undefined)
    throw new CommandError('--leader-epoch needs --partition, because each partition has its own epochs');
  const isBrief = await needsSummary(cluster, topic, options);
  const { outcomes, failures } = await electionResults(cluster, topic, {
    ...options,
    lossFrom: options.fromOffset,
    // The loss is known also if the command is interrupted. The standard output has only the results.
    beforeElection: (plan) => {
      const lines = isBrief ? [planHeadline(topic, plan)] : planLines(topic, plan);
      process.stderr.write(`${lines.join('\n')}\n`);
    },
  });
  if (outcomes.length + failures.length === 0)
    process.stderr.write('No election is needed: each partition has a leader.\n');
  if (outcomes.length > 0 && !options.acceptLoss)
    process.stderr.write('This is only the plan. Add --accept-loss to elect these leaders.\n');
  const period = outcomes.length > 0 ? await keptPeriod(cluster) : undefined;
  if (period !== undefined)
    process.stderr.write(
      `The bucket, and each replica that returns with its disk, keeps the lost records that it has for ${period}. ${keptAdvice}\n`,
    );
  // The release that keeps records is also the first whose coordinators move groups back.
  if (outcomes.length > 0 && !(await cluster.any()).serves(describeKeptRecordsApi))
    process.stderr.write(
      'These brokers do not move consumer groups back. After the election, reset each group to the offset at which it should continue, or it may skip new records.\n',
    );
  if (!isBrief || outcomes.length === 0) return report(options.output, outcomes, failures);
  const lines = electionSummary(outcomes);
  if (!options.acceptLoss)
    lines.push(
      'Add -o wide to see the replicas, and the commands that accept no larger loss than this plan.',
    );
  return report(options.output, [{ name: topic, text: lines.join('\n'), value: {} }], failures);
}

async function needsSummary(cluster: Cluster, topic: string, options: ElectLeaderOptions): Promise<boolean> {
  if (options.output !== 'text' || options.partition !== undefined) return false;
  const [described] = await describeTopics(cluster, [topic]);
  const leaderless = described?.topic?.partitions.filter(({ leader }) => leader < 0) ?? [];
  return leaderless.length > detailedPartitionsMax;
}

/** Returns a result for each partition without a leader. */
export async function electionResults(
  cluster: Cluster,
  topic: string,
  options: ElectionOptions,
): Promise<{ readonly outcomes: readonly ElectionOutcome[]; readonly failures: readonly Failed[] }> {
  const results = await electWithLoss(cluster, topic, options).catch((error: unknown) => {
    throw error instanceof ElectionRefusal ? new CommandError(error.message) : error;
  });
  const outcomes: ElectionOutcome[] = [];
  const failures: Failed[] = [];
  for (const result of results) {
    if (result.kind === 'failed') failures.push({ name: topic, error: result.error });
    else if (result.kind === 'planned') outcomes.push(plannedOutcome(topic, result.plan));
    else outcomes.push(electedOutcome(topic, result.plan, result.loss));
  }
  return { outcomes, failures };
}

const plannedResult = (leader: Candidate): string =>
  `broker ${leader.broker} would lead, with ${plannedLossText(leader)}.`;

const planHeadline = (topic: string, { partition, leader }: ElectionPlan): string =>
  `${topic}-${partition}: ${plannedResult(leader)}`;

const planLines = (topic: string, plan: ElectionPlan): string[] => [
  planHeadline(topic, plan),
  ...planNotes(plan),
  gapLine(plan.leader, 'with size'),
];

const stoppedLine = (id: number): string =>
  `  Broker ${id} does not run. It may have more records, and would lose them.`;

function planNotes({ leader, candidates, stopped, loss }: ElectionPlan): string[] {
  return [
    ...tailLines(leader),
    ...missedLossLines(leader, loss),
    ...candidates.map(candidateLine),
    ...bucketLines(leader),
    ...stopped.map(stoppedLine),
    ...(loss === undefined ? [] : groupLines(loss, 'planned')),
  ];
}

function plannedOutcome(topic: string, plan: ElectionPlan): ElectionOutcome {
  const { partition, leader, loss } = plan;
  const lines = planLines(topic, plan);
  if (loss !== undefined)
    lines.push(
      `  To accept this loss, and no larger one: caudal topic elect-leader ${topic} --partition ${partition} --leader-epoch ${plan.leaderEpoch} --accept-loss --from-offset ${leader.mayHaveMissedLoss ? 0 : loss.fromOffset}`,
    );
  const value = {
    ...valueOf(plan, loss),
    elected: false,
    leaderEpoch: plan.leaderEpoch,
    sizeBytes: leader.sizeBytes,
  };
  const notes = [...planNotes({ ...plan, candidates: [] }), gapLine(leader)];
  const facts = { partition, result: plannedResult(leader), notes };
  return { name: `${topic}-${partition}`, text: lines.join('\n'), value, ...facts };
}

/** A summary has one line for all partitions, whose sizes differ. */
const gapLine = ({ gapOffsets }: Candidate, form?: 'with size'): string =>
  gapOffsets === undefined
    ? `  ${reusedOffsetsWarning}`
    : `  The log would skip ${form ? `about ${gapOffsets} ` : ''}offsets, so that no new record gets a lost one. The topic's caudal.offset.gap changes that. ${gapLimitsWarning}`;

const tailLines = ({ broker, unprovenOffset }: Candidate): string[] =>
  unprovenOffset === undefined
    ? []
    : [
        `  Broker ${broker} keeps its own records from offset ${unprovenOffset} on. But a later leader may have committed others at these offsets, so the loss begins there.`,
      ];

const missedLossLines = (
  { broker, mayHaveMissedLoss }: Candidate,
  loss: ElectionLoss | undefined,
): string[] =>
  mayHaveMissedLoss && loss !== undefined && loss.fromOffset > 0
    ? [
        `  Broker ${broker} may have missed an earlier loss of this partition. Then all records since that loss go, also below offset ${loss.fromOffset}, and older ones return at their offsets.`,
      ]
    : [];

const bucketLines = ({ continuation }: Candidate): string[] =>
  continuation.kind === 'bucket-unavailable'
    ? [
        '  The bucket does not respond, so the loss may be smaller. The leader serves nothing until it has listed the bucket, and then continues after the newest object.',
        '  If the bucket will not return, caudal.remote.election.wait.ms ends that wait, and gives up its newer records. A replica with an open transaction also needs caudal.remote.election.open.transactions.enable.',
      ]
    : [];

function plannedLossText({ endOffset, sizeBytes, continuation }: Candidate): string {
  if (continuation.kind === 'after-objects')
    return `the offsets ${continuation.startOffset} to ${continuation.endOffset - 1} from the bucket. All records from offset ${continuation.endOffset} on would be lost`;
  if (endOffset === undefined)
    return `a log of ${sizeBytes} bytes on its disk. All records after its end would be lost`;
  if (endOffset === 0) return 'an empty log. All records of the partition would be lost';
  return `a log that ends at offset ${endOffset}. All records from that offset on would be lost`;
}

function candidateLine({ broker, leaderEpoch, endOffset, sizeBytes }: Candidate): string {
  if (endOffset === undefined)
    return `  Broker ${broker} has ${sizeBytes} bytes on its disk. Its release does not tell leader epoch and end offset.`;
  if (endOffset === 0) return `  Broker ${broker} has an empty log.`;
  return `  Broker ${broker} has leader epoch ${leaderEpoch} and end offset ${endOffset}.`;
}

function electedOutcome(topic: string, plan: ElectionPlan, loss: ElectionLoss): ElectionOutcome {
  const name = `${topic}-${plan.partition}`;
  const result = `broker ${plan.leader.broker} leads. All former records from offset ${loss.fromOffset} on are lost.`;
  const notes = [
    ...tailLines(plan.leader),
    ...missedLossLines(plan.leader, loss),
    ...bucketLines(plan.leader),
    ...groupLines(loss, 'elected'),
  ];
  const text = [`${name}: ${result}`, ...notes].join('\n');
  const facts = { partition: plan.partition, result, notes: [...notes, ...plan.stopped.map(stoppedLine)] };
  return { name, text, value: { ...valueOf(plan, loss), elected: true }, ...facts };
}

function groupLines(loss: ElectionLoss, tense: Tense): string[] {
  const { fromOffset, returnOffset, consumerGroups, shareGroups } = loss;
  const lines = (consumerGroups ?? []).map(
    ({ groupId, offset }) =>
      `  Group ${oneLine(groupId)} has committed offset ${offset}. It ${tense === 'planned' ? 'would continue' : 'continues'} at offset ${returnOffset}.`,
  );
  if (consumerGroups === undefined)
    lines.push(
      '  The offsets of groups could not be read. A group that is beyond this offset continues at it.',
    );
  if (shareGroups === undefined)
    lines.push(
      '  The offsets of share groups could not be read. A share group that is beyond this offset continues at it.',
    );
  lines.push(...(shareGroups ?? []).map((group) => shareGroupLine(group, tense)));
  if (lines.length > 0 && returnOffset < fromOffset)
    lines.push(
      `  A transaction is open from offset ${returnOffset} on, so groups go back to it. Share groups do that only with read_committed.`,
    );
  else if (lines.length > 0 && fromOffset > 0)
    lines.push(
      `  If a transaction is open at offset ${fromOffset}, groups go back further, to its first record.`,
    );
  return lines;
}

function shareGroupLine({ groupId, offset, continuesAt }: ShareGroupPosition, tense: Tense): string {
  const name = oneLine(groupId);
  return tense === 'planned'
    ? `  Share group ${name} is at offset ${offset}. It would continue at offset ${continuesAt}.`
    : `  Share group ${name} was at offset ${offset}. It continues at offset ${continuesAt}.`;
}

function valueOf(
  { partition, leader, candidates, stopped }: ElectionPlan,
  loss: ElectionLoss | undefined,
): Outcome['value'] {
  return {
    partition,
    leader: leader.broker,
    endOffset: loss?.fromOffset ?? null,
    gapOffsets: leader.gapOffsets ?? 0,
    mayLoseEarlierRecords: leader.mayHaveMissedLoss,
    candidates: candidates.map(({ broker, leaderEpoch, endOffset, sizeBytes, continuation }) => ({
      broker,
      leaderEpoch: leaderEpoch ?? null,
      endOffset: endOffset ?? null,
      sizeBytes,
      continuation,
    })),
    stoppedBrokers: stopped,
    returnOffset: loss?.returnOffset ?? null,
    groupsBeyondEnd: loss?.consumerGroups?.filter(({ offset }) => offset > loss.fromOffset) ?? null,
    shareGroups: loss?.shareGroups ?? null,
  };
}
