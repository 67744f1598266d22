// Writes through the real kernel, and their effect on the life of a process.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { allocateAligned, blockBytes } from './aligned-memory.ts';
import { openLinuxAio } from './linux-aio.ts';

const kernel = openLinuxAio();
const needsAio = { skip: kernel === undefined && 'needs Linux with io_setup' };

function temporaryFile(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-aio-'));
  context.after(() => rmSync(folder, { recursive: true }));
  return join(folder, 'file');
}

test(
  'the kernel writes a part of a buffer at its position, one write at a time',
  needsAio,
  async (context) => {
    const path = temporaryFile(context);
    const descriptor = openSync(path, 'w');
    const memory = allocateAligned(2 * blockBytes).fill(7, blockBytes);
    const write = { descriptor, bytes: memory.subarray(blockBytes), position: blockBytes };
    const { promise, resolve } = Promise.withResolvers<number>();
    assert.equal(kernel!.start({ ...write, descriptor: -1 }, resolve), false);
    assert.equal(kernel!.start(write, resolve), true);
    assert.equal(kernel!.start({ ...write, position: 0 }, resolve), false);
    assert.equal(await promise, blockBytes);
    closeSync(descriptor);
    assert.deepEqual(new Uint8Array(readFileSync(path)), memory);
  },
);

test(
  'a wait ends a write at once, and the event loop still notices the end of the next one',
  needsAio,
  async (context) => {
    // Without O_DIRECT, a write has ended when its start returns.
    const write = {
      descriptor: openSync(temporaryFile(context), 'w'),
      bytes: new Uint8Array(8),
      position: 0,
    };
    context.after(() => closeSync(write.descriptor));
    const results: number[] = [];
    const next = Promise.withResolvers<number>();
    kernel!.start(write, (result) => {
      results.push(result);
      kernel!.start({ ...write, bytes: new Uint8Array(3) }, next.resolve);
    });
    kernel!.wait(900);
    assert.deepEqual(results, [8]);
    assert.equal(await next.promise, 3);
    assert.deepEqual(results, [8]);
  },
);

for (const writes of [0, 3])
  test(`a process ends by itself, after its ${writes} writes have ended`, needsAio, (context) => {
    const program = `
      const kernel = (await import(process.argv[1])).openLinuxAio();
      const write = { descriptor: fs.openSync(process.argv[2], 'w'), bytes: new Uint8Array(8), position: 0 };
      for (let done = 0; done < ${writes}; done++) console.log(String(await new Promise((resolve) => kernel.start(write, resolve))));`;
    const args = ['-e', program, import.meta.resolve('./linux-aio.ts'), temporaryFile(context)];
    const output = execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe', timeout: 60_000 });
    assert.equal(output, '8\n'.repeat(writes));
  });
