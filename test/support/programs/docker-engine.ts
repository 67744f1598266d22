/**
 * A Docker engine for tests. It uses the engine that is running. Without one, root starts an engine.
 * `stop` only stops an engine that was started here. If no engine can run, tests are skipped with a reason (see
 * `skipWithoutDocker`); REQUIRE_ALL_CLIENTS=1 turns the skip into a failure.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cacheRoot, lock } from '../cache.ts';
import { requirePackages, skipWithoutPackages } from './debian-package.ts';
import { MachineFault } from '../machine-fault.ts';
import { patienceMs } from '../patience.ts';
import { adopt, mustRun, type Output, run, type RunOptions, stopChild, tailOf } from '../process.ts';
import { skipBecause } from '../toolchain.ts';

const stopWaitMs = 30_000;
/** Set for the children of a process that has started an engine. */
const ofParent = 'TEST_DOCKER_ENGINE';

export interface DockerEngine {
  /** Stops the engine if `ensureDocker` started it. */
  stop(): Promise<void>;
}

/** Runs the docker command against the engine; throws with its output when it fails. */
export function docker(args: readonly string[], options: RunOptions = {}): Promise<Output> {
  return mustRun('docker', args, options);
}

export async function dockerAnswers(): Promise<boolean> {
  const output = await run('docker', ['info', '--format', '{{.ServerVersion}}']).catch(() => undefined);
  return output?.code === 0 && output.stdout.toString().trim() !== '';
}

/** The reason to skip tests that need a Docker engine, or false if one is running or can be started. */
export async function skipWithoutDocker(): Promise<string | false> {
  if (await dockerAnswers()) return false;
  if (!isRoot()) return skipBecause('no Docker engine answers, and only root can start one');
  return skipWithoutPackages('docker.io', 'iptables');
}

/** An engine that is started here belongs to this process and its children. Meanwhile, other processes wait for the lock. */
export async function ensureDocker(): Promise<DockerEngine> {
  const shared = { stop: async () => undefined };
  if (process.env[ofParent] !== undefined) {
    return shared;
  }
  await mkdir(cacheRoot(), { recursive: true });
  const unlock = await lock(join(cacheRoot(), 'docker-engine.lock'));
  if (await dockerAnswers()) {
    await unlock();
    return shared;
  }
  const engine = await startOwnEngine().catch(async (error: unknown) => {
    await unlock();
    throw error;
  });
  process.env[ofParent] = '1';
  return {
    stop: async () => {
      delete process.env[ofParent];
      await stopChild(engine, 'SIGTERM', stopWaitMs);
      await unlock();
    },
  };
}

async function startOwnEngine(): Promise<ChildProcess> {
  await requirePackages('docker.io', 'iptables');
  const folder = join(cacheRoot(), 'docker');
  await mkdir(folder, { recursive: true });
  const logFile = join(folder, 'dockerd.log');
  const engine = startEngine(logFile);
  await waitUntilItAnswers(engine, logFile);
  return engine;
}

function startEngine(logFile: string): ChildProcess {
  const log = openSync(logFile, 'w');
  const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  // Testcontainers names no address for the ports that it publishes.
  const engine = adopt(spawn('dockerd', ['--ip', '127.0.0.1'], { env, stdio: ['ignore', log, log] }));
  closeSync(log);
  return engine;
}

async function waitUntilItAnswers(engine: ChildProcess, logFile: string): Promise<void> {
  const until = performance.now() + patienceMs;
  while (!(await dockerAnswers())) {
    if (engine.exitCode !== null || performance.now() > until) {
      await stopChild(engine, 'SIGTERM');
      throw new MachineFault(
        'foreign program did not start',
        `dockerd does not answer:\n${await tailOf(logFile)}`,
      );
    }
    await sleep(200);
  }
}

function isRoot(): boolean {
  return process.getuid?.() === 0;
}
