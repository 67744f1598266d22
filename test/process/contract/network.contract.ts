// Contract tests for all adaptors of the network port. They run on TCP, with both ways to receive, and on the simulated network.
// The tests of streams run for accepted and for outgoing connections.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Listener, Network, Stream, StreamHandler } from '../../../common/port/network.ts';
import { ConnectError, ListenError } from '../../../common/port/network.ts';
import { reservePort } from '../../support/reserved-port.ts';

/** The remote end of a stream. */
export interface Peer {
  write(bytes: Uint8Array): void;
  /** Closes its sending side. It can still read. */
  end(): void;
  /** Closes the connection with a reset. */
  reset(): void;
  pause(): void;
  resume(): void;
  received(): Uint8Array;
  /** True after the network under test has closed its side or the connection. */
  isEnded(): boolean;
}

export interface PeerListener {
  readonly port: number;
  /** Accepted connections, in order. */
  readonly peers: readonly Peer[];
  close(): Promise<void>;
}

export interface NetworkHarness {
  readonly network: Network;
  /** Connects a peer to a listener of the network. */
  connect(port: number): Promise<Peer>;
  /** Creates a listener to which the network can connect. */
  listen(): Promise<PeerListener>;
  /** Runs the network until `condition` is true. Rejects after a timeout. */
  until(condition: () => boolean, what: string): Promise<void>;
  /** Runs the network for 60 ms, to check that nothing happens. */
  quiet(): Promise<void>;
  close(): Promise<void>;
}

export interface NetworkFeatures {
  /** Reason to skip the tests of listen errors. */
  readonly listenErrorsSkipped?: string;
}

class Recorder implements StreamHandler {
  readonly stream: Stream;
  readonly parts: Uint8Array[] = [];
  length = 0;
  closes: (Error | undefined)[] = [];
  drains = 0;
  buffer: Uint8Array | undefined;
  onEach: ((bytes: Uint8Array) => void) | undefined;

  constructor(stream: Stream) {
    this.stream = stream;
  }
  nextBuffer(): Uint8Array | undefined {
    return this.buffer;
  }
  onBytes(bytes: Uint8Array): void {
    this.parts.push(bytes.slice());
    this.length += bytes.length;
    this.onEach?.(bytes);
  }
  onClose(error: Error | undefined): void {
    this.closes.push(error);
  }
  onDrain(): void {
    this.drains++;
  }
  bytes(): Buffer {
    return Buffer.concat(this.parts);
  }
}

interface Link {
  readonly harness: NetworkHarness;
  readonly peer: Peer;
  readonly recorder: Recorder;
}

type Linked = (make: () => NetworkHarness, work: (link: Link) => Promise<void>) => Promise<void>;

const period = Uint8Array.from({ length: 1 << 16 }, (_, index) => index * 7 + (index >> 8));

function pattern(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  Buffer.from(bytes.buffer).fill(period);
  return bytes;
}

async function accepted(
  make: () => NetworkHarness,
  work: (link: Link & { readonly listener: Listener }) => Promise<void>,
): Promise<void> {
  const harness = make();
  try {
    const recorders: Recorder[] = [];
    // With a reserved port, no other process can listen on it after the listener is closed.
    const port = await reservePort();
    const listener = await harness.network.listen('127.0.0.1', port, (stream) => {
      const recorder = new Recorder(stream);
      recorders.push(recorder);
      return recorder;
    });
    const peer = await harness.connect(listener.port);
    await harness.until(() => recorders.length === 1, 'an accepted stream');
    const [recorder] = recorders;
    assert.ok(recorder);
    await work({ harness, listener, peer, recorder });
    recorder.stream.destroy();
    await listener.close();
  } finally {
    await harness.close();
  }
}

/** Runs the network until the promise is settled. */
async function settled<T>(harness: NetworkHarness, promise: Promise<T>, what: string): Promise<T> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  promise.then(settle, settle);
  await harness.until(() => isSettled, what);
  return promise;
}

async function connected(make: () => NetworkHarness, work: (link: Link) => Promise<void>): Promise<void> {
  const harness = make();
  try {
    const listener = await harness.listen();
    const { port, peers } = listener;
    const target = { host: '127.0.0.1', port, timeoutMs: 10_000 };
    const connecting = harness.network.connect(target, (stream) => new Recorder(stream));
    const recorder = await settled(harness, connecting, 'a connection');
    await harness.until(() => peers.length === 1, 'the peer of the connection');
    const [peer] = peers;
    assert.ok(peer);
    await work({ harness, peer, recorder });
    recorder.stream.destroy();
    await listener.close();
  } finally {
    await harness.close();
  }
}

export function networkContract(
  name: string,
  make: () => NetworkHarness,
  features: NetworkFeatures = {},
): void {
  streamContract(`${name}, accepted`, make, accepted);
  streamContract(`${name}, connected`, make, connected);
  listenContract(name, make, features);

  test(`${name}: connect rejects with a ConnectError that has a code`, async () => {
    const harness = make();
    const refusal = async (host: string, port: number): Promise<string> => {
      const target = { host, port, timeoutMs: 10_000 };
      const connecting = harness.network.connect(target, (stream) => new Recorder(stream));
      try {
        await settled(harness, connecting, 'a refusal');
      } catch (error) {
        assert.ok(error instanceof ConnectError, String(error));
        return error.code;
      }
      return 'connected';
    };
    try {
      assert.equal(await refusal('127.0.0.1', await reservePort()), 'refused');
      // The metadata of a broker can contain invalid addresses.
      for (const impossible of [0, -1, 65_536, 2 ** 31])
        assert.equal(await refusal('127.0.0.1', impossible), 'other');
      assert.equal(await refusal('', 9092), 'other');
    } finally {
      await harness.close();
    }
  });
}

function streamContract(name: string, make: () => NetworkHarness, link: Linked): void {
  test(`${name}: bytes arrive in order, for any size of the chunks`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const sent = pattern(1_500_000);
      for (let at = 0; at < sent.length; at += 60_001) peer.write(sent.subarray(at, at + 60_001));
      await harness.until(() => recorder.length === sent.length, 'all bytes');
      assert.ok(recorder.bytes().equals(sent));
      assert.equal(recorder.closes.length, 0);
      assert.ok(recorder.stream.remoteAddress.length > 0);
      assert.ok(recorder.stream.remotePort > 0);
    }));

  test(`${name}: the buffer of nextBuffer receives the next bytes, at most its size`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const own = new Uint8Array(1000);
      let filled = 0;
      let inOwn = 0;
      recorder.onEach = (bytes) => {
        if (bytes.buffer === own.buffer) {
          assert.equal(bytes.byteOffset, filled);
          filled += bytes.length;
          inOwn += bytes.length;
        }
        recorder.buffer = filled < own.length ? own.subarray(filled) : undefined;
      };
      peer.write(pattern(1));
      await harness.until(() => recorder.length === 1, 'the first byte');
      const sent = pattern(5000);
      peer.write(sent);
      await harness.until(() => recorder.length === 5001, 'the rest');
      assert.equal(inOwn, 1000);
      assert.ok(Buffer.from(own).equals(sent.subarray(0, 1000)));
      assert.ok(recorder.bytes().subarray(1).equals(sent));
    }));

  test(`${name}: a paused stream delivers no bytes; after resume, none are missing`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const sent = pattern(4_000_000);
      recorder.onEach = () => {
        if (recorder.length > 100_000) recorder.stream.pause();
      };
      peer.write(sent);
      await harness.until(() => recorder.length > 100_000, 'the first bytes');
      recorder.onEach = undefined;
      const before = recorder.length;
      await harness.quiet();
      assert.equal(recorder.length, before);
      // After resume, the stream must use this new buffer.
      recorder.buffer = new Uint8Array(70_000);
      recorder.stream.resume();
      await harness.until(() => recorder.length === sent.length, 'all bytes');
      assert.ok(recorder.bytes().equals(sent));
    }));

  test(`${name}: a paused stream reports the end of the peer after all bytes`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const sent = pattern(40_000);
      recorder.buffer = new Uint8Array(1000);
      recorder.onEach = () => recorder.stream.pause();
      peer.write(sent);
      peer.end();
      await harness.until(() => recorder.length > 0, 'the first bytes');
      await harness.quiet();
      recorder.onEach = undefined;
      recorder.stream.resume();
      await harness.until(() => recorder.closes.length === 1, 'the end of the peer');
      assert.ok(recorder.bytes().equals(sent));
    }));

  test(`${name}: a stream that pauses at its last bytes reports the end of the peer only after resume`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      recorder.onEach = () => void (recorder.length === 100 && recorder.stream.pause());
      peer.write(pattern(100));
      peer.end();
      await harness.until(() => recorder.length === 100, 'the bytes');
      await harness.quiet();
      assert.deepEqual(recorder.closes, []);
      recorder.stream.resume();
      await harness.until(() => recorder.closes.length === 1, 'the end of the peer');
    }));

  test(`${name}: a buffer of nextBuffer from before a pause is not used after it`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const old = new Uint8Array(50_000);
      recorder.onEach = () => {
        recorder.buffer = old;
        recorder.stream.pause();
      };
      peer.write(pattern(1));
      await harness.until(() => recorder.length === 1, 'the first byte');
      await harness.quiet();
      const fresh = new Uint8Array(50_000);
      recorder.buffer = fresh;
      recorder.onEach = () => {
        recorder.buffer = undefined;
      };
      recorder.stream.resume();
      peer.write(pattern(1000));
      await harness.until(() => recorder.length === 1001, 'the rest');
      assert.ok(old.every((byte) => byte === 0));
      assert.ok(fresh.some((byte) => byte !== 0));
    }));

  test(`${name}: no bytes are lost when the stream is often paused and resumed`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const sent = pattern(3_000_000);
      let count = 0;
      recorder.onEach = () => {
        recorder.buffer = ++count % 3 === 0 ? new Uint8Array(5000 + count) : undefined;
        if (count % 2 === 0) recorder.stream.pause();
        if (count % 4 === 0) recorder.stream.resume();
      };
      peer.write(sent);
      await harness.until(() => {
        recorder.stream.resume();
        return recorder.length === sent.length;
      }, 'all bytes');
      assert.ok(recorder.bytes().equals(sent));
    }));

  test(`${name}: buffers are sent in order, and each write calls its callback once`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      const sent = pattern(300_000);
      const done: number[] = [];
      let index = 0;
      for (let at = 0; at < sent.length; at += 30_000) {
        const order = index++;
        const piece = sent.subarray(at, at + 30_000);
        recorder.stream.write([piece.subarray(0, 100), new Uint8Array(0), piece.subarray(100)], () =>
          done.push(order),
        );
      }
      recorder.stream.write([], () => done.push(index));
      await harness.until(() => peer.received().length === sent.length, 'all bytes at the peer');
      await harness.until(() => done.length === index + 1, 'all writes done');
      assert.ok(Buffer.from(peer.received()).equals(sent));
      assert.equal(new Set(done).size, done.length);
      assert.equal(recorder.stream.queuedBytes(), 0);
      assert.ok(recorder.drains > 0);
    }));

  test(`${name}: bytes stay queued while the peer does not read; the callbacks follow after they are sent`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.pause();
      await harness.quiet();
      const bytes = 24_000_000;
      let done = 0;
      for (let index = 0; index < 4; index++)
        recorder.stream.write([pattern(bytes / 4)], () => {
          done++;
        });
      await harness.quiet();
      assert.ok(recorder.stream.queuedBytes() > 1_000_000, `${recorder.stream.queuedBytes()} queued`);
      assert.ok(done < 4);
      peer.resume();
      await harness.until(() => done === 4, 'all writes done');
      await harness.until(() => peer.received().length === bytes, 'all bytes at the peer');
      assert.equal(recorder.stream.queuedBytes(), 0);
    }));

  test(`${name}: small writes keep their order when the buffer of the kernel becomes full`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.pause();
      await harness.quiet();
      const writes = 400;
      const writeBytes = 50_001;
      const all = pattern(writes * writeBytes);
      const done: number[] = [];
      for (let index = 0; index < writes; index++) {
        const bytes = all.subarray(index * writeBytes, (index + 1) * writeBytes);
        recorder.stream.write([bytes.subarray(0, 7), bytes.subarray(7)], () => done.push(index));
      }
      await harness.quiet();
      assert.ok(done.length < writes);
      peer.resume();
      await harness.until(() => done.length === writes, 'all writes done');
      await harness.until(() => peer.received().length === all.length, 'all bytes at the peer');
      assert.deepEqual(done, [...done.keys()]);
      assert.equal(Buffer.compare(peer.received(), all), 0);
      assert.equal(recorder.stream.queuedBytes(), 0);
    }));

  test(`${name}: after a reset by the peer, each pending write calls its callback once`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.pause();
      await harness.quiet();
      const done = [0, 0, 0];
      for (let index = 0; index < 3; index++)
        recorder.stream.write([pattern(8_000_000)], () => {
          done[index] = (done[index] ?? 0) + 1;
        });
      await harness.quiet();
      peer.reset();
      await harness.until(() => done.every((count) => count === 1), 'all writes done');
      await harness.until(() => recorder.closes.length === 1, 'the end of the stream');
      recorder.stream.write([pattern(10)], () => {
        done.push(1);
      });
      await harness.quiet();
      assert.deepEqual(done, [1, 1, 1, 1]);
      assert.equal(recorder.closes.length, 1);
      assert.equal(recorder.stream.queuedBytes(), 0);
    }));

  test(`${name}: destroy completes pending writes, calls onClose once and delivers no more bytes`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.pause();
      let done = 0;
      recorder.stream.write([pattern(20_000_000)], () => {
        done++;
      });
      await harness.quiet();
      peer.write(pattern(100));
      recorder.stream.destroy();
      recorder.stream.destroy();
      const before = recorder.length;
      await harness.until(() => done === 1 && recorder.closes.length === 1, 'the end');
      peer.resume();
      await harness.until(() => peer.isEnded(), 'the end at the peer');
      await harness.quiet();
      assert.deepEqual([done, recorder.closes.length, recorder.length], [1, 1, before]);
    }));

  test(`${name}: a peer that has closed its sending side still receives bytes`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.write(pattern(10));
      peer.end();
      await harness.until(() => recorder.closes.length === 1, 'the end of the peer');
      assert.equal(recorder.closes[0], undefined);
      assert.equal(recorder.length, 10);
      let done = 0;
      recorder.stream.write([pattern(1000)], () => {
        done++;
      });
      recorder.stream.end();
      await harness.until(() => peer.isEnded(), 'the end at the peer');
      assert.equal(peer.received().length, 1000);
      await harness.until(() => done === 1, 'the write done');
      assert.equal(recorder.closes.length, 1);
    }));

  test(`${name}: end sends all queued bytes before it closes`, () =>
    link(make, async ({ harness, peer, recorder }) => {
      peer.pause();
      recorder.stream.write([pattern(9_000_000)], () => {});
      recorder.stream.end();
      await harness.quiet();
      peer.resume();
      await harness.until(() => peer.isEnded(), 'the end at the peer');
      assert.equal(peer.received().length, 9_000_000);
    }));
}

function listenContract(name: string, make: () => NetworkHarness, features: NetworkFeatures): void {
  test(`${name}: a closed listener accepts no new connections, but its streams stay open`, () =>
    accepted(make, async ({ harness, listener, peer, recorder }) => {
      await listener.close();
      await listener.close();
      await assert.rejects(harness.connect(listener.port), /refused/i);
      peer.write(pattern(5));
      await harness.until(() => recorder.length === 5, 'bytes on the old stream');
    }));

  test(`${name}: a connection is closed if the accept callback returns no handler`, async () => {
    const harness = make();
    try {
      const listener = await harness.network.listen('127.0.0.1', 0, () => undefined);
      const peer = await harness.connect(listener.port);
      await harness.until(() => peer.isEnded(), 'the end at the peer');
      await listener.close();
    } finally {
      await harness.close();
    }
  });

  test(`${name}: a port can be used again after its listener is closed`, async () => {
    const harness = make();
    try {
      const port = await reservePort();
      for (let time = 0; time < 2; time++) {
        const listener = await harness.network.listen('127.0.0.1', port, () => undefined);
        assert.equal(listener.port, port);
        await listener.close();
      }
    } finally {
      await harness.close();
    }
  });

  test(`${name}: port 0 selects a free port; a port in use causes address-in-use`, {
    skip: features.listenErrorsSkipped ?? false,
  }, async () => {
    const harness = make();
    try {
      const first = await harness.network.listen('127.0.0.1', 0, () => undefined);
      assert.ok(first.port > 0);
      assert.equal(first.host, '127.0.0.1');
      await assert.rejects(
        harness.network.listen('127.0.0.1', first.port, () => undefined),
        (error) => error instanceof ListenError && error.code === 'address-in-use',
      );
      await assert.rejects(
        harness.network.listen('198.51.100.7', 0, () => undefined),
        (error) => error instanceof ListenError && error.code === 'address-not-available',
      );
      await first.close();
    } finally {
      await harness.close();
    }
  });
}
