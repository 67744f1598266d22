/** `caudal broker describe`, `alter` and `log-level`: the settings of one broker, or the defaults of all brokers. */
import { brokerSettingNameProblem } from '../../broker/offline/setting-names.ts';
import { parseJavaProperties, PropertiesError } from '../../common/base/text/java-properties.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import type { LogLevel } from '../../common/port/logger.ts';
import { describeCluster } from '../../client/admin/cluster-description.ts';
import { alterConfigs, describeConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { configChangeOf, type ConfigOptions } from '../config-change.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { confirmExpiry } from '../topic/expiry-question.ts';

/** The id of a broker, or the defaults of all brokers. */
export type BrokerChoice = number | 'default';

export interface BrokerDescribeOptions {
  readonly all: boolean;
  readonly output: OutputForm;
}

export interface BrokerAlterOptions extends ConfigOptions {
  readonly configFile?: string;
  readonly allowUnknown: boolean;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

const resourceNameOf = (broker: BrokerChoice): string => (broker === 'default' ? '' : String(broker));

/** Rejects for an unknown id, because the cluster would store its settings without a complaint. */
async function isActive(cluster: Cluster, id: number): Promise<boolean> {
  const broker = (await describeCluster(cluster)).brokers.find((one) => one.id === id);
  if (broker === undefined) throw new CommandError(`there is no broker ${id}; see \`caudal cluster status\``);
  return !broker.isFenced;
}

async function requireActive(cluster: Cluster, id: number): Promise<void> {
  if (!(await isActive(cluster, id)))
    throw new CommandError(`broker ${id} is fenced, and only the broker itself can answer; start it`);
}

export async function describeCommand(
  cluster: Cluster,
  broker: BrokerChoice,
  { all, output }: BrokerDescribeOptions,
): Promise<void> {
  if (broker !== 'default') await requireActive(cluster, broker);
  const name = resourceNameOf(broker);
  const found = await describeConfigs(cluster, 'broker', [name], { rejectsErrors: true, withSynonyms: true });
  const settings = (found.get(name) ?? [])
    .filter(({ source }) => all || source !== 'default')
    .map(({ name: key, value, source, isSensitive }) => ({ name: key, value, source, isSensitive }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  const rows = settings.map((one) => [
    one.name,
    one.source,
    one.value ?? (one.isSensitive ? '(hidden)' : '-'),
  ]);
  const text = await render(output, {
    value: settings,
    names: () => settings.map((one) => one.name),
    text: () => table(['SETTING', 'SOURCE', 'VALUE'], rows),
  });
  process.stdout.write(text);
}

function settingsIn(file: string | undefined): [key: string, value: string][] {
  try {
    return file === undefined ? [] : Object.entries(parseJavaProperties(readTextFile(file)));
  } catch (error) {
    throw error instanceof PropertiesError ? new UsageError(`${file}: ${error.message}`) : error;
  }
}

function requireKnown(name: string): void {
  const problem = brokerSettingNameProblem(name);
  if (problem === undefined) return;
  const sentence = problem.endsWith('?') ? problem : `${problem}.`;
  throw new CommandError(`${sentence} If the name is right, add --allow-unknown`);
}

export async function alterCommand(
  cluster: Cluster,
  broker: BrokerChoice,
  options: BrokerAlterOptions,
): Promise<void> {
  const { dryRun, output } = options;
  const change = configChangeOf({
    ...options,
    config: new Map([...settingsIn(options.configFile), ...(options.config ?? [])]),
  });
  if (!options.allowUnknown) for (const name of [...change.set.keys(), ...change.remove]) requireKnown(name);
  const atBroker = broker !== 'default' && (await isActive(cluster, broker));
  const resource = { type: 'broker', name: resourceNameOf(broker) } as const;
  await confirmExpiry(cluster, broker === 'default' ? {} : { brokerId: broker }, change, options);
  await cluster.retry(() => alterConfigs(cluster, resource, change, { validateOnly: dryRun, atBroker }));
  const subject = broker === 'default' ? 'the defaults of all brokers' : `broker ${broker}`;
  const text = `${dryRun ? 'Would alter' : 'Altered'} ${subject}.`;
  await report(output, [{ name: String(broker), text, value: { altered: !dryRun } }], []);
}

export async function logLevelCommand(
  cluster: Cluster,
  { id, level }: { readonly id: number; readonly level: LogLevel | undefined },
  output: OutputForm,
): Promise<void> {
  await requireActive(cluster, id);
  const name = String(id);
  if (level !== undefined) {
    const change = { set: new Map([['root', level.toUpperCase()]]), remove: [] };
    await alterConfigs(cluster, { type: 'broker-logger', name }, change, { atBroker: true });
  }
  const loggers = await describeConfigs(cluster, 'broker-logger', [name], { rejectsErrors: true });
  const current =
    loggers
      .get(name)
      ?.find((one) => one.name === 'root')
      ?.value?.toLowerCase() ?? 'unknown';
  const text = `The log level of broker ${id} is ${current}${level === undefined ? '' : ' until it stops'}.`;
  await report(output, [{ name, text, value: { level: current } }], []);
}
