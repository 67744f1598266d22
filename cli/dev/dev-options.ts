/** The options of `caudal dev`, and the checks that run before any broker starts. */
import type { NewTopic } from '../../client/admin/admin.ts';
import { UsageError } from '../terminal/failure.ts';

export interface DevOptions {
  readonly brokers: number;
  readonly port?: number;
  readonly dataDir?: string;
  /** Numbers of partitions by topic name. */
  readonly topic?: ReadonlyMap<string, string>;
  /** Values by `TOPIC:KEY`. */
  readonly topicConfig?: ReadonlyMap<string, string>;
  readonly set?: ReadonlyMap<string, string>;
  /** Passwords by user name. */
  readonly user?: ReadonlyMap<string, string>;
  readonly tls: boolean;
  readonly control: boolean;
  readonly console?: boolean;
  readonly consolePort?: number;
  readonly registry?: boolean;
  readonly registryPort?: number;
  readonly demo?: boolean;
  /** In milliseconds. */
  readonly timeout?: number;
  readonly output: 'text' | 'json';
}

/** With another value of such a setting, the printed addresses or folders would be wrong. */
const ownSetting =
  /^((advertised\.)?listeners|log\.dirs?|(node|broker)\.id|process\.roles|admin\.listener|caudal\.registry\.(security\.)?listener|listener\.security\.protocol\.map|inter\.broker\.listener\.name|controller\.(listener\.names|quorum\.(voters|bootstrap\.servers)))$/;
const partitionsMax = 0x7fffffff;

/** A topic survives the loss of a broker, if there are enough of them. */
export const replicasFor = (brokers: number): number => Math.min(brokers, 3);

/** Throws UsageError. */
export function checkOptions({ set, user, control, output }: DevOptions): void {
  if (control && output !== 'json') throw new UsageError('--control needs --output json');
  for (const key of set?.keys() ?? [])
    if (ownSetting.test(key))
      throw new UsageError(`${key} is set by \`caudal dev\`; for another value, use \`caudal broker\``);
  for (const [name, password] of user ?? []) {
    if (!/^[\w.@-]+$/.test(name))
      throw new UsageError(`user ${name}: a name has letters a-z and A-Z, digits, dot, @, _ and -`);
    if (password === '') throw new UsageError(`user ${name}: the password is empty`);
  }
}

/** Throws UsageError. */
export function topicsOf({ topic, topicConfig, set, brokers, dataDir }: DevOptions): readonly NewTopic[] {
  // The cluster in a data folder may have one replica as its default.
  const usesDefault = dataDir === undefined || set?.has('default.replication.factor') === true;
  const replicationFactor = usesDefault ? -1 : replicasFor(brokers);
  const topics = [...(topic ?? [])].map(([name, text]) => {
    const partitions = Number(text);
    if (!/^[1-9]\d*$/.test(text) || partitions > partitionsMax)
      throw new UsageError(`topic ${name}: "${text}" is not a number of partitions, 1 or more`);
    return { name, partitions, replicationFactor, configs: new Map<string, string>() };
  });
  for (const [both, value] of topicConfig ?? []) {
    const [, name, key = ''] = /^([^:]+):(.+)$/.exec(both) ?? [];
    const found = topics.find((one) => one.name === name);
    if (found === undefined)
      throw new UsageError(`--topic-config ${both}: it must be NAME:KEY=VALUE, with a NAME of --topic`);
    found.configs.set(key, value);
  }
  return topics;
}
