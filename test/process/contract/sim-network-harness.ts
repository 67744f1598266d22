// The simulated network with peers, for the contract tests of the network port.

import { Prng } from '../../../common/base/prng.ts';
import type { StreamHandler } from '../../../common/port/network.ts';
import type { SimStream } from '../../sim/world/sim-stream.ts';
import { SimNetwork } from '../../sim/world/sim-network.ts';
import { SimTimers } from '../../sim/world/sim-timers.ts';
import type { NetworkHarness, Peer, PeerListener } from './network.contract.ts';

class SimPeer implements Peer, StreamHandler {
  readonly #stream: SimStream;
  readonly #parts: Uint8Array[] = [];
  #ended = false;

  constructor(stream: SimStream) {
    this.#stream = stream;
  }
  nextBuffer(): undefined {
    return undefined;
  }
  onBytes(bytes: Uint8Array): void {
    this.#parts.push(bytes.slice());
  }
  onClose(): void {
    this.#ended = true;
  }
  onDrain(): void {}
  write(bytes: Uint8Array): void {
    this.#stream.write([bytes], () => {});
  }
  end(): void {
    this.#stream.endWriting();
  }
  reset(): void {
    this.#stream.destroy();
  }
  pause(): void {
    this.#stream.pause();
  }
  resume(): void {
    this.#stream.resume();
  }
  received(): Uint8Array {
    return Buffer.concat(this.#parts);
  }
  isEnded(): boolean {
    return this.#ended;
  }
}

export function simHarness(seed: number, frames: 'split' | 'whole'): NetworkHarness {
  const timers = new SimTimers();
  const world = new SimNetwork({ timers, prng: new Prng(seed) });
  if (frames === 'whole') world.keepFramesWhole();
  const far = world.host('192.0.2.9');
  return {
    network: world.host('127.0.0.1'),
    async connect(port: number): Promise<Peer> {
      const target = { host: '127.0.0.1', port, timeoutMs: 10_000 };
      const connecting = far.connect(target, (stream) => new SimPeer(stream as SimStream));
      let isSettled = false;
      const settle = (): void => {
        isSettled = true;
      };
      connecting.then(settle, settle);
      await timers.run({ until: () => isSettled });
      return connecting;
    },
    async listen(): Promise<PeerListener> {
      const peers: SimPeer[] = [];
      const listener = await world.host('127.0.0.1').listen('127.0.0.1', 0, (stream) => {
        const peer = new SimPeer(stream as SimStream);
        peers.push(peer);
        return peer;
      });
      return { port: listener.port, peers, close: () => listener.close() };
    },
    async until(condition: () => boolean, what: string): Promise<void> {
      await timers.run({ until: condition, untilMs: timers.nowMs + 1_000_000 });
      if (!condition()) throw new Error(`timed out waiting for ${what} (seed ${seed})`);
    },
    async quiet(): Promise<void> {
      await timers.run({ untilMs: timers.nowMs + 60 });
    },
    async close(): Promise<void> {},
  };
}
