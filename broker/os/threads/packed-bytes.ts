// Prepares bytes for a message to another thread.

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
