/**
 * Reads facts about a process and the machine from /proc: CPU time, resident memory, stolen time, free memory. Linux only, like the
 * whole benchmark.
 */
import { readFile } from 'node:fs/promises';

/** Unit of the times in /proc/PID/stat. Linux always reports 100 ticks per second to user space. */
const ticksPerSecond = 100;

/** User and system time of all threads of these processes so far, in seconds. */
export const cpuSecondsOf = (...pids: readonly number[]): Promise<number> => sumOf(pids, cpuSeconds);

/** Resident memory of these processes together, in bytes. */
export const residentBytesOf = (...pids: readonly number[]): Promise<number> => sumOf(pids, residentBytes);

export interface ProcessCosts {
  /** Of all threads. */
  readonly cpuSeconds: number;
  /** Of the main thread, which runs the event loop of Caudal. It has no meaning for a JVM. */
  readonly loopSeconds: number;
  /** Bytes of direct writes, and of pages that became dirty. */
  readonly diskBytes: number;
}

/** Runs `work`, and returns the costs of these processes during that time. */
export async function costsOf<Result>(
  pids: readonly number[],
  work: () => Promise<Result>,
): Promise<ProcessCosts & { result: Result }> {
  const soFar = async (): Promise<ProcessCosts> => ({
    cpuSeconds: await sumOf(pids, cpuSeconds),
    loopSeconds: await sumOf(pids, mainThreadSeconds),
    diskBytes: await sumOf(pids, diskBytes),
  });
  const before = await soFar();
  const result = await work();
  const after = await soFar();
  return {
    result,
    cpuSeconds: after.cpuSeconds - before.cpuSeconds,
    loopSeconds: after.loopSeconds - before.loopSeconds,
    diskBytes: after.diskBytes - before.diskBytes,
  };
}

async function mainThreadSeconds(pid: number): Promise<number> {
  return Number((await readFile(`/proc/${pid}/task/${pid}/schedstat`, 'utf8')).split(' ')[0]) / 1e9;
}

async function diskBytes(pid: number): Promise<number> {
  return Number(/^write_bytes: (\d+)/m.exec(await readFile(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

async function sumOf(pids: readonly number[], read: (pid: number) => Promise<number>): Promise<number> {
  const values = await Promise.all(pids.map(read));
  return values.reduce((total, value) => total + value, 0);
}

async function cpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  // The process name in parentheses may contain spaces, so the fields are counted from the closing parenthesis.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
}

async function residentBytes(pid: number): Promise<number> {
  return kilobytes(await readFile(`/proc/${pid}/smaps_rollup`, 'utf8'), 'Rss') * 1024;
}

export interface MachineCounters {
  /** CPU time that the hypervisor gave to other machines, in seconds since boot. */
  readonly stealSeconds: number;
  readonly freeBytes: number;
  /** Load average of the last minute. */
  readonly load: number;
}

export async function machineCounters(): Promise<MachineCounters> {
  const cpu = (await readFile('/proc/stat', 'utf8')).split('\n')[0]?.split(/\s+/) ?? [];
  const memory = await readFile('/proc/meminfo', 'utf8');
  return {
    stealSeconds: Number(cpu[8] ?? 0) / ticksPerSecond,
    freeBytes: kilobytes(memory, 'MemFree') * 1024,
    load: Number((await readFile('/proc/loadavg', 'utf8')).split(' ')[0]),
  };
}

function kilobytes(text: string, name: string): number {
  const found = new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(text);
  if (found === null) {
    throw new Error(`/proc has no field ${name}`);
  }
  return Number(found[1]);
}
