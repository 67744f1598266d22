/** Reads a topic in an endless loop. When a consumer fails, a new one continues after the last polled record. */
import { KafkaClientError } from '../../../client/errors.ts';
import type { AuditedTopic, Auditor } from '../../support/history/auditor.ts';
import type { History } from '../../support/history/history.ts';
import type { SimClient } from './sim-client.ts';
import type { SimWorld } from './sim-world.ts';

export interface SimReaderOptions {
  readonly world: SimWorld;
  readonly client: SimClient;
  /** Name of the reader in the history. */
  readonly name: string;
  readonly topic: AuditedTopic;
  readonly auditor: Auditor;
  readonly history: History;
  readonly pauseMs: number;
}

export async function readForever(options: SimReaderOptions): Promise<never> {
  const { world, client, name, auditor, history, pauseMs } = options;
  const { topic, partitions } = options.topic;
  for (;;) {
    try {
      const consumer = await client.consumer(topic);
      const ranges = Array.from({ length: partitions }, (_, partition) => ({
        partition,
        start: history.lastPolled(name, `${topic}-${partition}`) + 1,
      }));
      for await (const batch of consumer.batches(ranges)) await auditor.take(name, topic, batch);
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.retriable)) throw error;
    }
    await world.sleep(pauseMs);
  }
}
