// Finds where the records of a stray directory end, and their last leader epoch. No checkpoint describes such a directory, so its
// newest files are scanned.

import { batchBaseOffset, batchLastOffset, batchLeaderEpoch } from '../../../common/protocol/record-batch.ts';
import { unreplayedName } from '../files/partition-folder.ts';
import type { LogStore } from '../log-store.ts';
import { isDamagedRange, scanPastDamage, withoutReadErrors } from './damage-scan.ts';

export interface StrayTail {
  /** The offset after the last intact batch; 0 without one. */
  readonly endOffset: number;
  /** The offsets that are missing just before that batch. A raised base offset looks like such a gap. */
  readonly gap: number;
  /** The leader epoch of that batch; -1 without one, or if damage has made it negative. */
  readonly epoch: number;
  /** That of the intact batch before it. No checksum covers either. */
  readonly epochBefore?: number | undefined;
  /** Damaged bytes follow that batch. A person may still get records from them. */
  readonly isCutOff: boolean;
}

const noTail: StrayTail = { endOffset: 0, gap: 0, epoch: -1, isCutOff: false };

function joined(earlier: StrayTail, later: StrayTail): StrayTail {
  if (later.endOffset === 0) return { ...earlier, isCutOff: earlier.isCutOff || later.isCutOff };
  return { ...later, epochBefore: later.epochBefore ?? (earlier.endOffset > 0 ? earlier.epoch : undefined) };
}

/** No checksum covers the base offset of a batch. One below `firstOffset` counts as damage, or it would hide all earlier segments. */
async function tailOfFile(
  store: LogStore,
  path: string,
  firstOffset: number,
  isStopped: () => boolean,
): Promise<StrayTail> {
  const { disk, crc32c } = store.context;
  const file = disk.open(path, 'read');
  let tail = noTail;
  try {
    for await (const step of scanPastDamage({
      file: withoutReadErrors((into, position) => file.read(into, position)),
      crc32c,
      start: { position: 0, offset: firstOffset },
      end: { position: file.size(), offset: Infinity },
    })) {
      if (isStopped()) break;
      if (isDamagedRange(step)) tail = { ...tail, isCutOff: true };
      else {
        const endOffset = batchLastOffset(step.bytes, step.start) + 1;
        const epoch = Math.max(-1, batchLeaderEpoch(step.bytes, step.start));
        const gap = batchBaseOffset(step.bytes, step.start) - Math.max(tail.endOffset, firstOffset);
        tail = joined(tail, { endOffset, gap, epoch, isCutOff: false });
      }
    }
  } finally {
    file.close();
  }
  return tail;
}

/** The result is wrong once `isStopped` returns true. Rejects with DiskError. */
export async function readTail(
  store: LogStore,
  folder: string,
  isStopped: () => boolean,
): Promise<StrayTail> {
  const names = store.context.disk.list(folder).map(({ name }) => name);
  const segments = names.filter((name) => /^\d+\.log(\.swap)?$/.test(name)).sort();
  let tail = noTail;
  while (tail.epochBefore === undefined && segments.length > 0) {
    const name = segments.pop()!;
    const earlier = await tailOfFile(store, `${folder}/${name}`, Number.parseInt(name, 10), isStopped);
    tail = joined(earlier, tail);
  }
  if (!names.includes(unreplayedName)) return tail;
  const unreplayed = await tailOfFile(store, `${folder}/${unreplayedName}`, 0, isStopped);
  return unreplayed.endOffset > tail.endOffset ? unreplayed : tail;
}
