// The entry point for folds in a broker. It loads the rest of this folder (`fold-work.ts`) when a fold first needs it.
//
// See `docs/internals/folds.md#phases`.

import type { MetadataDelta } from '../../core/metadata/delta.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import { type OnDemand, onDemand } from '../../host/on-demand.ts';
import type { FoldOptions } from './fold-context.ts';
import type { FoldWork } from './fold-work.ts';

const isFolding = ({ fold }: TopicImage): boolean => fold !== undefined && fold.phase !== 'done';

export class Folds {
  readonly #options: FoldOptions;
  readonly #work: OnDemand<FoldWork>;

  constructor(options: FoldOptions) {
    this.#options = options;
    this.#work = onDemand({
      importCode: () => import('./fold-work.ts'),
      create: (code) => new code.FoldWork(options),
      stop: (work) => work.close(),
    });
  }

  /** Undefined until `loaded` has resolved. */
  get work(): FoldWork | undefined {
    return this.#work.loaded;
  }

  /** False while this broker has not seen a fold. */
  get isUsed(): boolean {
    return this.#work.isRequested;
  }

  loaded(): Promise<FoldWork> {
    return this.#work.load();
  }

  start(): void {
    if (this.#options.metadata.image().topics.visibleById.values().some(isFolding))
      this.#work.loadInBackground({ ...this.#options.ports, tasks: this.#options.tasks });
  }

  onMetadata(delta: MetadataDelta): void {
    if (this.work !== undefined) this.work.onMetadata(delta);
    else if (delta.topics.changed.values().some(({ after }) => isFolding(after)))
      this.#work.loadInBackground({ ...this.#options.ports, tasks: this.#options.tasks });
  }

  close(): void {
    this.#work.stop();
  }
}
