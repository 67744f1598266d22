/**
 * `caudal compare`: connects to two clusters, prints the report, and sets the exit code.
 *
 * Invariants:
 * - A side gets only the settings of its own profile or file. The current profile and the variables with bootstrap servers are not used.
 * - Exit code 1 always means a difference. So a mistake in a profile or a file is wrong usage here, with exit code 2.
 */
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import type { Cluster } from '../../client/cluster.ts';
import { compareClusters, SameClusterError } from '../../client/compare/compare.ts';
import {
  type Area,
  areas,
  type ComparisonReport,
  type ComparisonResult,
} from '../../client/compare/report.ts';
import type { BothSides, ComparisonProgress, SideName } from '../../client/compare/sides.ts';
import { openCluster, type OutputOptions } from '../commands/client-options.ts';
import { clusterAccess, type ClusterChoice, endpointsIn } from '../commands/cluster-choice.ts';
import { readProfiles } from '../profile/profiles.ts';
import { explain, UsageError } from '../terminal/failure.ts';
import { countText, startProgress } from '../terminal/progress.ts';
import { render } from '../terminal/render.ts';
import { reportText } from './report-text.ts';

export interface CompareArguments extends OutputOptions {
  readonly all?: boolean;
  readonly oldConfig?: string;
  readonly newConfig?: string;
  readonly topic?: readonly string[];
  readonly excludeTopic?: readonly string[];
  readonly group?: readonly string[];
  readonly excludeGroup?: readonly string[];
  readonly skip?: readonly Area[];
  readonly ignoreSetting?: readonly string[];
  readonly ignoreTimestamps?: boolean;
  readonly acceptCleanup?: boolean;
  readonly timeout: number;
}

const exitCodes: Readonly<Record<ComparisonResult, number>> = {
  equal: 0,
  different: 1,
  lagging: 3,
  incomplete: 4,
};

/** An address must have its port. So a misspelled profile is never taken for a host. */
async function choiceOf(side: SideName, text: string, file: string | undefined): Promise<ClusterChoice> {
  if (text.includes(':')) {
    const bootstrapServer = endpointsIn('the address', text)!;
    return file === undefined ? { bootstrapServer } : { bootstrapServer, commandConfig: file };
  }
  if (!(await readProfiles()).byName.has(text))
    throw new UsageError(`"${text}" is neither HOST:PORT nor a profile; see \`caudal profile list\``);
  if (file !== undefined)
    throw new UsageError(
      `the profile ${text} has its own settings; use --${side.toLowerCase()}-config with HOST:PORT`,
    );
  return { profile: text };
}

async function openSide(side: SideName, text: string, options: CompareArguments): Promise<Cluster> {
  try {
    const file = side === 'OLD' ? options.oldConfig : options.newConfig;
    const { bootstrap, settings } = await clusterAccess(await choiceOf(side, text, file));
    if (bootstrap === undefined) throw new UsageError(`the profile ${text} has no bootstrap.servers`);
    return await openCluster(bootstrap, settings, options.timeout);
  } catch (error) {
    const message = explain(error);
    throw message === undefined ? error : new UsageError(`${side}: ${message}`);
  }
}

function progressText({ area, share, compared }: ComparisonProgress): string {
  if (share === undefined) return `Comparing ${area}`;
  return `Comparing ${area}: ${Math.floor(share * 100)}%, ${countText(compared)} compared`;
}

async function compareWithProgress(
  clusters: BothSides<Cluster>,
  options: CompareArguments,
): Promise<ComparisonReport> {
  const line = startProgress({ sharesTerminal: false });
  let latest: ComparisonProgress | undefined;
  // A timer draws the line, so that it also appears while the comparison waits for a broker.
  const timer = setInterval(
    () => line.update(() => (latest === undefined ? 'Connecting' : progressText(latest))),
    100,
  );
  try {
    return await compareClusters(clusters, {
      crc32c: nodeCrc32c,
      compression: nodeCompression,
      all: options.all === true,
      topics: { include: options.topic ?? [], exclude: options.excludeTopic ?? [] },
      groups: { include: options.group ?? [], exclude: options.excludeGroup ?? [] },
      skip: options.skip ?? [],
      ignoredSettings: options.ignoreSetting ?? [],
      ignoresTimestamps: options.ignoreTimestamps === true,
      acceptsCleanup: options.acceptCleanup === true,
      onProgress: (progress) => (latest = progress),
    });
  } catch (error) {
    if (!(error instanceof SameClusterError)) throw error;
    throw new UsageError(`${error.message}; check both addresses, and advertised.listeners of the copy`);
  } finally {
    clearInterval(timer);
    line.end();
  }
}

export async function runCompare(sides: BothSides<string>, options: CompareArguments): Promise<void> {
  if (areas.every((area) => options.skip?.includes(area)))
    throw new UsageError('--skip leaves nothing to compare');
  // A client connects at its first request, so nothing must be closed if the second side has a mistake.
  const clusters = {
    OLD: await openSide('OLD', sides.OLD, options),
    NEW: await openSide('NEW', sides.NEW, options),
  };
  try {
    const report = await compareWithProgress(clusters, options);
    // The code is set first, because a closed pipe ends the process during the write.
    process.exitCode = exitCodes[report.result];
    const subjects = report.findings.filter(({ kind }) => kind !== 'note').map(({ subject }) => subject);
    const views = { value: report, text: () => reportText(report), names: () => [...new Set(subjects)] };
    process.stdout.write(await render(options.output, views));
  } finally {
    clusters.OLD.close();
    clusters.NEW.close();
  }
}
