// Waits until a change that the controller has committed arrives in the metadata of this broker. Other brokers get it a little later.

import type { MetadataImage } from '../../core/metadata/image.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { MetadataView } from './metadata-view.ts';

interface Waiter {
  readonly isThere: (image: MetadataImage) => boolean;
  readonly resolve: () => void;
}

/** Requests are answered after this time, even if the change has not arrived. The client then repeats what fails. */
const arrivalMsMax = 5_000;

export class MetadataArrival {
  readonly #metadata: MetadataView;
  readonly #tasks: Tasks;
  readonly #waiting = new Set<Waiter>();

  constructor(metadata: MetadataView, tasks: Tasks) {
    this.#metadata = metadata;
    this.#tasks = tasks;
    metadata.subscribe((image) => {
      for (const waiter of this.#waiting) if (waiter.isThere(image)) waiter.resolve();
    });
  }

  /** Resolves when `isThere` is true for the published image, or after some seconds. */
  async until(isThere: (image: MetadataImage) => boolean): Promise<void> {
    if (isThere(this.#metadata.image())) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const waiter: Waiter = { isThere, resolve };
    this.#waiting.add(waiter);
    await this.#tasks.withTimeout(promise, arrivalMsMax);
    this.#waiting.delete(waiter);
  }
}
