// Random numbers of the operating system. They are fetched in blocks, because one system call per number would be too expensive.

import { closeSync, openSync, readSync } from 'node:fs';
import type { Uuid } from '../base/brand.ts';
import { randomUuid } from '../base/random-uuid.ts';
import type { Random } from '../port/random.ts';

const pool = new Uint32Array(256);
let used: number = pool.length;

/** Fills the pool without Node's cryptography, which would add a tenth to the time of a start. Returns false if that fails. */
function readDevice(): boolean {
  let descriptor: number | undefined;
  try {
    descriptor = openSync('/dev/urandom', 'r');
    return readSync(descriptor, pool) === pool.byteLength;
  } catch {
    return false;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

const uint32 = (): number => {
  if (used === pool.length) {
    if (!readDevice()) process.getBuiltinModule('node:crypto').randomFillSync(pool);
    used = 0;
  }
  const value = pool[used] as number;
  pool[used++] = 0;
  return value;
};

export const systemRandom: Random = { uint32, uuid: (): Uuid => randomUuid(uint32) };
