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
