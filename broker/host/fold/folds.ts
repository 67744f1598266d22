// The entry point for folds in a broker. It loads the rest of this folder (`fold-work.ts`) when a fold first needs it.
// `common/protocol/fold.ts` explains the terms and phases.

import type { MetadataDelta } from '../../core/metadata/delta.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { FoldOptions } from './fold-context.ts';
import type { FoldWork } from './fold-work.ts';

const isFolding = ({ fold }: TopicImage): boolean => fold !== undefined && fold.phase !== 'done';

export class Folds {
  readonly #options: FoldOptions;
  #loading: Promise<FoldWork> | undefined;
  #isClosed = false;
  /** Undefined until `loaded` has resolved. */
  work: FoldWork | undefined;

  constructor(options: FoldOptions) {
    this.#options = options;
  }

  /** False while this broker has not seen a fold. */
  get isUsed(): boolean {
    return this.#loading !== undefined;
  }

  loaded(): Promise<FoldWork> {
    return (this.#loading ??= import('./fold-work.ts').then((module) => {
      const work = new module.FoldWork(this.#options);
      if (this.#isClosed) work.close();
      return (this.work = work);
    }));
  }

  start(): void {
    if (this.#options.metadata.image().topics.visibleById.values().some(isFolding)) void this.loaded();
  }

  onMetadata(delta: MetadataDelta): void {
    if (this.work !== undefined) this.work.onMetadata(delta);
    else if (delta.topics.changed.values().some(({ after }) => isFolding(after))) void this.loaded();
  }

  close(): void {
    this.#isClosed = true;
    this.work?.close();
  }
}
