// Loads the code of a feature when the feature is first used, so that the start of a broker does not pay for it.
//
// The broker may stop while the import is in flight. The feature is then still created, for the callers that wait, and stopped at once.
// An import that has failed is not remembered: the next load tries again.

import type { Logger } from '../../common/port/logger.ts';
import type { Tasks } from '../../common/flow/tasks.ts';

const retryMs = 1_000;

export interface RetryPorts {
  readonly tasks: Pick<Tasks, 'after'>;
  readonly logger: Pick<Logger, 'error'>;
}

export interface OnDemand<Feature> {
  /** True from the first call of `load` on. */
  readonly isRequested: boolean;
  /** Undefined until the feature exists. Reading it does not start the import, so metrics can use it. */
  readonly loaded: Feature | undefined;
  /** Imports the code and creates the feature, both only once. */
  load(): Promise<Feature>;
  /** For a caller that has nobody to report a failure to. It repeats a failed import until the stop. */
  loadInBackground(ports: RetryPorts, use?: (feature: Feature) => void): void;
  /** Stops the feature: now if it exists, and otherwise when it is created. */
  stop(): void;
}

export interface OnDemandSteps<Code, Feature> {
  readonly importCode: () => Promise<Code>;
  /** It is synchronous, and `loaded` is set right after it. So a feature that reads the metadata here misses no later change. */
  readonly create: (code: Code) => Feature;
  readonly stop: (feature: Feature) => void;
}

export function onDemand<Code, Feature>(steps: OnDemandSteps<Code, Feature>): OnDemand<Feature> {
  return new LateFeature(steps);
}

class LateFeature<Code, Feature> implements OnDemand<Feature> {
  readonly #steps: OnDemandSteps<Code, Feature>;
  #loading: Promise<Feature> | undefined;
  #hasCode = false;
  #isStopped = false;
  isRequested = false;
  loaded: Feature | undefined;

  constructor(steps: OnDemandSteps<Code, Feature>) {
    this.#steps = steps;
  }

  load(): Promise<Feature> {
    this.isRequested = true;
    this.#loading ??= this.#steps.importCode().then(
      (code) => {
        this.#hasCode = true;
        const feature = this.#steps.create(code);
        this.loaded = feature;
        if (this.#isStopped) this.#steps.stop(feature);
        return feature;
      },
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading;
  }

  loadInBackground(ports: RetryPorts, use?: (feature: Feature) => void): void {
    void this.load().then(use, (error: unknown) => {
      // An error of `create` is a programmer error.
      if (this.#hasCode) throw error;
      ports.logger.error('the code of a feature failed to load; the broker tries again', { error });
      ports.tasks.after(retryMs, () => {
        if (!this.#isStopped) this.loadInBackground(ports, use);
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
    if (this.loaded !== undefined) this.#steps.stop(this.loaded);
  }
}
