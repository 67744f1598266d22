/** Bugs that are planted in the conversion of records for old clients. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

/** Bugs with the same words and seed share their control run. */
const words = ['old clients', 'transactions'];

export const oldClientBugs: readonly PlantedBug[] = [
  {
    name: 'the conversion of a message set loses all but its first message',
    file: 'common/protocol/old-formats/convert-up.ts',
    find: 'if (!writer.add(entry,',
    replace: 'if (entry.start === 0 && !writer.add(entry,',
    expects: /of an old producer is acknowledged, but not committed/,
    words,
  },
  {
    name: 'markers are converted to messages',
    file: 'common/protocol/old-formats/down-size.ts',
    find: '!isControlBatch(batches, at) &&',
    replace: '',
    expects: /an old consumer gets the marker/,
    words,
  },
  {
    name: 'converted messages get the first timestamp of their batch',
    file: 'common/protocol/old-formats/convert-down.ts',
    find: 'longSum(this.#baseTimestamp, cursor.timestampDelta)',
    replace: 'this.#baseTimestamp',
    expects: /an old consumer gets other bytes/,
    words,
  },
];
