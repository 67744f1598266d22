// Descriptors that the disk holds for the time when the process or the system has no more. Some changes of a log
// cannot stop halfway, and need a few files. The budget of connections makes this rare.

import { closeSync, openSync } from 'node:fs';
import { isOutOfFiles } from '../../common/port/disk.ts';
import { diskErrorOf } from './disk-errors.ts';

const retryMs = 50;
const waitMsMax = 600_000;

const spares: number[] = [];
let wantedCount = 0;

export function keepSpareDescriptors(count: number): void {
  wantedCount = count;
  refill();
}

function refill(): void {
  try {
    while (spares.length < wantedCount) spares.push(openSync('/dev/null', 'r'));
  } catch {
    // The next close tries again.
  }
}

/** Runs a call that opens a file. If no descriptor is free, it runs again in the place of a spare one. */
export function withSpare<T>(call: () => T): T {
  for (;;) {
    try {
      const result = call();
      refill();
      return result;
    } catch (error) {
      if (spares.length === 0 || !isOutOfFiles(diskErrorOf('', error))) throw error;
      closeSync(spares.pop()!);
    }
  }
}

export const openDescriptor = (path: string, flags: number | string, mode?: number): number =>
  withSpare(() => openSync(path, flags, mode));

/** A missing spare gets the place, before a connection can take it. */
export function closeDescriptor(descriptor: number): void {
  closeSync(descriptor);
  refill();
}

/** Repeats `call` while not even a spare descriptor is left. */
export async function whenDescriptorIsFree<T>(call: () => Promise<T>): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += retryMs) {
    try {
      return await call();
    } catch (error) {
      if (!isOutOfFiles(error) || waitedMs >= waitMsMax) throw error;
    }
    await new Promise((resolve) => void setTimeout(resolve, retryMs));
  }
}
