// The committed metadata, as every broker sees it. The publisher passes each committed image to its subscribers, in order and
// synchronously. When `publish` returns, every subscriber knows the change.

import type { MetadataDelta } from '../../core/metadata/delta.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';

/** Synchronous, and handles its own operational errors. `delta.before` is the image of the previous call. */
export type MetadataSubscriber = (image: MetadataImage, delta: MetadataDelta) => void;

export interface MetadataView {
  /** The latest published image. Some subscribers may still be processing it. */
  image(): MetadataImage;
  /** The subscriber is called for each later image, in order of subscription. */
  subscribe(subscriber: MetadataSubscriber): void;
}

export class MetadataPublisher implements MetadataView {
  readonly #subscribers: MetadataSubscriber[] = [];
  #image: MetadataImage;

  constructor(image: MetadataImage) {
    this.#image = image;
  }

  image(): MetadataImage {
    return this.#image;
  }

  subscribe(subscriber: MetadataSubscriber): void {
    this.#subscribers.push(subscriber);
  }

  publish(image: MetadataImage, delta: MetadataDelta): void {
    this.#image = image;
    for (const subscriber of this.#subscribers) subscriber(image, delta);
  }
}

/**
 * Stands still until `release`, and then passes on all changes since its creation, in order. A broker opens its logs for one image, and
 * meanwhile others may change the cluster.
 */
export class HeldMetadata implements MetadataView {
  readonly #publisher: MetadataPublisher;
  #held: (() => void)[] | undefined = [];

  constructor(source: MetadataView) {
    this.#publisher = new MetadataPublisher(source.image());
    source.subscribe((image, delta) => {
      const publish = (): void => this.#publisher.publish(image, delta);
      if (this.#held === undefined) publish();
      else this.#held.push(publish);
    });
  }

  image(): MetadataImage {
    return this.#publisher.image();
  }

  subscribe(subscriber: MetadataSubscriber): void {
    this.#publisher.subscribe(subscriber);
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const publish of held) publish();
  }
}
