/**
 * Mutations of frames. Each mutation gets a complete frame (length, header, body) and returns the bytes to send instead. Most of
 * them correct the length field afterwards, so that the error reaches the decoder.
 */
import type { Prng } from '../../../common/base/prng.ts';
import { withLength } from '../wire/request-frame.ts';

export type Mutation = (frame: Uint8Array, random: Prng, other: Uint8Array) => Uint8Array;

/** Invalid or extreme values for lengths, counts, tags and varints. */
const wrongValues: readonly (readonly number[])[] = [
  [0x7f, 0xff, 0xff, 0xff],
  [0xff, 0xff, 0xff, 0xff],
  [0xff, 0xff, 0xff, 0xfe],
  [0x80, 0x00, 0x00, 0x00],
  [0x00, 0x0f, 0xff, 0xff],
  [0x7f, 0xff],
  [0xff, 0xff],
  [0xff, 0xfe],
  [0xff, 0xff, 0xff, 0xff, 0x0f],
  [0xff, 0xff, 0xff, 0xff, 0x07],
  [0xff, 0xff, 0xff, 0xff, 0x7f],
  [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01],
  [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80],
  [0x00],
  [0x01],
  [0x02],
  [0x7f],
  [0xff],
];

/** Size of the length, API key, version and correlation id. The decoders read the bytes after them. */
const prefixBytes = 12;

const withCorrectLength = (frame: Uint8Array): Uint8Array => withLength(frame.subarray(4));

const bodyPosition = (frame: Uint8Array, random: Prng): number =>
  frame.length <= prefixBytes ? frame.length : prefixBytes + random.below(frame.length - prefixBytes);

function overwritten(frame: Uint8Array, at: number, bytes: readonly number[]): Uint8Array {
  const mutated = frame.slice();
  for (const [index, byte] of bytes.entries()) if (at + index < mutated.length) mutated[at + index] = byte;
  return mutated;
}

function spliced(frame: Uint8Array, range: { at: number; remove: number }, insert: Uint8Array): Uint8Array {
  const mutated = new Uint8Array(frame.length - range.remove + insert.length);
  mutated.set(frame.subarray(0, range.at));
  mutated.set(insert, range.at);
  mutated.set(frame.subarray(range.at + range.remove), range.at + insert.length);
  return withCorrectLength(mutated);
}

export const mutations: Readonly<Record<string, Mutation>> = {
  none: (frame) => frame,

  'a wrong length, count, tag or varint': (frame, random) =>
    overwritten(frame, bodyPosition(frame, random), random.pick(wrongValues)),

  'two wrong values': (frame, random) =>
    overwritten(
      overwritten(frame, bodyPosition(frame, random), random.pick(wrongValues)),
      bodyPosition(frame, random),
      random.pick(wrongValues),
    ),

  'flipped bits': (frame, random) => {
    const mutated = frame.slice();
    for (let left = 1 + random.below(8); left > 0; left--) {
      const at = bodyPosition(frame, random);
      if (at < mutated.length) mutated[at] = mutated[at]! ^ (1 << random.below(8));
    }
    return mutated;
  },

  'flipped bits anywhere after the length': (frame, random) => {
    const mutated = frame.slice();
    const at = 4 + random.below(frame.length - 4);
    mutated[at] = mutated[at]! ^ (1 << random.below(8));
    return mutated;
  },

  truncation: (frame, random) => withCorrectLength(frame.subarray(0, 4 + random.below(frame.length - 3))),

  'extra bytes at the end': (frame, random) =>
    spliced(frame, { at: frame.length, remove: 0 }, random.fill(new Uint8Array(1 + random.below(64)))),

  'inserted bytes': (frame, random) =>
    spliced(
      frame,
      { at: bodyPosition(frame, random), remove: 0 },
      random.fill(new Uint8Array(1 + random.below(16))),
    ),

  'removed bytes': (frame, random) => {
    const at = bodyPosition(frame, random);
    return spliced(
      frame,
      { at, remove: Math.min(1 + random.below(8), frame.length - at) },
      new Uint8Array(0),
    );
  },

  'a repeated part': (frame, random) => {
    const at = bodyPosition(frame, random);
    const part = frame.subarray(at, at + 1 + random.below(64));
    return spliced(frame, { at, remove: 0 }, part);
  },

  'a part of another request': (frame, random, other) => {
    const at = bodyPosition(frame, random);
    const from = bodyPosition(other, random);
    return spliced(frame, { at, remove: frame.length - at }, other.subarray(from));
  },

  'another API': (frame, random) => overwritten(frame, 4, [0, random.below(100)]),

  'another version': (frame, random) => overwritten(frame, 6, [0, random.below(20)]),

  'random bytes after the header': (frame, random) =>
    spliced(
      frame,
      { at: Math.min(prefixBytes, frame.length), remove: Math.max(0, frame.length - prefixBytes) },
      random.fill(new Uint8Array(random.below(300))),
    ),

  'only random bytes': (_, random) => withLength(random.fill(new Uint8Array(random.below(200)))),

  'a wrong frame length': (frame, random) => {
    const length = random.pick([
      frame.length - 5,
      frame.length - 3,
      frame.length + 100,
      8,
      1,
      0,
      -1,
      -2147483648,
      2147483647,
      104_857_601,
      104_857_600,
    ]);
    return withLength(frame.subarray(4), length);
  },

  'half a frame': (frame, random) => frame.slice(0, 1 + random.below(frame.length - 1)),
};

/**
 * Relative frequency of each mutation. Wrong values and flipped bits are the most frequent, since a request has many places for
 * them.
 */
const weights: readonly (readonly [string, number])[] = Object.keys(mutations).map((name) => {
  if (name === 'a wrong length, count, tag or varint') return [name, 40];
  if (name === 'flipped bits') return [name, 16];
  if (name === 'half a frame' || name === 'a wrong frame length' || name === 'only random bytes')
    return [name, 1];
  return [name, 4];
});
const weightedNames: readonly string[] = weights.flatMap(([name, weight]) =>
  Array.from({ length: weight }, () => name),
);

export const pickMutation = (random: Prng): string => random.pick(weightedNames);
