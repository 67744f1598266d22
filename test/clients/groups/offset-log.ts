// Reads all partitions of __consumer_offsets, and returns the committed offsets in the order of the log.

import type { WireClient } from '../../support/wire/client.ts';
import { readRecord } from '../../../broker/core/group/group-codec.ts';

export const offsetsTopic = '__consumer_offsets';

/** Key of a committed offset: `group/topic/partition`. */
export const offsetKey = (groupId: string, topic: string, partition: number): string =>
  `${groupId}/${topic}/${partition}`;

export class OffsetLog {
  readonly #next: number[];

  constructor(partitions: number) {
    this.#next = Array.from({ length: partitions }, () => 0);
  }

  /** Returns the offsets that were committed since the last call, by key. */
  async more(client: WireClient): Promise<Map<string, number[]>> {
    const committed = new Map<string, number[]>();
    for (const [partition, next] of this.#next.entries()) {
      for (const { offset, key, value } of await client.readAll(offsetsTopic, next, partition)) {
        this.#next[partition] = offset + 1;
        const record = readRecord(key!, value);
        if (record?.type !== 'OffsetCommit' || record.value === null) continue;
        const name = offsetKey(record.key.group, record.key.topic, record.key.partition);
        committed.set(name, [...(committed.get(name) ?? []), Number(record.value.offset)]);
      }
    }
    return committed;
  }
}

/** True if `log` contains all values of `seen` in the same order. */
export function isInOrder(seen: readonly number[], log: readonly number[]): boolean {
  let at = 0;
  return seen.every((value) => {
    at = log.indexOf(value, at);
    return at >= 0;
  });
}
