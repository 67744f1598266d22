/**
 * The settings of brokers, topics, groups, mirrors and subscriptions in a build. Their definitions give the bounds. Samples go through the
 * validation of the build, and so find rules that no definition shows.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type * as configModule from '../../../../broker/config.ts';
import type {
  ConfigDefinition,
  ConfigType,
  ValidChoice,
  ValidFormat,
  ValidRange,
  ValidText,
} from '../../../../broker/core/config/config-definition.ts';
import type * as tablesModule from '../../../../broker/core/config/config-tables.ts';
import type * as validationModule from '../../../../broker/core/config/config-validation.ts';
import type * as valueModule from '../../../../broker/core/config/config-value.ts';
import { noConfigLayers } from '../../../../broker/core/config/effective-config.ts';
import type * as mirrorModule from '../../../../broker/core/config/tables/mirror-settings-table.ts';
import type { NamedOffer, Offer } from './offer.ts';

const numbers = ['-2', '-1', '0', '1', '32767', '60000', '2147483647'];
const texts = ['', 'a', 'a,b', 'a:1', 'org.example.A'];
/** After a change of the samples, write the lists again. */
const samples: Readonly<Record<ConfigType, readonly string[]>> = {
  boolean: ['true', 'FALSE'],
  short: numbers,
  int: numbers,
  long: [...numbers, '9223372036854775807'],
  double: ['0', '0.5', '1', '1e9'],
  string: texts,
  list: texts,
  class: texts,
  password: texts,
};

const changesOfScope = {
  'read-only': [],
  'per-broker': ['changes for one broker'],
  'cluster-wide': ['changes for one broker', 'changes for all brokers'],
} as const;

export function offerOfSetting(definition: ConfigDefinition, isAccepted: (text: string) => boolean): Offer {
  const valid: Partial<ValidRange & ValidChoice & ValidText & ValidFormat> = definition.valid ?? {};
  const limits = Object.entries({ minimum: valid.min, maximum: valid.max, maxLength: valid.bytesMax });
  const specials = [...Object.keys(valid.names ?? {}), ...(valid.or === undefined ? [] : [valid.or])];
  return {
    has: [
      ...('scope' in definition
        ? changesOfScope[definition.scope]
        : definition.synonyms.map(({ name }) => `the synonym ${name}`)),
      ...specials.map((value) => `the value ${value}`),
    ],
    accepts: samples[definition.type].filter(isAccepted),
    rules: [
      ...(definition.unsupported === undefined ? [] : ['only the default']),
      ...(valid.oneOf === undefined || valid.anyCase === true ? [] : ['exact case']),
    ],
    bounds: Object.fromEntries(limits.filter((entry): entry is [string, number] => entry[1] !== undefined)),
    ...(valid.oneOf && { choices: valid.oneOf }),
    ...(definition.default !== null && { default: definition.default }),
  };
}

type SettingKind = readonly [
  kind: string,
  table: ReadonlyMap<string, ConfigDefinition>,
  isAccepted: (name: string, text: string) => boolean,
];

/** The kinds that came with release 0.2.0. Their samples are checked by the definition alone, because most need other settings. */
async function laterKinds(root: string, tables: typeof tablesModule): Promise<readonly SettingKind[]> {
  // Earlier releases have the table in the second folder.
  const file = ['config/tables', 'mirror']
    .map((folder) => join(root, 'broker/core', folder, 'mirror-settings-table.ts'))
    .find((path) => existsSync(path));
  if (file === undefined) return [];
  const { mirrorSettingDefinitions } = (await import(file)) as typeof mirrorModule;
  const values = (await import(join(root, 'broker/core/config/config-value.ts'))) as typeof valueModule;
  const byKind = { mirror: mirrorSettingDefinitions, subscription: tables.subscriptionConfigs };
  return Object.entries(byKind).map(([kind, table]) => [
    kind,
    table,
    (name, text) => !('problem' in values.parseConfigValue(table.get(name)!, text)),
  ]);
}

export async function settingOffers(root: string): Promise<readonly NamedOffer[]> {
  // The first two releases have these files beside the metadata.
  const folder = ['config', 'metadata'].map((name) => join(root, 'broker/core', name)).find(existsSync)!;
  const tables = (await import(join(folder, 'config-tables.ts'))) as typeof tablesModule;
  const validation = (await import(join(folder, 'config-validation.ts'))) as typeof validationModule;
  const { ConfigError, loadConfig } = (await import(join(root, 'broker/config.ts'))) as typeof configModule;
  const starts = (name: string, text: string): boolean => {
    try {
      loadConfig({ flags: [`${name}=${text}`], environment: {}, file: undefined });
      return true;
    } catch (error) {
      if (error instanceof ConfigError) return false;
      throw error;
    }
  };
  const passes = (problemOf: typeof validation.topicConfigsProblem) => (name: string, text: string) =>
    problemOf(new Map([[name, text]]), noConfigLayers) === undefined;
  const kinds: readonly SettingKind[] = [
    ['broker', tables.brokerConfigs, starts],
    ['topic', tables.topicConfigs, passes(validation.topicConfigsProblem)],
    ['group', tables.groupConfigs, passes(validation.groupConfigsProblem)],
    ...(await laterKinds(root, tables)),
  ];
  return kinds.flatMap(([kind, table, isAccepted]) =>
    [...table].map(
      ([name, definition]): NamedOffer => [
        `setting ${kind} ${name}`,
        offerOfSetting(definition, (text) => isAccepted(name, text)),
      ],
    ),
  );
}
