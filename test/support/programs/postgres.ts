/**
 * A private PostgreSQL server. Its data is in a temporary folder, and it listens on a socket there and on a free port of 127.0.0.1.
 * The programs are those of Debian's package `postgresql`, or those in PATH. They refuse to run as root, so root runs them as
 * `nobody`.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, globSync, openSync } from 'node:fs';
import { chown } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MachineFault } from '../machine-fault.ts';
import { patienceMs } from '../patience.ts';
import { adopt, mustRun, removeFolder, run, stopChild, tailOf, temporaryFolder } from '../process.ts';
import { reservePort } from '../reserved-port.ts';

const nobody = 65_534;
const user = 'caudal';

export interface Postgres {
  /** Connection string for DATABASE_URL. */
  readonly url: string;
  /** Port on 127.0.0.1, for clients that do not support sockets. */
  readonly port: number;
  readonly user: string;
  /** Runs SQL statements. Returns one line per row, with a vertical bar between columns. */
  sql(statements: string): Promise<string>;
  /** Stops it and removes its folder. */
  remove(): Promise<void>;
}

/** The folder of `initdb` and `postgres`, of the newest version. */
async function programFolder(): Promise<string | undefined> {
  const [newest] = globSync('/usr/lib/postgresql/*/bin/initdb').toSorted().toReversed();
  if (newest !== undefined) return dirname(newest);
  const found = await run('sh', ['-c', 'command -v initdb && command -v postgres']);
  return found.code === 0 ? dirname(found.stdout.toString().split('\n')[0]!) : undefined;
}

/** The reason to skip tests that need PostgreSQL, or false. REQUIRE_ALL_CLIENTS=1 turns the skip into a failure. */
export async function skipWithoutPostgres(): Promise<string | false> {
  if ((await programFolder()) !== undefined) return false;
  const reason = 'this machine lacks PostgreSQL';
  if (process.env['REQUIRE_ALL_CLIENTS'] === '1') throw new Error(reason);
  return reason;
}

/** Creates a server with the given PostgreSQL settings; resolves when it accepts connections. */
export async function startPostgres(settings: Readonly<Record<string, string>> = {}): Promise<Postgres> {
  const programs = await programFolder();
  if (programs === undefined) throw new Error('PostgreSQL is not installed');
  const folder = await temporaryFolder('postgres');
  const data = join(folder, 'data');
  const owner = process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : {};
  if (owner.uid !== undefined) await chown(folder, owner.uid, owner.gid);
  const log = join(folder, 'log');
  const descriptor = openSync(log, 'w');
  try {
    const initdb = [
      join(programs, 'initdb'),
      '-D',
      data,
      '-U',
      user,
      '-A',
      'trust',
      '-E',
      'UTF8',
      '--no-sync',
    ];
    await runAs(owner, initdb);
    const port = await reservePort();
    const own = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
    const args = ['-D', data, '-k', folder, '-h', '127.0.0.1', '-p', String(port), ...own];
    const server = adopt(
      spawn(join(programs, 'postgres'), args, { ...owner, stdio: ['ignore', descriptor, descriptor] }),
    );
    const remove = async (): Promise<void> => {
      // SIGINT is PostgreSQL's fast shutdown: it aborts transactions and stops gracefully.
      await stopChild(server, 'SIGINT');
      await removeFolder(folder);
    };
    const address = ['-h', folder, '-p', String(port)];
    await untilReady(server, [join(programs, 'pg_isready'), '-q', ...address], { log, remove });
    const url = `postgresql://${user}@/postgres?host=${encodeURIComponent(folder)}&port=${port}`;
    const psql = ['-X', '-q', '-A', '-t', '-v', 'ON_ERROR_STOP=1', ...address, '-U', user, '-d', 'postgres'];
    const sql = async (statements: string): Promise<string> =>
      (await mustRun(join(programs, 'psql'), psql, { input: statements })).stdout.toString().trimEnd();
    return { url, port, user, sql, remove };
  } finally {
    closeSync(descriptor);
  }
}

async function runAs(owner: { uid?: number; gid?: number }, [command, ...args]: string[]): Promise<void> {
  const { uid, gid } = owner;
  if (uid === undefined) await mustRun(command!, args);
  else await mustRun('setpriv', [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', command!, ...args]);
}

async function untilReady(
  server: ChildProcess,
  [probe, ...args]: string[],
  { log, remove }: { log: string; remove: () => Promise<void> },
): Promise<void> {
  const until = performance.now() + patienceMs;
  while ((await run(probe!, args)).code !== 0) {
    if (server.exitCode !== null || server.signalCode !== null || performance.now() > until) {
      const logTail = await tailOf(log);
      await remove();
      throw new MachineFault('foreign program did not start', `PostgreSQL did not start:\n${logTail}`);
    }
    await sleep(50);
  }
}
