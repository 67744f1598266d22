/** The resources of a process, from /proc of Linux. */
import { readdirSync, readFileSync } from 'node:fs';

export interface ProcessUse {
  readonly residentMiB: number;
  /** The most resident memory since the start. */
  readonly peakMiB: number;
  readonly descriptors: number;
  /** Bytes that all read calls have returned since the start: from the disk, the page cache, holes and sockets. */
  readonly readBytes: number;
}

export function useOf(pid: number): ProcessUse {
  const text = readFileSync(`/proc/${pid}/status`, 'utf8') + readFileSync(`/proc/${pid}/io`, 'utf8');
  const field = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1]);
  return {
    residentMiB: Math.round(field('VmRSS') / 1024),
    peakMiB: Math.round(field('VmHWM') / 1024),
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
    readBytes: field('rchar'),
  };
}
