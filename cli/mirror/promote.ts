/**
 * `caudal mirror promote`. The controller decides what blocks a promotion; this command shows its plan, waits, and reports the end.
 *
 * Invariant: without `--dry-run`, exit code 0 means that clients can write to all selected topics.
 */
import { sleep } from '../../common/port/timers.ts';
import { isMirrorFailure } from '../../common/protocol/mirror/mirror-problem.ts';
import {
  alterMirror,
  describeMirror,
  hasLeftMirror,
  type MirrorAlteration,
  type MirrorAlterationResult,
  type MirroredTopicView,
  MirrorRefusedError,
} from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { CommandError, oneLine, printMessage } from '../terminal/failure.ts';
import { startProgress } from '../terminal/progress.ts';
import { render } from '../terminal/render.ts';
import { givenUpText } from './description-text.ts';
import { remarksBlock } from './remarks.ts';
import { matchingItems } from './topic-choice.ts';
import { agreeToPlan } from '../terminal/consent.ts';
import { settledTopics, type TransitionOptions } from './transition.ts';
import { commandText, topicsText } from './words.ts';

export interface PromoteOptions extends TransitionOptions {
  /** The time to wait until nothing blocks, in milliseconds. */
  readonly wait?: number;
}

const pollMs = 500;

/** A blocked promotion is a result here, and no error. */
const askPromotion = (cluster: Cluster, alteration: MirrorAlteration): Promise<MirrorAlterationResult> =>
  alterMirror(cluster, alteration).catch((error: unknown) => {
    if (error instanceof MirrorRefusedError && error.result.blockers.length > 0) return error.result;
    throw error;
  });

const needsPerson = ({ blockers }: MirrorAlterationResult): boolean =>
  blockers.some(({ cause }) => isMirrorFailure(cause) || cause === 'paused');

const causesOf = ({ blockers }: MirrorAlterationResult): string =>
  [...new Set(blockers.map(({ cause }) => cause))].join(', ');

/** The selection of a promotion also has the topics that have left the mirror earlier. The text does not count them. */
interface PromotedMirror {
  readonly name: string;
  readonly earlierTopics: ReadonlySet<string>;
}

const newAmong = (topics: readonly string[], { earlierTopics }: PromotedMirror): string[] =>
  topics.filter((topic) => !earlierTopics.has(topic));

function promotedText(mirror: PromotedMirror, topics: readonly string[], isWide: boolean): string {
  const promoted = newAmong(topics, mirror);
  return promoted.length === 0 && topics.length > 0
    ? `No topic was left to promote. Clients can write to ${topicsText(topics, isWide)}.\n`
    : `Promoted ${topicsText(promoted, isWide)}. Clients can write here now.\n`;
}

const planText = (
  mirror: PromotedMirror,
  { topics, blockers, warnings }: MirrorAlterationResult,
  isWide: boolean,
): string =>
  [
    `The promotion of mirror ${mirror.name} has ${topicsText(newAmong(topics, mirror), isWide)}.\n`,
    'It copies to the end of the source cluster, and then lets clients write here. Later records of the source cluster are not copied.\n',
    remarksBlock('Warnings:', warnings, { isWide, adviseOn: mirror.name }),
    remarksBlock('It is blocked now:', blockers, { isWide, adviseOn: mirror.name }),
  ].join('');

async function printResult(
  mirror: PromotedMirror,
  result: MirrorAlterationResult,
  promoted: boolean,
  { output, dryRun }: PromoteOptions,
): Promise<void> {
  const textOf = (isWide: boolean): string => {
    if (promoted) return promotedText(mirror, result.topics, isWide);
    return `${planText(mirror, result, isWide)}${result.blockers.length === 0 ? 'Nothing blocks it.\n' : ''}`;
  };
  const text = await render(output, {
    value: { name: mirror.name, dryRun, promoted, ...result },
    names: () => (result.blockers.length === 0 ? result.topics : []),
    text: () => textOf(false),
    wide: () => textOf(true),
  });
  process.stdout.write(text);
}

/** Asks for the plan again until nothing blocks, until only a person can help, or until the deadline. */
async function untilUnblocked(
  cluster: Cluster,
  promotion: MirrorAlteration,
  deadlineMs: number,
): Promise<MirrorAlterationResult> {
  const { clock, timers } = cluster.ports;
  const progress = startProgress({ sharesTerminal: false });
  try {
    for (;;) {
      const plan = await askPromotion(cluster, { ...promotion, validateOnly: true });
      if (plan.blockers.length === 0 || needsPerson(plan) || clock.monotonic() >= deadlineMs) return plan;
      progress.update(() => `Waiting: ${oneLine(causesOf(plan))}`);
      await sleep(timers, pollMs);
    }
  } finally {
    progress.end();
  }
}

/** A topic that somebody has stopped takes writes too, but it may have lost records. So it is not reported as promoted. */
function promotedAmong(topics: readonly MirroredTopicView[]): string[] {
  const namesIn = (phase: string): string[] =>
    topics.filter((topic) => topic.phase === phase).map(({ name }) => name);
  const stopped = namesIn('stopped');
  if (stopped.length > 0) printMessage(`a failover has already ended the copy of ${topicsText(stopped)}`);
  return namesIn('promoted');
}

/** Returns a result without blockers if the topics are promoted. Before the deadline, a promotion that was given up is tried again. */
async function promoteBefore(
  cluster: Cluster,
  promotion: MirrorAlteration,
  deadlineMs: number,
  options: PromoteOptions,
): Promise<MirrorAlterationResult> {
  const { clock, timers } = cluster.ports;
  for (;;) {
    const plan = await untilUnblocked(cluster, promotion, deadlineMs);
    if (plan.blockers.length > 0) return plan;
    const begun = await askPromotion(cluster, promotion);
    if (begun.blockers.length > 0) {
      if (clock.monotonic() >= deadlineMs) return begun;
    } else {
      const { topics } = await settledTopics(cluster, promotion.name, begun.topics, options);
      const left = topics.filter((topic) => !hasLeftMirror(topic));
      if (left.length === 0) return { ...begun, topics: promotedAmong(topics) };
      const reasons = givenUpText(left, false);
      if (clock.monotonic() >= deadlineMs)
        throw new CommandError(
          `${reasons}the topics are still mirrored, and nothing is lost; see ${commandText('describe', promotion.name)}`,
        );
      for (const line of reasons.split('\n')) if (line !== '') printMessage(line);
    }
    await sleep(timers, pollMs);
  }
}

export async function promoteCommand(cluster: Cluster, name: string, options: PromoteOptions): Promise<void> {
  const { wait, dryRun, output } = options;
  const deadlineFromNow = (): number => cluster.ports.clock.monotonic() + (wait ?? 0);
  await cluster.any();
  const action = 'promote';
  const topics = await matchingItems(cluster, { name, action }, options);
  const promotion = { name, action, topics } as const;
  let result = await untilUnblocked(cluster, promotion, dryRun ? deadlineFromNow() : 0);
  const earlier = (await describeMirror(cluster, name)).topics.filter(hasLeftMirror);
  const mirror = { name, earlierTopics: new Set(earlier.map((one) => one.name)) };
  const mayGoOn = result.blockers.length === 0 || (wait !== undefined && !needsPerson(result));
  if (!dryRun && mayGoOn) {
    await agreeToPlan(planText(mirror, result, output === 'wide'), 'Promote these topics?', options);
    result = await promoteBefore(cluster, promotion, deadlineFromNow(), options);
  }
  const isBlocked = result.blockers.length > 0;
  await printResult(mirror, result, !dryRun && !isBlocked, options);
  if (!isBlocked) return;
  const hint = wait === undefined && !needsPerson(result) ? '; --wait 10m waits until nothing blocks' : '';
  throw new CommandError(
    `the promotion is blocked (${oneLine(causesOf(result))}), and nothing was changed${hint}`,
  );
}
