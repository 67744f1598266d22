/** The queue of the demo. Its worker rejects mails to invalid addresses and releases those to a slow server, so it makes real dead letters. */
import { randomUUID } from 'node:crypto';

import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import type { ShareVerdict } from '../../../client/share/leader-session.ts';
import { type QueuedRecord, ShareConsumer } from '../../../client/share/share-consumer.ts';
import { demoQueue } from './shop.ts';

const mailsAtOnce = 50;

function verdictOf({ record }: QueuedRecord): ShareVerdict {
  const address = Buffer.from(record.key ?? []).toString();
  if (!address.includes('@')) return 'reject';
  return address.endsWith('@slow.example') ? 'release' : 'accept';
}

export class DemoMailer {
  readonly #cluster: Cluster;
  #consumer: ShareConsumer | undefined;

  constructor(cluster: Cluster, signal: AbortSignal) {
    this.#cluster = cluster;
    signal.addEventListener('abort', () => void this.#consumer?.close());
  }

  configure(): Promise<void> {
    const set = new Map(Object.entries(demoQueue.settings));
    return alterConfigs(this.#cluster, { type: 'group', name: demoQueue.groupId }, { set, remove: [] });
  }

  /** After an error, the next call joins as a new member. */
  async work(): Promise<void> {
    const { groupId, topic } = demoQueue;
    const options = { groupId, crc32c: nodeCrc32c, compression: nodeCompression, maxWaitMs: 100 };
    this.#consumer ??= new ShareConsumer(this.#cluster, await this.#cluster.route(topic), {
      ...options,
      memberId: randomUUID(),
    });
    try {
      await (await this.#consumer.poll(mailsAtOnce)).acknowledge(verdictOf);
    } catch (error) {
      await this.#consumer.close();
      this.#consumer = undefined;
      throw error;
    }
  }
}
