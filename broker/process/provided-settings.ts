// Resolves the variables of `config.providers` in the settings of a start. Any value of a provider may be a secret, so errors show its
// variable instead, and DescribeConfigs hides the settings with free text.

import { ConfigError, type ConfigInput, givenSettings, type LoadedConfig, type Setting } from '../config.ts';
import { brokerConfigDefinition } from '../core/config/config-tables.ts';
import { ConfigProviders, ProviderError } from '../../common/os/config-providers.ts';

/** Shorter texts, such as `1`, are also in the other words of a message. */
const secretLengthMin = 4;

/** A number, a boolean or a choice is no secret, and tools need settings such as `min.insync.replicas`. */
function isFreeText(key: string): boolean {
  const { type = 'string', valid } = brokerConfigDefinition(key) ?? {};
  return ['string', 'list', 'class'].includes(type) && (valid === undefined || !('oneOf' in valid));
}

/** A message may have the whole value, or one item of a list. */
function withoutValues(problem: string, values: ReadonlyMap<string, string>): string {
  const parts = [...values]
    .flatMap(([variable, value]) =>
      [value, ...value.split(',')].map((part) => [part.trim(), variable] as const),
    )
    .filter(([part]) => part.length >= secretLengthMin)
    .sort(([one], [other]) => other.length - one.length);
  if (parts.length === 0) return problem;
  const variableOf = new Map(parts);
  return problem.replaceAll(
    new RegExp(parts.map(([part]) => RegExp.escape(part)).join('|'), 'g'),
    (part) => variableOf.get(part)!,
  );
}

/** Rejects like `load`, and with ConfigError for variables without a value. */
export async function withProviders(
  input: ConfigInput,
  load: (input: ConfigInput) => Promise<LoadedConfig>,
): Promise<LoadedConfig> {
  const effective = new Map(givenSettings(input).map((setting) => [setting.key, setting]));
  const providers = new ConfigProviders(new Map([...effective].map(([key, { text }]) => [key, text])));
  const resolved = new Map<string, Setting>();
  const problems: string[] = [];
  for (const [key, setting] of effective) {
    const { text, source } = setting;
    if (!providers.hasVariable(text)) continue;
    try {
      resolved.set(key, { ...setting, text: providers.resolve(text) });
    } catch (error) {
      if (!(error instanceof ProviderError)) throw error;
      problems.push(`${source}: ${key}: ${error.message}`);
    }
  }
  if (problems.length > 0) throw new ConfigError(problems);
  // A variable in a setting that another source overrides is not resolved.
  const substitute = (setting: Setting): Setting | undefined =>
    providers.hasVariable(setting.text) ? resolved.get(setting.key) : setting;
  try {
    const loaded = await load({ ...input, substitute });
    const hidden = new Set(resolved.keys().filter(isFreeText));
    return { ...loaded, static: Object.assign(new Map(loaded.static), { hidden }) };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError(error.problems.map((problem) => withoutValues(problem, providers.values)));
  }
}

/** For settings of a remote caller. Those with a variable are left out, because only a start may read their values. */
export function withoutVariables(settings: Readonly<Record<string, string>>): Record<string, string> {
  const entries = Object.entries(settings);
  const providers = new ConfigProviders(new Map(entries));
  return Object.fromEntries(entries.filter(([, text]) => !providers.hasVariable(text)));
}
