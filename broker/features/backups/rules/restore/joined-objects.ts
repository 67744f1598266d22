// Shortens the listing of a tiered partition, which may have 500,000 objects. The rules of a restore ask only where
// the records of each leader epoch begin and end. So objects that continue each other in one epoch become one entry:
//
//   listed   [0-10] [10-20] [20-30] [30-40] [40-50]
//   joined   [0-10] [10 ............... 40] [40-50]
//
// Only neighbours in the listing are joined, and never the first or the last of them. So each object beside a gap, or
// beside an object of another history, keeps its own entry.

import type { RemoteObject } from '../../../bucket/rules/object-key.ts';

export interface JoinedObject extends RemoteObject {
  /** Set if the entry stands for several objects. It has their offsets and total sizes, and no key. */
  readonly joinedCount?: number;
}

const continues = (left: RemoteObject | undefined, right: RemoteObject | undefined): boolean =>
  left !== undefined && left.endOffset === right?.baseOffset && left.leaderEpoch === right.leaderEpoch;

/** `page` is in the order of the keys. An object that touches an offset of `edges` keeps its own entry. */
export function joinObjects(page: readonly RemoteObject[], edges: readonly number[]): JoinedObject[] {
  const entries: JoinedObject[] = [];
  let inner: RemoteObject[] = [];
  for (const [at, object] of page.entries()) {
    const isAtEdge = edges.some((offset) => object.baseOffset <= offset && offset <= object.endOffset);
    if (!isAtEdge && continues(page[at - 1], object) && continues(object, page[at + 1])) {
      inner.push(object);
      continue;
    }
    entries.push(...(inner.length > 1 ? [joined(inner)] : inner), object);
    inner = [];
  }
  return entries;
}

const joined = (objects: readonly RemoteObject[]): JoinedObject => ({
  ...objects.at(-1)!,
  key: '',
  baseOffset: objects[0]!.baseOffset,
  dataBytes: objects.reduce((sum, { dataBytes }) => sum + dataBytes, 0),
  trailerBytes: objects.reduce((sum, { trailerBytes }) => sum + trailerBytes, 0),
  joinedCount: objects.length,
});
