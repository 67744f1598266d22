// Stores the settings that a mirror has read from its source. They pass the checks of AlterConfigs. Unlike there, a refused setting does
// not keep the other settings of its topic from being stored.

import { configRecord } from '../../../../../../common/protocol/generated/record/config-record.ts';
import { topicOverridesOf } from '../../../../../core/config/config-layers.ts';
import { topicConfigsProblem } from '../../../../../core/config/config-validation.ts';
import { isCopiedTopicSetting } from '../../../../../core/config/copied-settings.ts';
import { configResourceType, type ConfigValues } from '../../../../../core/metadata/configs.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import type { SettingChanges } from '../../sync/settings-plan.ts';
import type { SyncProblem } from '../../sync/source-topic.ts';
import { followsSource } from '../../sync/topic-plan.ts';
import type { ControllerView, ResourceValues } from '../../../../../core/controller/controller-view.ts';
import { schemasConfigError } from '../../../../registry/rules/controller/schemas-topic-rules.ts';
import {
  formerlyTieredRecords,
  tieredCompactionProblem,
} from '../../../../tiering/rules/tiered-compaction.ts';
import { nothingToSync, type SyncDecision, syncedMirror, type SyncOrigin } from './sync-origin.ts';

export interface MirroredSettingsCommand extends SyncOrigin {
  /** By the name of the topic. */
  readonly changes: ReadonlyMap<string, SettingChanges>;
}

export interface AcceptedSettings {
  /** All settings of the topic after the accepted changes. */
  readonly values: ConfigValues;
  readonly records: readonly MetadataRecord[];
  readonly problems: readonly SyncProblem[];
}

function withChanges(
  before: ConfigValues,
  changes: Iterable<readonly [string, string | null]>,
): ConfigValues {
  const values = new Map(before);
  for (const [name, value] of changes) {
    if (value === null) values.delete(name);
    else values.set(name, value);
  }
  return values;
}

const refusalOf = (view: ControllerView, values: ResourceValues): string | undefined =>
  topicConfigsProblem(values.after, view.configs.layers(view.image), values.before) ??
  schemasConfigError(view, values)?.errorMessage ??
  tieredCompactionProblem(view, values);

/** Of changes that exclude each other, the earlier one in `changes` is accepted. The topic need not exist yet. */
export function acceptSettings(
  view: ControllerView,
  topic: string,
  changes: SettingChanges,
): AcceptedSettings {
  const resource = { type: configResourceType.topic, name: topic };
  const before = topicOverridesOf(view.image, topic);
  const problems: SyncProblem[] = [];
  let values = withChanges(before, changes);
  if (refusalOf(view, { resource, before, after: values }) !== undefined) {
    values = before;
    for (const change of changes) {
      const after = withChanges(values, [change]);
      const refusal = refusalOf(view, { resource, before, after });
      if (refusal === undefined) values = after;
      else problems.push({ cause: 'setting-not-copied', topic, message: `${change[0]}: ${refusal}` });
    }
  }
  const records: MetadataRecord[] = [];
  for (const name of changes.keys()) {
    const value = values.get(name) ?? null;
    if (value === (before.get(name) ?? null)) continue;
    records.push({
      type: 'ConfigRecord',
      value: configRecord({ resourceType: resource.type, resourceName: topic, name, value }),
    });
  }
  records.push(...formerlyTieredRecords(view, { resource, before, after: values }));
  return { values, records, problems };
}

export function decideMirroredSettings(view: ControllerView, command: MirroredSettingsCommand): SyncDecision {
  const mirror = syncedMirror(view, command);
  if (mirror === undefined) return nothingToSync;
  const accepted = [...command.changes].flatMap(([name, changes]) => {
    const topic = view.image.topics.visibleByName.get(name);
    if (topic === undefined || !followsSource(topic, mirror.name)) return [];
    const copied = [...changes].filter(([setting]) => isCopiedTopicSetting(mirror.settings, setting));
    return [acceptSettings(view, name, new Map(copied))];
  });
  return {
    records: accepted.flatMap(({ records }) => records),
    response: accepted.flatMap(({ problems }) => problems),
  };
}
