// Random numbers of one simulated machine, derived from the seed.

import type { Uuid } from '../../../common/base/brand.ts';
import type { Prng } from '../../../common/base/prng.ts';
import { randomUuid } from '../../../common/base/random-uuid.ts';
import type { Random } from '../../../common/port/random.ts';

export class SimRandom implements Random {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  uint32(): number {
    return this.#prng.uint32();
  }

  uuid(): Uuid {
    return randomUuid(() => this.#prng.uint32());
  }
}
