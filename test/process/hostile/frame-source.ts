/**
 * Generates hostile frames by number. Frame `n` of a seed is the same in each run, independent of earlier frames, so that a single
 * frame can be reproduced. The frames cycle through all APIs and versions that the broker serves.
 */
import { Prng } from '../../../common/base/prng.ts';
import { randomMessage } from '../../support/messages/random-message.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { mutations, pickMutation } from '../../support/messages/mutations.ts';
import { plant, type ExistingObjects } from '../../support/messages/seed-requests.ts';
import { type RequestKind, type ServedApi, servedKinds } from '../../support/messages/served-kinds.ts';

export interface HostileFrame {
  readonly number: number;
  readonly api: string;
  readonly version: number;
  readonly mutation: string;
  readonly bytes: Uint8Array;
}

const goldenRatio32 = 0x9e37_79b1;

export class FrameSource {
  readonly seed: number;
  readonly #kinds: readonly RequestKind[];
  readonly #places: ExistingObjects;

  private constructor(seed: number, kinds: readonly RequestKind[], places: ExistingObjects) {
    this.seed = seed;
    this.#kinds = kinds;
    this.#places = places;
  }

  static async open(
    seed: number,
    served: readonly ServedApi[],
    places: ExistingObjects,
  ): Promise<FrameSource> {
    return new FrameSource(seed, await servedKinds(served), places);
  }

  /** Number of combinations of API and version. */
  get kinds(): number {
    return this.#kinds.length;
  }

  frame(number: number): HostileFrame {
    const random = new Prng((this.seed ^ Math.imul(number + 1, goldenRatio32)) >>> 0);
    const kind = this.#kinds[number % this.#kinds.length]!;
    const mutation = pickMutation(random);
    const valid = this.#valid(kind, number, random);
    const other =
      mutation === 'a part of another request'
        ? this.#valid(random.pick(this.#kinds), number, random)
        : valid;
    const bytes = mutations[mutation]!(valid, random, other);
    return { number, api: kind.api.name, version: kind.version, mutation, bytes };
  }

  #valid({ api, entry, version }: RequestKind, number: number, random: Prng): Uint8Array {
    const message = randomMessage(entry, version, random);
    plant(message, entry.message.fields, { random, places: this.#places, version });
    const body = requestBody(api, version, message);
    // The frame number is in the header, so that the broker's log shows which frame caused an error.
    return requestFrame(api, version, body, { correlationId: number, clientId: `frame-${number}` });
  }
}
