// Decodes a message in steps, with the same generated functions that decode it at once.
//
// These functions cannot pause. So a step ends with an exception, and the next one begins at the start of the message again. Each list
// remembers its items and where they end, and continues there. A step repeats only the few fields on the way to the unfinished item.

import type { Steps } from './steps.ts';
import type { Reader, ReadItem } from '../reader.ts';

interface BegunList {
  readonly items: unknown[];
  /** The state of the reader behind the last item. */
  position: number;
  elementsLeft: number;
}

/** Returns the result of `read`, and throws its errors. `read` runs once for each step. The reader serves only this message. */
export function* readInSteps<Value>(reader: Reader, read: () => Value, itemsPerStep = 128): Steps<Value> {
  const { position, limit, elementsLeft } = reader;
  const pause = new Error('the step has ended');
  // The lists outside of finished items, in the order in which `read` meets them.
  const lists: BegunList[] = [];
  let next = 0;
  let itemsLeft = 0;
  reader.delegateLists(0, <Item>(count: number, readItem: ReadItem<Item>, version: number): Item[] => {
    const list = (lists[next++] ??= {
      items: [],
      position: reader.position,
      elementsLeft: reader.elementsLeft,
    });
    const firstInner = next;
    reader.position = list.position;
    reader.elementsLeft = list.elementsLeft;
    while (list.items.length < count) {
      if (itemsLeft <= 0) throw pause;
      list.items.push(readItem(reader, version));
      itemsLeft--;
      list.position = reader.position;
      list.elementsLeft = reader.elementsLeft;
      for (; next > firstInner; next--) lists.pop();
    }
    return list.items as Item[];
  });
  for (;;) {
    Object.assign(reader, { position, limit, elementsLeft });
    next = 0;
    itemsLeft = itemsPerStep;
    try {
      return read();
    } catch (error) {
      if (error !== pause) throw error;
    }
    yield;
  }
}
