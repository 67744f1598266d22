/** The lines about mirrors in `caudal topic describe` and `caudal cluster status`. */
import { printable } from '../../common/base/printable.ts';
import { hasLeftMirror, type MirrorView, mirrorsIfAny, viewOfTopics } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { KafkaClientError } from '../../client/errors.ts';
import { remarksText } from './remarks.ts';
import { commandText, counted, lagText, phaseTexts } from './words.ts';

/** People run these commands without the right to describe mirrors, and while the controller is down. They then show no mirror. */
export const mirrorsToMention = (cluster: Cluster): Promise<MirrorView[]> =>
  mirrorsIfAny(cluster).catch((error: unknown) => {
    if (error instanceof KafkaClientError) return [];
    throw error;
  });

export interface TopicMirrorMention {
  readonly text: string;
  readonly value: object;
}

/** A promoted or stopped topic without problems has no text, so that the output equals that of kafka-topics again. */
export function topicMention(
  mirrors: readonly MirrorView[],
  topicName: string,
): TopicMirrorMention | undefined {
  const whole = mirrors.find(({ topics }) => topics.some(({ name }) => name === topicName));
  if (whole === undefined) return undefined;
  const { name, topics, problems: all, lagRecords, lagMs } = viewOfTopics(whole, [topicName]);
  const topic = topics[0]!;
  const isCopied = !hasLeftMirror(topic);
  const problems = all.filter((problem) => isCopied || problem.topic !== null);
  const lag = isCopied ? `, lag ${lagText(topic)}` : '';
  const line = `\nMirror ${printable(name)}: ${phaseTexts(whole)(topic)}${lag}. See ${commandText('describe', name)}.\n`;
  return {
    text:
      isCopied || problems.length > 0 ? line + remarksText(problems, { isWide: false, adviseOn: name }) : '',
    value: { name, phase: topic.phase, lagRecords, lagMs, problems },
  };
}

export const mirrorSummary = (mirror: MirrorView): object => ({
  name: mirror.name,
  state: mirror.state,
  source: mirror.configs['bootstrap.servers'] ?? null,
  sourceClusterId: mirror.sourceClusterId,
  topicCount: mirror.topics.length,
  lagRecords: mirror.lagRecords,
  lagMs: mirror.lagMs,
  problemCount: mirror.problems.length,
});

export function mirrorStatusLine(mirror: MirrorView): string {
  const { name, state, topics, problems } = mirror;
  const lag = topics.every(hasLeftMirror) ? '' : `, lag ${lagText(mirror)}`;
  const causes = [...new Set(problems.map(({ cause }) => cause))].join(', ');
  const hint = causes === '' ? '' : ` It needs attention (${causes}): see ${commandText('describe', name)}.`;
  return `${printable(`Mirror ${name}: ${state}, ${counted(topics.length, 'topic')}${lag}.${hint}`)}\n`;
}
