/** Delivers frames to an endpoint in chunks of its pool, and finds those whose memory something still keeps. */
import { survivorsOf } from '../garbage.ts';
import type { Endpoint, MemoryStream } from './endpoint.ts';

export class ReceivedFrames {
  readonly #endpoint: Endpoint;
  readonly #buffers: WeakRef<object>[] = [];
  readonly #names: string[] = [];
  #name = '';

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    const { pool } = endpoint;
    const take = pool.take.bind(pool);
    pool.take = (bytes) => {
      const chunk = take(bytes);
      this.#buffers.push(new WeakRef(chunk.bytes.buffer));
      this.#names.push(this.#name);
      return chunk;
    };
  }

  /** The frame arrives in two reads or more, so it needs a chunk. No two frames get the same one. */
  deliver(name: string, stream: MemoryStream, frame: Uint8Array): void {
    this.#emptyPool();
    this.#name = name;
    stream.deliver(frame.subarray(0, 5));
    stream.deliver(frame.subarray(5));
  }

  /** The names of the frames that survive a full collection. */
  async kept(): Promise<string[]> {
    this.#emptyPool();
    return [...new Set((await survivorsOf(this.#buffers)).map((at) => this.#names[at]!))];
  }

  #emptyPool(): void {
    this.#endpoint.pool.trim();
    this.#endpoint.pool.trim();
  }
}
