// Converts the messages of the formats 0 and 1 that a leader of Apache Kafka sends from its old segments. Only a mixed cluster loads
// this file.
//
// Each entry becomes one batch. Another replica may end after any entry, and a follower of Apache Kafka rejects a batch that begins
// before the end of its log.

import { DecompressionError } from '../../../../common/port/compression.ts';
import { MessageSetError } from '../../../../common/protocol/old-formats/message-cursor.ts';
import { isOldEntry, messageRunAt } from '../../../../common/protocol/old-formats/message-run.ts';
import { type ConversionPorts, convertRun } from '../../../log/batch/old-messages.ts';

/** Returns the old messages at the start of `bytes` as batches of `leaderEpoch`, or the reason why they are invalid. */
export async function convertedMessages(
  bytes: Uint8Array,
  leaderEpoch: number,
  ports: ConversionPorts,
): Promise<Uint8Array | string> {
  const batches: Uint8Array[] = [];
  try {
    for (let start = 0; isOldEntry(bytes, start); ) {
      const run = messageRunAt(bytes, start);
      if (run === undefined) break;
      for (const batch of await convertRun(run, { epochFor: () => leaderEpoch, joinedBytesMax: 0 }, ports))
        batches.push(batch);
      start += run.bytes.length;
    }
  } catch (error) {
    if (!(error instanceof MessageSetError || error instanceof DecompressionError)) throw error;
    return `the leader sent old messages that cannot be converted: ${error.message}`;
  }
  if (batches.length === 0) return 'the leader sent only a part of an old message';
  const joined = new Uint8Array(batches.reduce((sum, { length }) => sum + length, 0));
  let end = 0;
  for (const batch of batches) {
    joined.set(batch, end);
    end += batch.length;
  }
  return joined;
}
