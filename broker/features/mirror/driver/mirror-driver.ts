// The work of the active controller for all mirrors. Every node keeps a watch for each mirror, because any may become the active controller.

import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import {
  mirrorNamed,
  mirrorSettingsResourceType,
  mirrorsIn,
} from '../../../core/metadata/feature-records/mirrors.ts';
import { MirrorReports } from '../rules/control/mirror-reports.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import type { DriverContext } from './driver-context.ts';
import { MirrorSurvey } from './mirror-survey.ts';
import { MirrorWatch } from './mirror-watch.ts';

export class MirrorDriver implements MirrorWorker {
  readonly #context: DriverContext;
  readonly #watches = new Map<string, MirrorWatch>();

  constructor(context: DriverContext) {
    this.#context = context;
    for (const { name } of mirrorsIn(context.metadata.image())) this.#update(name);
  }

  /** Asks the brokers about a mirror now, and waits at most `waitMs` for the slowest one. */
  async reports(name: string, waitMs: number): Promise<MirrorReports> {
    return (await this.#watches.get(name)?.survey(waitMs)) ?? new MirrorReports([]);
  }

  /** Resolves when the metadata has the failures that these reports tell. */
  async storeFailures(name: string, reports: MirrorReports): Promise<void> {
    await this.#watches.get(name)?.storeFailures(reports);
  }

  /** Asks the leaders of `cutTopics` for their cuts. The first question with a `cutPlanId` begins their search. */
  cutReports(name: string, cutPlanId: number, cutTopics: string[], waitMs: number): Promise<MirrorReports> {
    return new MirrorSurvey(this.#context, name, { cutPlanId, cutTopics }).run(waitMs);
  }

  /** Returns the answers to the last survey, and asks nobody. Undefined unless this node is the active controller, and has surveyed. */
  lastReports(name: string): MirrorReports | undefined {
    return this.#context.isActiveController() ? this.#watches.get(name)?.lastReports : undefined;
  }

  onMetadata({ configs, topics }: MetadataDelta): void {
    for (const { type, name } of configs.changedResources)
      if (type === mirrorSettingsResourceType) this.#update(name);
    for (const { after: topic } of topics.changed.values()) {
      const { mirror } = topic;
      if (mirror !== undefined) this.#watches.get(mirror.mirror)?.onTopic({ ...topic, mirror });
    }
  }

  #update(name: string): void {
    if (this.#context.tasks.isStopped) return;
    if (mirrorNamed(this.#context.metadata.image(), name) === undefined) {
      this.#watches.get(name)?.close();
      this.#watches.delete(name);
    } else if (!this.#watches.has(name)) this.#watches.set(name, new MirrorWatch(this.#context, name));
  }

  close(): void {
    this.#watches.clear();
    this.#context.calls.close();
  }
}
