// WalReader returns the bytes of the file for ascending positions: across pieces, after a gap, and for ranges larger than the
// carry-over. Two readers can use the same memory one after the other.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { SimDisk } from '../../../test/sim/world/sim-disk.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { DiskFile } from '../../../common/port/disk.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { WalMemory, WalReader } from './wal-reader.ts';

const mib = 1 << 20;

function fileOf(size: number): { file: DiskFile; content: Uint8Array } {
  const disk = new SimDisk({ prng: new Prng(1) });
  const content = new Uint8Array(size);
  // The period of the pattern differs from the size of a piece and of a block.
  for (let at = 0; at < size; at++) content[at] = (at % 251) ^ (at >> 12);
  const file = disk.open('/file', 'create');
  file.writeSync([content], 0);
  return { file, content };
}

async function check(
  reader: WalReader,
  content: Uint8Array,
  position: number,
  length: number,
): Promise<void> {
  const { memory, at } = await reader.bytes(position, length);
  const got = memory.subarray(at, at + length);
  assert.ok(
    Buffer.compare(got, content.subarray(position, position + length)) === 0,
    `${position}+${length}`,
  );
}

test('reads adjacent ranges across pieces', async () => {
  const { file, content } = fileOf(9 * mib + 4096);
  const reader = new WalReader(file, content.length, new WalMemory());
  for (const step of [4096, 700_000, mib]) {
    const other = new WalReader(file, content.length, new WalMemory());
    for (let position = 0; position + step <= content.length; position += step)
      await check(other, content, position, step);
    await other.stop();
  }
  await check(reader, content, content.length - 4096, 4096);
});

test('reads the same position twice, first only a part', async () => {
  const { file, content } = fileOf(5 * mib);
  const reader = new WalReader(file, content.length, new WalMemory());
  for (let position = 0; position + 900_000 <= content.length; position += 900_000) {
    await check(reader, content, position, 64);
    await check(reader, content, position, 900_000);
  }
});

test('reads after a gap, and a range larger than the carry-over', async () => {
  const { file, content } = fileOf(12 * mib);
  const reader = new WalReader(file, content.length, new WalMemory());
  await check(reader, content, 100, 50);
  await check(reader, content, 150, 5 * mib);
  await check(reader, content, 150 + 5 * mib, 4096);
  await check(reader, content, 11 * mib, mib);
});

test('a second reader can use the memory after the first has stopped', async () => {
  const first = fileOf(6 * mib);
  const second = fileOf(5 * mib);
  const memory = new WalMemory();
  const one = new WalReader(first.file, first.content.length, memory);
  await check(one, first.content, 0, mib);
  await one.stop();
  const two = new WalReader(second.file, second.content.length, memory);
  for (let position = 0; position < second.content.length; position += mib)
    await check(two, second.content, position, mib);
});

test('rejects with DiskError when the file was truncated', async () => {
  const { file, content } = fileOf(3 * mib);
  const reader = new WalReader(file, content.length, new WalMemory());
  file.truncate(mib);
  await check(reader, content, 0, mib);
  await assert.rejects(reader.bytes(mib, 4096), DiskError);
  await reader.stop();
});
