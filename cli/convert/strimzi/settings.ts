/**
 * Converts the settings of brokers and topics, and checks them with the code of the broker. An invalid value is never dropped: the
 * default in its place could delete records earlier, or acknowledge them with fewer copies.
 */
import { ConfigError, loadConfig } from '../../../broker/config.ts';
import type { ConfigDefinition } from '../../../broker/core/config/config-definition.ts';
import { brokerConfigDefinition, topicConfigs } from '../../../broker/core/config/config-tables.ts';
import {
  brokerConfigProblem,
  topicConfigProblem,
  topicConfigsProblem,
} from '../../../broker/core/config/config-validation.ts';
import { noConfigLayers } from '../../../broker/core/config/effective-config.ts';
import { asksForProtection, isAboutSecurity } from '../../../broker/core/config/foreign-settings.ts';
import type { ConversionResult } from '../result.ts';
import { isValues, type SourceField, UnconvertibleError, type Values } from '../source-field.ts';

export type ConvertedSettings = Record<string, string | number>;

/** Strimzi does not pass these settings to its brokers. In Caudal they would take effect, and could open the cluster. */
const ignoredByStrimzi =
  /^(listeners|advertised\.|broker\.|listener\.|host\.name|port|inter\.broker\.listener\.name|sasl\.|ssl\.|security\.|password\.|log\.dir|authorizer\.|super\.user|node\.id|process\.roles|controller\.|metadata\.log\.dir)/;
const passedByStrimzi =
  /^(sasl\.server\.max\.receive\.size|ssl\.(cipher\.suites|protocol|enabled\.protocols|secure\.random\.implementation)|broker\.(session\.timeout|heartbeat\.interval)\.ms|controller\.(socket\.timeout|quorum\.(election\.backoff\.max|election\.timeout|fetch\.timeout))\.ms)$/;

/** Strimzi also passes these settings of one listener. It calls the listener NAME-PORT. */
const limitsOfListener = ['connections.max.reauth.ms', 'max.connections', 'max.connection.creation.rate'];

/** Returns our name for each such setting of these listeners, by Strimzi's name. */
const listenerSettingNames = (listeners: readonly Values[]): ReadonlyMap<string, string> =>
  new Map(
    listeners.flatMap(({ name, port }) =>
      limitsOfListener.map((limit): [string, string] => [
        `listener.name.${String(name)}-${String(port)}.${limit}`,
        `listener.name.${String(name)}.${limit}`,
      ]),
    ),
  );

/** Our resources take integers and text. */
function settingValue(field: SourceField): string | number {
  const value = field.take();
  const parts: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (parts.some((part) => isValues(part))) throw new UnconvertibleError(field, 'must be a single value');
  const text = parts.join(',');
  if (text.includes('${')) throw new UnconvertibleError(field, 'has a variable; write its value');
  return typeof value === 'number' && Number.isSafeInteger(value) ? value : text;
}

interface SettingTable {
  /** Our names of the settings that Strimzi calls otherwise. */
  readonly renamed?: ReadonlyMap<string, string>;
  definitionOf(name: string): ConfigDefinition | undefined;
  problemOf(name: string, text: string): string | undefined;
}

function convertSettings(
  result: ConversionResult,
  fields: readonly SourceField[],
  table: SettingTable,
): ConvertedSettings {
  const settings: ConvertedSettings = {};
  for (const field of fields) {
    const key = table.renamed?.get(field.key) ?? field.key;
    // Kafka 3.6 has split this limit in two.
    const names = /^(log\.)?message\.timestamp\.difference\.max\.ms$/.test(key)
      ? ['before', 'after']
          .map((side) => key.replace('difference', side))
          .filter((name) => !fields.some((other) => other.key === name))
      : [key];
    const value = settingValue(field);
    const text = String(value);
    for (const name of names) {
      const definition = table.definitionOf(name);
      if (definition === undefined) {
        if (asksForProtection(name, text) || isAboutSecurity(name, text) || /(^|\.)quota\./.test(name))
          throw new UnconvertibleError(field, 'asks for a protection that Caudal does not have');
        result.drop(field, 'Caudal has no such setting');
      } else if (definition.noEffect !== undefined) {
        result.drop(field, `it has no effect, because ${definition.noEffect}`);
      } else {
        const problem = table.problemOf(name, text);
        if (problem !== undefined) throw new UnconvertibleError(field, problem.replace(/\.$/, ''));
        settings[name] = value;
      }
    }
  }
  return settings;
}

export function topicSettings(result: ConversionResult, config: SourceField): ConvertedSettings {
  const settings = convertSettings(result, config.entries(), {
    definitionOf: (name) => topicConfigs.get(name),
    problemOf: topicConfigProblem,
  });
  const texts = new Map(Object.entries(settings).map(([name, value]) => [name, String(value)]));
  const problem = topicConfigsProblem(texts, noConfigLayers);
  if (problem !== undefined) throw new UnconvertibleError(config, problem);
  if (texts.get('remote.storage.enable') === 'true')
    result.note(
      config.at('remote.storage.enable'),
      'all records stay on the volumes until the BrokerCluster has spec.bucket',
    );
  return settings;
}

function isForBrokers(result: ConversionResult, field: SourceField): boolean {
  const { key, value } = field;
  if (key.startsWith('listener.name.') && limitsOfListener.some((limit) => key.endsWith(`.${limit}`))) {
    result.drop(field, 'the output has no listener with this name and port');
  } else if (ignoredByStrimzi.test(key) && !passedByStrimzi.test(key)) {
    result.drop(field, 'Strimzi ignores it too');
  } else if (key.startsWith('config.providers')) {
    result.drop(field, 'no converted setting has a variable');
  } else if (key === 'allow.everyone.if.no.acl.found' && /true/i.test(String(value))) {
    field.take();
    result.leaveOut(
      field,
      'it would open each topic and group whose rules have not arrived yet. Add it when all Users are ready',
    );
  } else return true;
  return false;
}

export function brokerSettings(
  result: ConversionResult,
  config: SourceField,
  listeners: readonly Values[],
): ConvertedSettings {
  const renamed = listenerSettingNames(listeners);
  const fields = config.entries().filter((field) => renamed.has(field.key) || isForBrokers(result, field));
  const settings = convertSettings(result, fields, {
    renamed,
    definitionOf: brokerConfigDefinition,
    problemOf: brokerConfigProblem,
  });
  try {
    loadConfig({ flags: [], environment: {}, file: settings });
  } catch (error) {
    if (error instanceof ConfigError) throw new UnconvertibleError(config, error.problems.join('; '));
    throw error;
  }
  // The volumes were sized for the default of Kafka.
  if (!['ms', 'minutes', 'hours'].some((unit) => `log.retention.${unit}` in settings)) {
    settings['log.retention.hours'] = 168;
    result.remarks.push({
      path: ['spec', 'config', 'log.retention.hours'],
      text: 'the default of Kafka; that of Caudal is two weeks',
    });
  }
  return settings;
}
