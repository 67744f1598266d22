/** Suggests the topic, group or setting that a mistyped name probably means. The cluster lists only names that the user may see. */
import { nearestName } from '../common/base/text/nearest-name.ts';
import { inBaseUnit, unitOfSetting } from '../common/base/text/typed-amounts.ts';
import { groupsOn } from '../client/admin/bulk.ts';
import { listTopics } from '../client/admin/topics.ts';
import type { Cluster } from '../client/cluster.ts';
import { KafkaClientError } from '../client/errors.ts';
import { CommandError, explain, missingNameLine, oneLine } from './terminal/failure.ts';

/** A shorter name is similar to every other short name. */
const nameLengthMin = 3;
/** Each suggestion lists the names again, so only the first lines of a failure get one. */
const linesMax = 3;

async function namesOf(cluster: Cluster, kind: string): Promise<string[]> {
  if (kind === 'topic') return (await listTopics(cluster)).map(({ name }) => name);
  const { brokers } = await cluster.metadata([]);
  const lists = await Promise.all(brokers.map(async ({ nodeId }) => groupsOn(await cluster.node(nodeId))));
  return lists.flatMap(({ groups }) => groups.map(({ groupId }) => groupId));
}

/** Returns a question to append to a message. It is empty without a similar name, or if the cluster does not answer. */
export async function suggestionFor(cluster: Cluster, kind: string, name: string): Promise<string> {
  if (name.length < nameLengthMin) return '';
  try {
    const others = (await namesOf(cluster, kind)).filter((other) => other !== name);
    const nearest = nearestName(name, others);
    return nearest === undefined ? '' : `. Did you mean ${oneLine(nearest)}?`;
  } catch (error) {
    if (error instanceof KafkaClientError) return '';
    throw error;
  }
}

/** A broker suggests only the name retention.ms for retention.hours=24. With the same number, that would delete all records. */
function withConvertedValues(message: string, settings: unknown): string {
  return message.replace(/(?<=config name: (\S+)\. Did you mean )\S+(?=\?)/g, (meant, name: string) => {
    const value: unknown = settings instanceof Map ? settings.get(name) : undefined;
    const converted = inBaseUnit(name);
    if (typeof value !== 'string' || converted === undefined) return meant;
    if (unitOfSetting(meant) !== unitOfSetting(converted.name)) return meant;
    return `${meant}=${value}${/^[\d.]+$/.test(value) ? converted.unit : ''}`;
  });
}

/** Returns the failure of a command, with suggestions for the names that it did not find. `settings` is its option `--config`. */
export async function withSuggestions(cluster: Cluster, error: unknown, settings: unknown): Promise<unknown> {
  const message = explain(error) ?? '';
  const lines = withConvertedValues(message, settings).split('\n');
  for (const [at, line] of lines.slice(0, linesMax).entries()) {
    const [problem, kind, name] = missingNameLine.exec(line) ?? [];
    const suggestion = problem === undefined ? '' : await suggestionFor(cluster, kind!, name!);
    if (suggestion !== '') lines[at] = `${problem}${suggestion}`;
  }
  return lines.join('\n') === message ? error : new CommandError(lines.join('\n'));
}
