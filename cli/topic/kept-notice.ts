/** Says after a deletion that kept records remain. A deletion does not reach them, and they can still be exported. */
import { describeKeptRecordsApi } from '../../common/protocol/generated/describe-kept-records.ts';
import type { Cluster } from '../../client/cluster.ts';
import { KafkaClientError } from '../../client/errors.ts';
import { listKept } from '../../client/kept/kept-list.ts';
import { timeText } from '../commands/time.ts';
import { printMessage } from '../terminal/failure.ts';

/** It does not wait for the bucket, and a failure of the cluster does not fail the command: the deletion is done. */
export async function mentionKeptRecords(cluster: Cluster, topics: readonly string[]): Promise<void> {
  try {
    if (topics.length === 0 || !(await cluster.any()).serves(describeKeptRecordsApi)) return;
    const query = { topic: topics.length === 1 ? topics[0] : undefined, isQuick: true };
    const { entries } = await listKept(cluster, query);
    for (const [topic, own] of Map.groupBy(entries, (entry) => entry.topic)) {
      if (!topics.includes(topic)) continue;
      const untilMs = own.reduce((last, { expiresAtMs }) => Math.max(last, expiresAtMs), 0);
      printMessage(
        `kept records of ${topic} remain until ${timeText(untilMs)}; see \`caudal kept list ${topic}\`, or erase them with \`caudal kept destroy ${topic}\``,
      );
    }
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    printMessage(`kept records may remain (${error.message}); see \`caudal kept list\``);
  }
}
