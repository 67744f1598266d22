// The memory that an upload reserves before it reads.

/** An upload reads its log in pieces of this size. */
export const uploadBlockBytes: number = 1 << 20;
/** Each upload reserves at least this fraction of the memory for uploads, so at most this many run at once. */
const uploadsMax = 16;

/** The reservation is twice the size of the records, because the pooled buffer of a block may be half empty. */
export function uploadReservation(recordBytes: number, objectBytesMax: number, budgetBytes: number): number {
  const wanted = Math.max(Math.floor(budgetBytes / uploadsMax), 2 * (recordBytes + uploadBlockBytes));
  return Math.min(wanted, objectBytesMax, budgetBytes);
}
