/** `caudal topic delete` */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { deleteShownTopic, deleteTopics, type TopicResult } from '../../client/admin/admin.ts';
import type { Cluster } from '../../client/cluster.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import type { DeleteOptions } from '../delete-options.ts';
import { canAsk, confirmed } from '../terminal/confirm.ts';
import { CommandError, patternHint } from '../terminal/failure.ts';
import { type Failed, type Outcome, report } from '../terminal/outcome.ts';
import { undeleteMs } from '../../client/admin/deleted-topics.ts';
import { durationText } from '../cluster/status-text.ts';
import { keepsNoTopics } from './deleted.ts';
import { mentionKeptRecords } from './kept-notice.ts';

/** The brokers never keep their internal topics. */
const isInternal = (name: string): boolean => name.startsWith('__');

export async function deleteCommand(
  cluster: Cluster,
  names: readonly string[],
  options: DeleteOptions,
): Promise<void> {
  const topics = [...new Set(names)];
  const { dryRun, yes, ifExists } = options;
  const asks = !dryRun && !yes && canAsk();
  // A topic may be deleted and created again while the question waits.
  const described = dryRun || asks ? await describeTopics(cluster, topics) : [];
  const keptMs = dryRun ? 0 : await undeleteMs(cluster);
  const finality = keptMs === 0 ? `${keepsNoTopics} ` : '';
  if (asks && !(await confirmed(`${finality}Delete ${topics.join(', ')} with all records?`))) {
    throw new CommandError('nothing was deleted');
  }
  const results: TopicResult[] = dryRun || asks ? [] : await deleteTopics(cluster, topics);
  for (const one of described)
    results.push(
      dryRun || one.topic === undefined ? one : await deleteShownTopic(cluster, one.name, one.topic.topicId),
    );
  const hintFor = (name: string): string =>
    keptMs === 0 || isInternal(name)
      ? ''
      : ` 'caudal topic undelete ${name}' brings it back within ${durationText(keptMs)}.`;
  const outcomes: Outcome[] = [];
  const failures: Failed[] = [];
  for (const { name, error } of results) {
    if (error === undefined) {
      const text = dryRun ? `Would delete topic ${name}.` : `Deleted topic ${name}.${hintFor(name)}`;
      outcomes.push({ name, text, value: { deleted: !dryRun } });
    } else if (ifExists && error.code === errorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      const text = `There is no topic ${name}${patternHint('topic', name)}.`;
      outcomes.push({ name, text, value: { deleted: false } });
    } else {
      failures.push({ name, error });
    }
  }
  const gone = dryRun ? [] : outcomes.map(({ name }) => name);
  await report(options.output, outcomes, failures).finally(() => mentionKeptRecords(cluster, gone));
}
