/** The settings of producers and consumers that go with `caudal.performance` of a topic. */
import { atLevel, fetchHold, performanceNames } from '../../common/base/performance-level.ts';

const levelOf = (value: string): number =>
  new Map(Object.entries(performanceNames)).get(value) ?? Number(value);

export function clientSettingsText(value: string): string {
  const level = levelOf(value);
  const lingerMs = atLevel(level, 20);
  const batchBytes = Math.max(16_384, atLevel(level, 524_288));
  const waitMs = atLevel(level, fetchHold.ms);
  // With a short wait, an idle consumer would send hundreds of requests a second.
  const [minBytes, maxWaitMs] = waitMs < 10 ? [1, 500] : [atLevel(level, fetchHold.bytes), waitMs];
  const common = [`linger.ms=${lingerMs}`, `batch.size=${batchBytes}`, `fetch.min.bytes=${minBytes}`];
  const lines = [
    `# Client settings for caudal.performance=${value}`,
    '# Java',
    ...common,
    `fetch.max.wait.ms=${maxWaitMs}`,
    '# librdkafka',
    ...common,
    `fetch.wait.max.ms=${maxWaitMs}`,
    '# kafkajs, options of the consumer',
    `{ minBytes: ${minBytes}, maxWaitTimeInMs: ${maxWaitMs} }`,
    '# @platformatic/kafka, options of the consumer',
    `{ minBytes: ${minBytes}, maxWaitTime: ${maxWaitMs} }`,
    ...(lingerMs === 0 ? [] : [`# In both, give each send() the records of ${lingerMs} ms.`]),
  ];
  return `${lines.join('\n')}\n`;
}
