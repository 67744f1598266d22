/** What the producers of a run know of their values. Two clusters share it, because a mirror moves records between them. */

export const isSentValue = (value: string | null): value is string =>
  /^(job|invalid|poison)-\d+$/.test(value ?? '');

/** Finds the values in any bytes. In a batch, the number of headers follows each value, and that is no digit. */
export const sentValuesIn = (bytes: Uint8Array): string[] =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    .toString('latin1')
    .match(/(job|invalid|poison)-\d+/g) ?? [];

export class SentValues {
  /** Each value has the next number. */
  count = 0;
  /** The values of transactions that no producer has asked to commit. */
  readonly uncommitted: Set<string | null> = new Set();
  /** The values of transactions whose commit the coordinator has confirmed. */
  readonly committed: Set<string | null> = new Set();
  /** By value, the number of requests of an old producer that have had it. */
  readonly attempts: Map<string | null, number> = new Map();
}
