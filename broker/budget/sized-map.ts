// A map that reports each change of its estimated memory.

/** `bytes` is negative if the state of the key has shrunk. */
export type Resize = (key: string, bytes: number) => void;

export const noResize: Resize = () => undefined;

/** Its values must be immutable. */
export class SizedMap<Value> extends Map<string, Value> {
  readonly #bytesOf: (value: Value) => number;
  readonly #resize: Resize;

  constructor(bytesOf: (value: Value) => number, resize: Resize) {
    super();
    this.#bytesOf = bytesOf;
    this.#resize = resize;
  }

  override set(key: string, value: Value): this {
    this.#resize(key, this.#bytesOf(value) - this.#bytesAt(key));
    return super.set(key, value);
  }

  override delete(key: string): boolean {
    this.#resize(key, -this.#bytesAt(key));
    return super.delete(key);
  }

  #bytesAt(key: string): number {
    const value = this.get(key);
    return value === undefined ? 0 : this.#bytesOf(value);
  }
}
