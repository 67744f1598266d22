// Keeps dead letters from going in a circle. The *path* of a record has the dead-letter topics that it has passed, and its own topic.
// A dead letter of such a record has the path as a header, and is never written to a topic on it.
//
// A client can write that header too. So it counts only in a topic that takes dead letters, and only for its own record. That record gets
// no further dead letter at worst, and then still is in a dead-letter topic.

import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { readHeaders } from '../../../../common/protocol/record.ts';
import { shareLimits } from '../../../limits.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';

type Topics = Pick<ReplicaManager, 'visibleTopicByName'>;

export const pathHeader = '__dlq.errors.path';

/** The longest name of a topic, and a comma. */
const nameBytesMax = 250;
const decoder = new TextDecoder();

export const takesLetters = (topics: Topics, name: string): boolean =>
  topics.visibleTopicByName(name)?.config.errorsDeadletterqueueGroupEnable === true;

/** `headers` are the encoded headers of one record. Invalid ones count as none, so they do not affect the other records of the batch. */
export function pathHeaderIn(headers: Uint8Array): string {
  try {
    const value = readHeaders(new Reader(headers)).findLast(({ key }) => key === pathHeader)?.value;
    return decoder.decode(value?.subarray(0, shareLimits.deadLetterTopicsMax * nameBytesMax));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return '';
  }
}

/** Other names than those of dead-letter topics are left out. So no client can make a dead letter too large for its topic. */
export const pathOf = (topics: Topics, header: string, topic: string): string[] =>
  [...new Set([...header.split(','), topic])].filter((name) => takesLetters(topics, name));

export const mayGoTo = (path: readonly string[], target: string): boolean =>
  !path.includes(target) && path.length < shareLimits.deadLetterTopicsMax;
