// Divides a request about many topics into several commands of the controller. A command is decided, applied and published in one step
// each, so only small commands let other requests be served meanwhile.
//
// Executed in order, the commands must have the results of a single one. So the caller keeps topics together if their checks need the whole
// request.

import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { SlicedRequest } from '../request-slicer.ts';
import { orRefusal } from './admin-dependencies.ts';

/** A command about so many partitions takes a few milliseconds. Smaller ones would need more syncs. */
const partitionsPerCommand = 200;

/** Returns at least one part. If a key occurs twice, all items stay together, so that the controller refuses both. */
export function commandParts<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
  partitionsOf: (item: Item) => number,
): (readonly Item[])[] {
  if (new Set(items.map(keyOf)).size < items.length) return [items];
  const parts: Item[][] = [[]];
  let partitions = 0;
  for (const item of items) {
    if (partitions >= partitionsPerCommand) {
      parts.push([]);
      partitions = 0;
    }
    parts.at(-1)!.push(item);
    partitions += Math.max(1, partitionsOf(item));
  }
  return parts;
}

/** Returns the results of all parts. Once the controller has refused a command, the remaining items get the results of `refuse`. */
export async function executeParts<Item, Result>(
  { slicer }: SlicedRequest,
  parts: readonly (readonly Item[])[],
  execute: (part: readonly Item[]) => Promise<readonly Result[]>,
  refuse: (rest: readonly Item[], code: ErrorCode, message: string) => readonly Result[],
): Promise<Result[]> {
  const results: (readonly Result[])[] = [];
  const executeAll = async (): Promise<void> => {
    for (const part of parts) {
      // A command that writes no record ends without a turn.
      if (parts.length > 1) await slicer?.budget.nextSlice();
      results.push(await execute(part));
    }
  };
  await orRefusal(executeAll(), (code, message) => {
    results.push(refuse(parts.slice(results.length).flat(), code, message));
  });
  return results.flat();
}
