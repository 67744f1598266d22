/** docs/reference/settings.md: every configuration of brokers, topics, groups and mirrors, from their definitions. */
import {
  type BrokerConfigDefinition,
  type ConfigDefinition,
  meaningOf,
  type OverridableConfigDefinition,
} from '../broker/core/config/config-definition.ts';
import { brokerConfigs, groupConfigs, topicConfigs } from '../broker/core/config/config-tables.ts';
import { mirrorSettingDefinitions } from '../broker/core/config/tables/mirror-settings-table.ts';
import { code, type GeneratedPage, table } from './generated-page.ts';

function validText({ valid }: ConfigDefinition): string {
  if (valid === undefined) return '';
  if ('oneOf' in valid) return valid.oneOf.map(code).join(', ');
  if ('format' in valid && valid.format === 'offset-reset')
    return ['latest', 'earliest', 'by_duration:PnDTnHnMn.nS'].map(code).join(', ');
  if ('format' in valid) return code('*') + ' or partition:broker pairs';
  if ('bytesMax' in valid) return `at most ${valid.bytesMax} bytes`;
  const { min, max, or } = valid;
  const range =
    min !== undefined && max !== undefined
      ? `${min} to ${max}`
      : min !== undefined
        ? `at least ${min}`
        : `at most ${max}`;
  return or === undefined ? range : `${range}, or ${or}`;
}

function defaultText({ default: text }: ConfigDefinition): string {
  if (text === null) return 'not set';
  return text === '' ? 'empty' : code(text);
}

const shared = (definition: ConfigDefinition): string[] => [
  code(definition.name),
  definition.type,
  defaultText(definition),
  validText(definition),
];

function brokerRow(definition: BrokerConfigDefinition): string[] {
  return [...shared(definition), definition.scope, meaningOf(definition)];
}

function overridableRow(definition: OverridableConfigDefinition): string[] {
  const synonyms = definition.synonyms.map(({ name }) => code(name)).join(', ');
  return [...shared(definition), synonyms, meaningOf(definition)];
}

/** Many unused settings share their reason. A default matters only where no other value is accepted. */
function unusedTable(definitions: readonly ConfigDefinition[]): string {
  const nameOf = (definition: ConfigDefinition): string =>
    definition.unsupported === undefined || definition.default === null
      ? code(definition.name)
      : code(`${definition.name}=${definition.default}`);
  const rows = Array.from(Map.groupBy(definitions, meaningOf), ([meaning, group]) => [
    meaning,
    group.map(nameOf).join(', '),
  ]);
  return table(['In Caudal', 'Settings'], rows);
}

function body(): string {
  const broker = [...brokerConfigs.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const brokerTable = (definitions: readonly BrokerConfigDefinition[]): string =>
    table(['Name', 'Type', 'Default', 'Valid values', 'Update mode', 'Meaning'], definitions.map(brokerRow));
  const overridable = (definitions: Iterable<OverridableConfigDefinition>): string[][] =>
    [...definitions].sort((a, b) => (a.name < b.name ? -1 : 1)).map(overridableRow);
  return [
    '## Topics',
    '',
    table(
      ['Name', 'Type', 'Default', 'Valid values', 'Broker setting', 'Meaning'],
      overridable(topicConfigs.values()),
    ),
    '',
    '## Groups',
    '',
    table(
      ['Name', 'Type', 'Default', 'Valid values', 'Broker setting', 'Meaning'],
      overridable(groupConfigs.values()),
    ),
    '',
    '## Mirrors',
    '',
    table(
      ['Name', 'Type', 'Default', 'Valid values', 'Meaning'],
      [...mirrorSettingDefinitions.values()].map((definition) => [
        ...shared(definition),
        meaningOf(definition),
      ]),
    ),
    '',
    '## Brokers',
    '',
    brokerTable(broker.filter(({ documentation }) => documentation !== '')),
    '',
    '## Broker settings of Apache Kafka that Caudal does not use',
    '',
    'Configuration files for Kafka may contain these settings. Settings without an effect are accepted, and DescribeConfigs',
    'returns them. Settings for missing security features are rejected, unless the value is the default or empty.',
    'Types, defaults and valid values are those of Kafka.',
    '',
    unusedTable(broker.filter(({ documentation }) => documentation === '')),
  ].join('\n');
}

export const configPage: GeneratedPage = { file: 'reference/settings.md', body };
