/**
 * `caudal mirror start` and `recover`. Both may remove records, so they show a plan, and export those records before they are removed.
 * Either can be run again after an interruption.
 */
import { affectedGroupsOf } from '../../../client/admin/cuts/affected-groups.ts';
import {
  applyCuts,
  type CutOrder,
  fenceTopics,
  type MirrorCutPlan,
  planCuts,
} from '../../../client/admin/cuts/mirror-cuts.ts';
import {
  countRemoval,
  type RecordRemoval,
  type RemovalReader,
} from '../../../client/admin/cuts/removed-records.ts';
import { alterMirror, MirrorRefusedError } from '../../../client/admin/mirrors.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { keptPeriod } from '../../kept/period.ts';
import { CommandError, oneLine, printMessage, UsageError } from '../../terminal/failure.ts';
import { render } from '../../terminal/render.ts';
import { agreeToPlan } from '../../terminal/consent.ts';
import type { TransitionOptions } from '../transition.ts';
import { commandText, counted } from '../words.ts';
import { type CutOutcome, planText, recordCountOf, resultText } from './cut-text.ts';
import { exportRemovals, prepareExport } from './removal-export.ts';

export interface CutOptions extends TransitionOptions {
  readonly export?: string;
  readonly discard: boolean;
  readonly replaceUnrelated?: boolean;
}

/** The leaders compare two logs for each partition, which takes longer than one request. */
const searchMsMin = 60_000;

async function countRemovals(reader: RemovalReader, { cuts }: MirrorCutPlan): Promise<RecordRemoval[]> {
  const removals: RecordRemoval[] = [];
  for (const cut of cuts) removals.push(await countRemoval(reader, cut));
  return removals;
}

/** Returns what the user must add, if records would be lost without their consent. */
function missingConsent(removals: readonly RecordRemoval[], options: CutOptions): string | undefined {
  const count = recordCountOf(removals);
  if (count === 0 || options.export !== undefined || options.discard) return undefined;
  return `${counted(count, 'record')} would be removed; keep them with --export FOLDER, or give --discard`;
}

/** `fenceTopics` and the export can take long, and their failure leaves topics that refuse writes. The user must learn that. */
async function carryOut(
  reader: RemovalReader,
  order: CutOrder,
  planned: CutOutcome,
  options: CutOptions,
): Promise<CutOutcome> {
  const { cluster } = reader;
  const isFailback = order.purpose === 'failback';
  try {
    // The user has agreed to the ACLs of the first plan, and never sees those of the second.
    const { notes, listsRevokedAcls } = planned.plan;
    const plan = isFailback
      ? { ...(await fenceTopics(cluster, order)), notes, listsRevokedAcls }
      : planned.plan;
    const removals = isFailback ? await countRemovals(reader, plan) : planned.removals;
    const missing = missingConsent(removals, options);
    if (missing !== undefined) throw new CommandError(`producers have written meanwhile, so ${missing}`);
    const files = options.export === undefined ? [] : await exportRemovals(reader, removals, options.export);
    await applyCuts(cluster, order, plan);
    return { ...planned, plan, removals, files };
  } catch (error) {
    const isExpected = error instanceof KafkaClientError || error instanceof CommandError;
    if (!isFailback || !isExpected) throw error;
    const giveUp = commandText('stop', order.name, '--topic TOPIC');
    const state = `The topics may refuse writes by now: run the command again, or give up with ${giveUp}`;
    throw new CommandError(`${oneLine(error.message).replace(/\.$/, '')}. ${state}`);
  }
}

async function cut(cluster: Cluster, order: CutOrder, options: CutOptions): Promise<CutOutcome> {
  const { name, purpose, topics } = order;
  const reader = { cluster, crc32c: nodeCrc32c, compression: nodeCompression };
  const plan = await planCuts(cluster, order);
  const printsPlan = plan.topics.length > 0 && (options.output === 'text' || options.output === 'wide');
  if (!printsPlan)
    for (const { topic, message } of plan.warnings) printMessage(`${topic} stays as it is: ${message}`);
  const added = purpose === 'failback' ? (topics ?? []) : [];
  const removals = await countRemovals(reader, plan);
  const keptFor = recordCountOf(removals) > 0 ? await keptPeriod(cluster) : undefined;
  const planned = {
    name,
    purpose,
    added,
    plan,
    removals,
    files: [],
    keptFor,
    groups: await affectedGroupsOf(cluster, plan),
  };
  if (plan.topics.length === 0) {
    if (added.length > 0)
      await alterMirror(cluster, { name, action: 'start', topics, validateOnly: options.dryRun });
    return planned;
  }
  if (options.dryRun) return planned;
  const text = planText(planned, options.output === 'wide');
  const missing = missingConsent(planned.removals, options);
  if (missing !== undefined)
    throw new UsageError(`nothing was changed: ${missing}; --dry-run shows the plan`);
  await agreeToPlan(text, purpose === 'failback' ? 'Fail back?' : 'Recover?', options);
  if (options.export !== undefined) await prepareExport(options.export);
  return carryOut(reader, order, planned, options);
}

export async function cutCommand(
  cluster: Cluster,
  { name, purpose }: Pick<CutOrder, 'name' | 'purpose'>,
  options: CutOptions,
): Promise<void> {
  const { topic, dryRun, output, timeout, replaceUnrelated: replacesUnrelated } = options;
  await cluster.any();
  const order = {
    name,
    purpose,
    topics: topic,
    replacesUnrelated,
    timeoutMs: Math.max(timeout, searchMsMin),
  };
  const outcome = await cut(cluster, order, options).catch((error: unknown) => {
    // The general hints for these codes name flags of other commands.
    throw error instanceof MirrorRefusedError
      ? new CommandError(oneLine(error.detail ?? error.message))
      : error;
  });
  const { plan, added, removals, files } = outcome;
  const textOf = (isWide: boolean): string =>
    dryRun && plan.topics.length > 0 ? planText(outcome, isWide) : resultText(outcome, { dryRun, isWide });
  const text = await render(output, {
    value: {
      name,
      dryRun,
      added,
      topics: plan.topics,
      recordCount: recordCountOf(removals),
      partitions: removals.map(({ aborted: _aborted, tornTransactions: _torn, ...partition }) => partition),
      affectedGroups: outcome.groups,
      files,
      notes: plan.notes,
    },
    names: () => [...new Set([...plan.topics, ...added])],
    text: () => textOf(false),
    wide: () => textOf(true),
  });
  process.stdout.write(text);
}
