// The step of a pass that copies the effective settings of topics. It remembers the settings that it could not copy.

import { ApiError } from '../../../../client/errors.ts';
import { topicOverridesOf } from '../../../core/config/config-layers.ts';
import { isExcludedTopicSetting } from '../../../core/config/copied-settings.ts';
import { decideMirroredSettings } from '../rules/controller/sync/mirrored-settings.ts';
import { defaultSettings, isTiered, planSettings, type SettingChanges } from '../rules/sync/settings-plan.ts';
import type { SyncProblem } from '../rules/sync/source-topic.ts';
import { mirrorProblem, sourceProblem } from '../source/source-problem.ts';
import { readSettings } from './source-reads.ts';
import { pagesOf, type SyncPass } from './sync-pass.ts';
import { wholeMirror } from '../rules/outcomes.ts';

const topicsPerRequest = 100;
/** The settings of a topic take about 2 KB. With more topics than this, each pass reads the next part of them. */
const topicsPerPass = 1_000;
const problemsMax = 100;

const tiering = 'remote.storage.enable';

export class SettingsSync {
  /** By topic, its settings that are not copied, each with the reason. */
  readonly #notCopied = new Map<string, string[]>();
  /** The index of the topic with which the next pass begins. */
  #position = 0;

  /** While a promotion waits, only its `urgent` topics are read. Returns one problem for each reason, because many topics share a setting. */
  async run(pass: SyncPass, topics: readonly string[], urgent: readonly string[]): Promise<SyncProblem[]> {
    const known = new Set(topics);
    for (const name of this.#notCopied.keys()) if (!known.has(name)) this.#notCopied.delete(name);
    if (this.#position >= topics.length) this.#position = 0;
    const next = topics.slice(this.#position, this.#position + topicsPerPass);
    const names = urgent.length > 0 ? urgent.filter((name) => known.has(name)) : next;
    for (const page of pagesOf(names, topicsPerRequest)) await this.#copy(pass, page);
    if (urgent.length === 0) this.#position += topicsPerPass;
    return this.#problems();
  }

  async #copy(pass: SyncPass, names: readonly string[]): Promise<void> {
    const answers = await readSettings(pass.source, names, pass.mirror);
    const image = pass.image();
    const mirrorSettings = pass.mirror.settings;
    const defaults = defaultSettings(pass.configs.layers(image));
    const changes = new Map<string, SettingChanges>();
    for (const [topic, settings] of answers) {
      if (settings instanceof ApiError) {
        this.#notCopied.set(topic, [sourceProblem(new ApiError(settings.code, 'the settings')).message]);
        continue;
      }
      const plan = planSettings(settings, {
        mirrorSettings,
        defaults,
        stored: topicOverridesOf(image, topic),
      });
      const reasons = [...plan.notCopied];
      if (settings.size === 0)
        reasons.push(
          'The source cluster does not serve DescribeConfigs, so the defaults of this cluster apply.',
        );
      const lacksTiering = isTiered(settings) && !pass.configs.topicConfig(image, topic).remoteStorageEnable;
      if (lacksTiering && !isExcludedTopicSetting(mirrorSettings, tiering))
        reasons.push(`${tiering}: the source is tiered, but all records of the copy are on the disks`);
      this.#notCopied.set(topic, reasons);
      if (plan.changes.size > 0) changes.set(topic, plan.changes);
    }
    if (changes.size === 0) return;
    const refused = await pass.propose((view) => decideMirroredSettings(view, { ...pass.origin, changes }));
    for (const { topic, message } of refused) this.#notCopied.get(topic)?.push(message);
  }

  #problems(): SyncProblem[] {
    const all = [...this.#notCopied].flatMap(([topic, reasons]) =>
      reasons.map((reason) => ({ topic, reason })),
    );
    const byReason = [...Map.groupBy(all, ({ reason }) => reason)].slice(0, problemsMax);
    return byReason.map(([reason, entries]) => {
      const { topic } = entries[0]!;
      const isSingle = entries.length === 1;
      const subject = isSingle ? `the topic ${topic}` : `${entries.length} topics, such as ${topic},`;
      const problem = mirrorProblem('setting-not-copied', `A setting of ${subject} is not copied. ${reason}`);
      return { ...problem, topic: isSingle ? topic : wholeMirror };
    });
  }
}
