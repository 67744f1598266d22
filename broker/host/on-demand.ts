// Loads the code of a feature when the feature is first used, so that the start of a broker does not pay for it.
//
// The broker may stop while the import is in flight. The feature is then still created, for the callers that wait, and stopped at once.

export interface OnDemand<Feature> {
  /** True from the first call of `load` on. */
  readonly isRequested: boolean;
  /** Undefined until the feature exists. Reading it does not start the import, so metrics can use it. */
  readonly loaded: Feature | undefined;
  /** Imports the code and creates the feature, both only once. */
  load(): Promise<Feature>;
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
  #isStopped = false;
  loaded: Feature | undefined;

  constructor(steps: OnDemandSteps<Code, Feature>) {
    this.#steps = steps;
  }

  get isRequested(): boolean {
    return this.#loading !== undefined;
  }

  load(): Promise<Feature> {
    this.#loading ??= this.#steps.importCode().then((code) => {
      const feature = this.#steps.create(code);
      this.loaded = feature;
      if (this.#isStopped) this.#steps.stop(feature);
      return feature;
    });
    return this.#loading;
  }

  stop(): void {
    this.#isStopped = true;
    if (this.loaded !== undefined) this.#steps.stop(this.loaded);
  }
}
