/**
 * Tests that each call of the disk port and each write to a connection is one system call, however many buffers it has. So the
 * calls that data-path.test.ts counts on a simulated machine are the system calls of a real one.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { nodeDisk } from '../../../broker/os/disk.ts';
import { TcpNetwork } from '../../../common/os/tcp.ts';
import type { Stream } from '../../../common/port/network.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';

const blockBytes = 4096;
const buffers = [1, 2, 3].map((value) => new Uint8Array(blockBytes).fill(value));

/** Records the names of the functions of `target` that are called, until the test ends. */
function recordCalls(context: TestContext, target: object, names: readonly string[]): string[] {
  const calls: string[] = [];
  for (const name of names) {
    const original = Reflect.get(target, name) as (...args: unknown[]) => unknown;
    Reflect.set(target, name, function (this: unknown, ...args: unknown[]): unknown {
      calls.push(name);
      return Reflect.apply(original, this, args);
    });
    context.after(() => Reflect.set(target, name, original));
  }
  return calls;
}

test('each read or write of a file is one system call', async (context) => {
  const folder = await temporaryFolder('system-calls');
  context.after(() => removeFolder(folder));
  const file = await nodeDisk.preallocate(join(folder, 'file'), buffers.length * blockBytes);
  context.after(() => file.close());
  const block = nodeDisk.allocateAligned(blockBytes);
  // The first write finds out how the file system writes durably.
  await file.writeDurable(block, 0);

  const functions = Object.entries(fs).filter(([, value]) => typeof value === 'function');
  const calls = recordCalls(
    context,
    fs,
    functions.map(([name]) => name),
  );
  syncBuiltinESMExports();
  context.after(syncBuiltinESMExports);
  file.writeSync(buffers, 0);
  assert.deepEqual(calls.splice(0), ['writevSync']);
  await file.writeDurable(block, 0);
  // On macOS, only a sync empties the cache of the drive.
  assert.deepEqual(calls.splice(0), process.platform === 'darwin' ? ['write', 'fdatasync'] : ['write']);
  assert.equal(file.readSync(block, 0), blockBytes);
  assert.deepEqual(calls.splice(0), ['readSync']);
  assert.equal(await file.read(block, 0), blockBytes);
  assert.deepEqual(calls.splice(0), ['read']);
});

test('a response of several buffers is one system call', async (context) => {
  const accepted = Promise.withResolvers<Stream>();
  const listener = await new TcpNetwork().listen('127.0.0.1', 0, (stream) => {
    accepted.resolve(stream);
    return { nextBuffer: () => undefined, onBytes() {}, onClose() {}, onDrain() {} };
  });
  const client = net.connect(listener.port, '127.0.0.1');
  const stream = await accepted.promise;
  context.after(() => {
    client.destroy();
    stream.destroy();
    return listener.close();
  });
  const direct = recordCalls(context, fs, ['writeSync', 'writevSync']);
  const bySocket = recordCalls(context, net.Socket.prototype, ['_write', '_writev']);
  syncBuiltinESMExports();
  context.after(syncBuiltinESMExports);
  client.resume();
  const callsFor = async (parts: readonly Uint8Array[]): Promise<string[]> => {
    await new Promise<void>((resolve) => stream.write(parts, resolve));
    return [...direct.splice(0), ...bySocket.splice(0)];
  };
  assert.deepEqual(await callsFor(buffers), ['writevSync']);
  assert.deepEqual(await callsFor([...buffers, new Uint8Array(1 << 20)]), ['_writev']);
});
