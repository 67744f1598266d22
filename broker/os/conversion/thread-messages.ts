// The messages between the broker and its conversion thread. Each message is a list, and the answers have the order of the tasks.

import type {
  Converted,
  DownConversion,
  TimedConversion,
  UpConversion,
} from '../../../common/port/record-converter.ts';

export type ConversionTask =
  | { readonly direction: 'up'; readonly job: UpConversion }
  | { readonly direction: 'down'; readonly job: DownConversion };

/** `failure` is the text of an unexpected error, for example of a native package that is missing. It fails only its own task. */
export type ConversionAnswer = TimedConversion<Converted> | { readonly failure: string };

export interface PackedBytes {
  readonly buffer: ArrayBuffer;
  readonly views: readonly Uint8Array[];
}

/** Copies `parts` into one new buffer. A message can then move that buffer to the other thread, without a further copy. */
export function packBytes(parts: readonly Uint8Array[]): PackedBytes {
  const { buffer } = Buffer.allocUnsafeSlow(parts.reduce((total, { length }) => total + length, 0));
  let at = 0;
  const views = parts.map((part) => {
    const view = new Uint8Array(buffer, at, part.length);
    view.set(part);
    at += part.length;
    return view;
  });
  return { buffer, views };
}
