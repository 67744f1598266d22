/** Counts the bytes that JavaScript copies from one typed array to another. Copies by Node itself are not visible here. */
import type { TestContext } from 'node:test';

type Method = (this: Uint8Array, ...args: unknown[]) => unknown;

/** Calls `onCopy` at each copy, until the test ends. */
export function watchCopies(context: TestContext, onCopy: (bytes: number) => void): void {
  const original = Uint8Array;
  const shared = Object.getPrototypeOf(original.prototype) as Uint8Array;
  const set = Reflect.get(shared, 'set') as Method;
  const slice = Reflect.get(shared, 'slice') as Method;
  context.after(() => {
    Object.assign(shared, { set, slice });
    globalThis.Uint8Array = original;
  });
  shared.set = function (this: Uint8Array, from: ArrayLike<number>, at?: number): void {
    if (ArrayBuffer.isView(from)) onCopy(from.byteLength);
    set.call(this, from, at);
  };
  shared.slice = function (
    this: Uint8Array<ArrayBuffer>,
    start?: number,
    end?: number,
  ): Uint8Array<ArrayBuffer> {
    const copy = slice.call(this, start, end) as Uint8Array<ArrayBuffer>;
    onCopy(copy.byteLength);
    return copy;
  };
  globalThis.Uint8Array = new Proxy(original, {
    construct(type, args: unknown[], target): object {
      if (ArrayBuffer.isView(args[0])) onCopy(args[0].byteLength);
      return Reflect.construct(type, args, target) as object;
    },
  });
}
