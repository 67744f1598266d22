/**
 * `make bench`: measures Apache Kafka 4.4 and Caudal on loopback, row by row, and then writes the figures into the pages.
 *
 * Each result is stored at once, so an interrupted run keeps its results. When an experiment fails, the others still run.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { compareBuilds, runAlone } from './builds/compare.ts';
import { experiments, selected } from './experiments.ts';
import { figure, hasLead, leadOf } from './figures.ts';
import {
  keep,
  readKept,
  reportOf,
  scratchFolder,
  storageOf,
  type StoredResults,
  withResult,
} from './kept-results.ts';
import { machineFacts, productCommit } from './machine-facts.ts';
import { type Options, parseOptions } from './options.ts';
import { writePages } from './pages/pages.ts';
import { type ExperimentResult, runPairs } from './pair-runner.ts';
import { isReached } from './report.ts';
import { machineCounters } from './process-facts.ts';
import { Side } from './side.ts';
import { warmUp } from './warm-up.ts';

/** Load average above which other processes disturb the measurement. */
const busyLoad = 1;

const progress = (text: string): void => {
  console.error(`${new Date().toISOString().slice(11, 19)} ${text}`);
};

/** Runs the experiments of the selected rows. Returns their results, and the names of the experiments that failed. */
export async function runExperiments(
  options: Options,
  say: (text: string) => void,
  onResult: (result: ExperimentResult) => Promise<void> = async () => undefined,
): Promise<{ measured: ExperimentResult[]; failed: string[] }> {
  const commit = await productCommit();
  const warm = (broker: Parameters<typeof warmUp>[0]): Promise<void> => warmUp(broker, options.warmSeconds);
  const theirs = new Side({ kind: options.sides.theirs, ours: false, warm });
  const ours = new Side({ kind: options.sides.ours, ours: true, warm });
  const size = { seconds: options.seconds, bytesMax: options.bytesMax, share: options.share };
  const measured: ExperimentResult[] = [];
  const failed: string[] = [];
  const stopShared = (): Promise<unknown> => Promise.all([theirs.stopShared(), ours.stopShared()]);
  const stopClusters = (): Promise<unknown> => Promise.all([theirs.stopCluster(), ours.stopCluster()]);
  try {
    for (const experiment of selected(experiments, options)) {
      if (!experiment.usesSharedBrokers) {
        await stopShared();
      }
      if (experiment.usesSharedClusters !== true) {
        await stopClusters();
      }
      try {
        const { pairs } = options;
        const warmsFully = options.warmSeconds > 0;
        const result = await runPairs(experiment, {
          theirs,
          ours,
          pairs,
          size,
          warmsFully,
          commit,
          progress: say,
        });
        measured.push(result);
        await onResult(result);
        say(summary(result));
      } catch (error) {
        failed.push(experiment.name);
        say(`${experiment.name} failed: ${error instanceof Error ? error.message : String(error)}`);
        // It can have left a broker of a cluster stopped.
        await stopClusters();
      }
    }
  } finally {
    await stopShared();
    await stopClusters();
  }
  return { measured, failed };
}

function summary(result: ExperimentResult): string {
  const parts = result.results.map((one) => {
    const sides = [one.theirs, one.ours].map((side) => (side === undefined ? '-' : figure(side.median)));
    const reached = isReached(one);
    const verdict = reached === undefined ? '' : reached ? ', reached' : ', target missed';
    const lead = hasLead(one) ? ` (${leadOf(one)}${verdict})` : verdict;
    return `${one.measure.row} ${one.measure.metric}: ${sides.join(' / ')} ${one.measure.unit}${lead}`;
  });
  return `  ${parts.join('; ')}`;
}

/** Puts data folders beside the checkout, because /tmp may be in memory. They are deleted when this process exits. */
function workOnOwnDisk(): void {
  mkdirSync(scratchFolder, { recursive: true });
  const folder = mkdtempSync(join(scratchFolder, 'run-'));
  process.env['TMPDIR'] = folder;
  process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => process.exit(130));
  }
}

async function measureAndStore(options: Options): Promise<void> {
  const machine = await machineFacts();
  const stored = await readKept();
  const storage = storageOf(options, stored, machine);
  const report = join(scratchFolder, 'report.md');
  progress(`results go to ${report}, ${storage === 'scratch' ? 'but not' : 'and'} to bench/results.json`);
  let kept: StoredResults = storage === 'join' ? stored : { machine, results: [] };
  const { failed } = await runExperiments(options, progress, async (result) => {
    kept = withResult(kept, result);
    if (storage !== 'scratch') await keep(kept);
    await writeFile(report, reportOf(options.sides, kept));
  });
  if (failed.length > 0) {
    progress(`experiments without a result: ${failed.join('; ')}`);
    process.exitCode = 1;
  } else if (storage !== 'scratch') {
    await writePages(kept);
  }
}

/** Ends the process if an option is wrong. */
function checkedOptions(): Options {
  try {
    const options = parseOptions(process.argv.slice(2), process.env);
    selected(experiments, options);
    return options;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return process.exit(2);
  }
}

if (import.meta.main) {
  const options = checkedOptions();
  workOnOwnDisk();
  const { load } = await machineCounters();
  if (load > busyLoad) {
    progress(`the machine is busy (load ${load}): other processes distort the figures`);
  }
  if (options.alone !== undefined) await runAlone(options.alone, options, console.log);
  else if (options.builds === undefined) await measureAndStore(options);
  else if ((await compareBuilds(options.builds, options, console.log)).length > 0) process.exitCode = 1;
}
