// The sizes of receive queues, checked against the bytes that Linux reports for real sockets.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { release } from 'node:os';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';
import { Budget } from '../../../broker/budget/budget.ts';
import { clientKey } from '../../../broker/budget/client-key.ts';
import { SocketMemory } from '../../../broker/server/connection/socket-memory.ts';
import { systemClock } from '../../../common/os/clock.ts';
import { TcpNetwork } from '../../../common/os/tcp.ts';
import type { Network, Stream } from '../../../common/port/network.ts';
import { keystoreSettings, newAuthority, newServer } from '../../support/own-certificates.ts';
import { skipBecause } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const mib = 2 ** 20;
const isNewLinux =
  process.platform === 'linux' && release().localeCompare('5.14', 'en', { numeric: true }) > 0;
const skip = !isNewLinux && skipBecause('receive queues are sized only on Linux 5.14 and later');
/** The last packet may exceed the size. */
const segmentBytesMax = 64 << 10;
const payload = Buffer.alloc(8 * mib);

interface Receiver {
  readonly stream: Stream;
  receivedBytes: number;
  pausesAt: number;
}

async function listen(context: TestContext, network: Network, onAccept: (stream: Stream) => number) {
  const receivers: Receiver[] = [];
  const listener = await network.listen('127.0.0.1', 0, (stream) => {
    const receiver = { stream, receivedBytes: 0, pausesAt: onAccept(stream) };
    receivers.push(receiver);
    context.after(() => stream.destroy());
    const onBytes = ({ length }: Uint8Array): void => {
      receiver.receivedBytes += length;
      if (receiver.receivedBytes >= receiver.pausesAt) stream.pause();
    };
    return { nextBuffer: () => undefined, onBytes, onClose() {}, onDrain() {} };
  });
  context.after(() => listener.close());
  return { port: listener.port, receivers };
}

function send(context: TestContext, socket: net.Socket): void {
  socket.on('error', () => {}).write(payload);
  context.after(() => socket.destroy());
}

/** Waits until the queues of `port` hold more than `bytesMin` and have stopped growing. Returns their unread bytes. */
async function bytesInFullQueues(port: number, bytesMin: number): Promise<number> {
  const hex = (field: string | undefined): number => Number.parseInt(field ?? '', 16);
  let bytes = 0;
  const isFull = (): boolean => {
    const before = bytes;
    bytes = readFileSync('/proc/net/tcp', 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/[\s:]+/))
      .reduce((sum, row) => sum + (hex(row[2]) === port ? hex(row[7]) : 0), 0);
    return bytes > bytesMin && bytes === before;
  };
  await until(() => `more than ${bytesMin} unread bytes, not ${bytes}`, isFull, { pauseMs: 100 });
  return bytes;
}

for (const hasTls of [false, true])
  test(`paused producers leave no more bytes in the kernel than the budget counts (TLS: ${hasTls})`, {
    skip,
  }, async (context) => {
    const count = 16;
    const budget = new Budget(() => 8 * mib);
    const memory = new SocketMemory(budget, systemClock, -1);
    const settings = keystoreSettings(await newServer(await newAuthority()));
    const plain = new TcpNetwork();
    const network = hasTls ? await plain.withTls({ side: 'server', settings: () => settings }) : plain;
    const { port, receivers } = await listen(context, network, (stream) => {
      memory.add({ isFollower: false, memory: { clientKey: clientKey('producer') } }, stream);
      return 2 * mib;
    });
    const target = { port, host: '127.0.0.1', rejectUnauthorized: false };
    for (let at = 0; at < count; at++) send(context, hasTls ? tls.connect(target) : net.connect(target));
    const haveAll = (bytes: number) => (): boolean =>
      receivers.filter(({ receivedBytes }) => receivedBytes >= bytes).length === count;
    await until('all are paused', haveAll(2 * mib));
    const unreadBytes = await bytesInFullQueues(port, 0);
    memory.sweep();
    context.diagnostic(`${unreadBytes} bytes are unread, and ${budget.used} are counted`);
    assert.ok(unreadBytes <= budget.used && budget.used <= budget.limit);
    for (const receiver of receivers) {
      receiver.pausesAt = Infinity;
      receiver.stream.resume();
    }
    await until('all bytes have arrived', haveAll(payload.length));
  });

test('a queue tells since when it drops packets', { skip }, async (context) => {
  const { port, receivers } = await listen(context, new TcpNetwork(), () => 1);
  const socket = net.connect(port, '127.0.0.1');
  socket.write('a');
  await until('the pause', () => receivers[0]?.receivedBytes === 1);
  const queue = receivers[0]!.stream.receiveQueue!()!;
  await sleep(50);
  assert.equal(queue.measure().sinceDropMs, 0);
  // The first window is already promised, and no longer fits.
  queue.resize(4 << 10);
  const sentAtMs = performance.now();
  send(context, socket);
  await until('the drops last', () => queue.measure().sinceDropMs >= 100);
  assert.ok(queue.measure().sinceDropMs < performance.now() - sentAtMs + 20);
});

test('a queue grows to megabytes, and shrinks again', { skip }, async (context) => {
  const { port, receivers } = await listen(context, new TcpNetwork(), () => 1);
  const socket = net.connect(port, '127.0.0.1');
  await until('the accept', () => receivers.length === 1);
  const [receiver] = receivers as [Receiver];
  const queue = receiver.stream.receiveQueue!()!;
  for (const bytes of [128 << 10, 4 * mib, mib]) {
    assert.ok(queue.resize(bytes) >= bytes);
    send(context, socket);
    receiver.pausesAt += 6 * mib;
    receiver.stream.resume();
    await until('the pause', () => receiver.receivedBytes >= receiver.pausesAt);
    const unreadBytes = await bytesInFullQueues(port, bytes / 8);
    assert.ok(unreadBytes <= bytes + segmentBytesMax, `${unreadBytes} of ${bytes} bytes`);
    const { queuedBytes, segmentBytes, roundTripMs } = queue.measure();
    assert.ok(queuedBytes >= unreadBytes && segmentBytes > 500 && roundTripMs > 0);
  }
});
