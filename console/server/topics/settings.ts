/** The routes of the settings of a topic. */
import { alterTopicConfigs, type ConfigEntry, describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import {
  type TopicSetting,
  topicSettingsChangeSchema,
  topicSettingsSchema,
} from '../../api/topic-changes.ts';
import { topicParamsSchema } from '../../api/topics.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { known, untilShown } from './lookup.ts';
import { refuseIfOwned } from './owner.ts';

/** A default may come from a broker setting in another unit, such as log.retention.hours. */
const otherUnitsMs: Readonly<Record<string, number>> = { hours: 3_600_000, minutes: 60_000 };

function defaultOf({ value, source, synonyms = [] }: ConfigEntry): string | undefined {
  if (source !== 'topic') return value ?? undefined;
  const next = synonyms.find((one) => one.source !== 'topic' && one.value !== null);
  if (next === undefined) return undefined;
  const unitMs = otherUnitsMs[next.name.split('.').at(-1)!];
  return unitMs === undefined ? next.value! : String(Math.max(-1, Number(next.value) * unitMs));
}

async function settingsOf(cluster: Cluster, topic: string): Promise<TopicSetting[]> {
  const found = await describeTopicConfigs(cluster, [topic], { rejectsErrors: true, withSynonyms: true });
  return (found.get(topic) ?? [])
    .map((entry) => ({
      name: entry.name,
      isOverridden: entry.source === 'topic',
      ...known({ value: entry.value ?? undefined, defaultValue: defaultOf(entry) }),
    }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}

export function topicSettingsRoutes(routes: Routes): void {
  const common = { path: '/topics/:topic/settings', params: topicParamsSchema };
  routes.json({
    ...common,
    method: 'GET',
    operationId: 'getTopicSettings',
    summary: 'List the settings of a topic, with their defaults',
    writes: false,
    response: topicSettingsSchema,
    handle: async ({ cluster, params }) => ({ settings: await settingsOf(cluster, params.topic) }),
  });
  routes.json({
    ...common,
    method: 'PATCH',
    operationId: 'changeTopicSettings',
    summary: 'Change some settings of a topic',
    description: 'All changes are made, or none.',
    writes: true,
    body: topicSettingsChangeSchema,
    async handle({ cluster, params: { topic }, body: { set = {}, reset = [], force } }) {
      const both = reset.find((name) => Object.hasOwn(set, name));
      if (both !== undefined) throw new HttpError(400, `${both} is in set and in reset.`);
      await refuseIfOwned(cluster, topic, force);
      await alterTopicConfigs(cluster, topic, { set: new Map(Object.entries(set)), remove: reset });
      await untilShown(async () =>
        (await settingsOf(cluster, topic)).every(({ name, value, isOverridden }) =>
          Object.hasOwn(set, name)
            ? isOverridden && value === set[name]
            : !isOverridden || !reset.includes(name),
        ),
      );
    },
  });
}
