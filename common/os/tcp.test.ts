// Behaviour that only TCP on Node has: one receive buffer for all streams, and peers that disappear during a transfer.

import assert from 'node:assert/strict';
import net from 'node:net';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { until } from '../../test/support/until.ts';
import { ConnectError, type Stream, type StreamHandler } from '../port/network.ts';
import { TcpNetwork } from './tcp.ts';

const handler = (parts: Partial<StreamHandler>): StreamHandler => ({
  nextBuffer: () => undefined,
  onBytes() {},
  onClose() {},
  onDrain() {},
  ...parts,
});

test('all idle streams receive into one buffer', async () => {
  const buffers = new Set<ArrayBufferLike>();
  const streams: Stream[] = [];
  let received = 0;
  const network = new TcpNetwork({ receiveBufferBytes: 8192 });
  const listener = await network.listen('127.0.0.1', 0, (stream) => {
    streams.push(stream);
    return handler({
      onBytes: (bytes) => {
        buffers.add(bytes.buffer);
        assert.ok(bytes.length <= 8192);
        received += bytes.length;
      },
    });
  });
  const sockets = Array.from({ length: 20 }, () => net.connect(listener.port, '127.0.0.1'));
  for (const socket of sockets) socket.write(Buffer.alloc(50_000));
  await until('all bytes', () => received === 20 * 50_000);
  assert.equal(buffers.size, 1);
  for (const socket of sockets) socket.destroy();
  for (const stream of streams) stream.destroy();
  await listener.close();
});

test('the address of an IPv4 client has no IPv6 prefix if the listener accepts both', async (context) => {
  const { promise, resolve } = Promise.withResolvers<string>();
  const listener = await new TcpNetwork().listen('', 0, (stream) => {
    resolve(stream.remoteAddress);
    return undefined;
  });
  context.after(() => listener.close());
  net.connect(listener.port, '127.0.0.1').on('error', () => undefined);
  assert.equal(await promise, '127.0.0.1');
});

test("bytes in the shared buffer and in a stream's own buffer do not mix", async () => {
  const own = new Uint8Array(100_000);
  let owned = 0;
  let other = 0;
  const streams: Stream[] = [];
  const network = new TcpNetwork();
  const listener = await network.listen('127.0.0.1', 0, (stream) => {
    streams.push(stream);
    let first = 0;
    return handler({
      nextBuffer: () => (first === 1 && owned < own.length ? own.subarray(owned) : undefined),
      onBytes: (bytes) => {
        first ||= bytes[0] ?? 0;
        if (bytes.buffer === own.buffer) owned += bytes.length;
        else other += bytes.length;
        if (bytes.buffer !== own.buffer) assert.ok(bytes.every((byte) => byte === first));
      },
    });
  });
  const ones = net.connect(listener.port, '127.0.0.1');
  const twos = net.connect(listener.port, '127.0.0.1');
  for (let index = 0; index < 40; index++) {
    ones.write(Buffer.alloc(3000, 1));
    twos.write(Buffer.alloc(3000, 2));
    await sleep(1);
  }
  await until('all bytes', () => owned + other === 240_000);
  assert.equal(owned, own.length);
  assert.ok(own.every((byte) => byte === 1));
  for (const stream of streams) stream.destroy();
  await listener.close();
});

test('500 connections that are reset at once are all closed', async () => {
  let opened = 0;
  let closed = 0;
  const network = new TcpNetwork();
  const listener = await network.listen('127.0.0.1', 0, (stream) => {
    opened++;
    return handler({
      onBytes: () => stream.write([new Uint8Array(100_000)], () => {}),
      onClose: () => {
        closed++;
        stream.destroy();
      },
    });
  });
  for (let index = 0; index < 500; index++) {
    const socket = net.connect(listener.port, '127.0.0.1', () => {
      socket.write('x');
      if (index % 3 === 0) socket.resetAndDestroy();
      else setTimeout(() => socket.resetAndDestroy(), index % 7);
    });
    socket.on('error', () => {});
    if (index % 50 === 0) await sleep(5);
  }
  // Only Linux hands out a connection that was reset while it waited in the backlog.
  const openedMin = process.platform === 'linux' ? 300 : 0;
  await until('every stream closed once', () => opened > openedMin && closed === opened);
  assert.ok(opened <= 500);
  await listener.close();
});

/** Listens and never accepts. Once its backlog is full, the kernel does not answer new connections. */
const deafListener = `
  const { parentPort } = require('node:worker_threads');
  const server = require('node:net').createServer();
  server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

test('connect rejects with timed-out when nobody answers within timeoutMs', async () => {
  const worker = new Worker(deafListener, { eval: true });
  const port = await new Promise<number>((resolve) => worker.once('message', resolve));
  const network = new TcpNetwork();
  const streams: Stream[] = [];
  const open = (stream: Stream): StreamHandler => {
    streams.push(stream);
    return handler({});
  };
  const connect = (): Promise<unknown> =>
    network.connect({ host: '127.0.0.1', port, timeoutMs: 300 }, open).catch((error: unknown) => error);
  const ends = await Promise.all(Array.from({ length: 8 }, connect));
  const late = ends.filter((end) => end instanceof ConnectError && end.code === 'timed-out');
  assert.ok(late.length > 0);
  assert.equal(late.length + streams.length, 8);
  for (const stream of streams) stream.destroy();
  await worker.terminate();
});
