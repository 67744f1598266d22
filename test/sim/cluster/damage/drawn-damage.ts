/** Draws the bytes that a disk damages: a bit in any field of a batch, or a run of bytes over several batches. */
import type { Prng } from '../../../../common/base/prng.ts';
import { batchHeaderBytes } from '../../../../common/protocol/record-batch.ts';
import type { DamagedBatch, StoredBatch } from './replica-files.ts';

const runBytesMax = 2_000;

const leaderEpoch = { name: 'leader epoch', from: 12, to: 15 };
/** The first and the last byte of each field that the checksum does not cover. */
const headerFields = [
  { name: 'base offset', from: 0, to: 7 },
  { name: 'length', from: 8, to: 11 },
  leaderEpoch,
  { name: 'magic byte or checksum', from: 16, to: 20 },
] as const;

export interface Damage {
  readonly kind: string;
  /** The place within the first batch. */
  readonly detail: string;
  /** Neighbours in one file. At least one. */
  readonly batches: readonly DamagedBatch[];
}

export const differsOnlyInEpoch = ({ bytes, damagedBytes }: DamagedBatch): boolean =>
  bytes.every((byte, at) => byte === damagedBytes[at] || (leaderEpoch.from <= at && at <= leaderEpoch.to));

function invertBit(prng: Prng, batch: StoredBatch): Damage {
  const covered = [
    { name: 'rest of a header', from: 21, to: batchHeaderBytes - 1 },
    { name: 'any byte', from: 0, to: batch.bytes.length - 1 },
  ];
  const { name, from, to } = prng.pick(prng.chance(0.5) ? headerFields : covered);
  // A change of the lowest byte gives a number that looks right.
  const at = prng.chance(0.4) ? to : prng.between(from, to);
  const damagedBytes = Uint8Array.from(batch.bytes);
  const bit = prng.below(8);
  damagedBytes[at]! ^= 1 << bit;
  return { kind: name, detail: `bit ${bit} of byte ${at}`, batches: [{ ...batch, damagedBytes }] };
}

/** Overwrites a run of bytes with zeros or with noise. It begins in the first of `neighbours`, and ends before a batch that must stay. */
function overwriteRun(
  prng: Prng,
  neighbours: readonly StoredBatch[],
  mayDamage: (batch: StoredBatch) => boolean,
): Damage {
  const [first] = neighbours as [StoredBatch];
  const start = first.position + prng.below(first.bytes.length);
  const end = start + prng.between(2, runBytesMax);
  const isZeros = prng.chance(0.5);
  const batches: DamagedBatch[] = [];
  for (const batch of neighbours) {
    if (batch.path !== first.path || batch.position >= end || !mayDamage(batch)) break;
    const damagedBytes = Uint8Array.from(batch.bytes);
    const hit = damagedBytes.subarray(Math.max(0, start - batch.position), end - batch.position);
    if (isZeros) hit.fill(0);
    else prng.fill(hit);
    if (Buffer.compare(damagedBytes, batch.bytes) !== 0) batches.push({ ...batch, damagedBytes });
  }
  const detail = `${end - start} bytes of ${isZeros ? 'zeros' : 'noise'} from byte ${start - first.position}`;
  return { kind: 'run of bytes', detail, batches };
}

/** `stored` are the batches of one replica. Returns undefined if `mayDamage` allows none of the intact ones. */
export function drawDamage(
  prng: Prng,
  stored: readonly StoredBatch[],
  mayDamage: (batch: StoredBatch) => boolean,
): Damage | undefined {
  const isTarget = (batch: StoredBatch): boolean => batch.damagedBytes === undefined && mayDamage(batch);
  const first = prng.shuffle([...stored]).find(isTarget);
  if (first === undefined) return undefined;
  const run = prng.chance(0.2)
    ? overwriteRun(prng, stored.slice(stored.indexOf(first)), isTarget)
    : undefined;
  return run !== undefined && run.batches.length > 0 ? run : invertBit(prng, first);
}
