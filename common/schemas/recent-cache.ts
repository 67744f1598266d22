/** A cache of values that are made from schemas. It evicts the least recently used entries, by their number and by the length of their schemas. */

const entriesMax = 1000;
/** A parsed schema needs about twenty times the memory of its text. */
const defaultCharactersMax = 2 * 1024 * 1024;

export class RecentCache<Key, Value> {
  readonly #entries = new Map<Key, { readonly value: Value; readonly characters: number }>();
  readonly #charactersMax: number;
  #characters = 0;

  constructor(charactersMax: number = defaultCharactersMax) {
    this.#charactersMax = charactersMax;
  }

  get(key: Key): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** The newest entry stays, also if it exceeds the limit alone. */
  set(key: Key, value: Value, characters: number): void {
    this.delete(key);
    this.#characters += characters;
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size < entriesMax && this.#characters <= this.#charactersMax) break;
      this.delete(oldest);
    }
    this.#entries.set(key, { value, characters });
  }

  delete(key: Key): void {
    this.#characters -= this.#entries.get(key)?.characters ?? 0;
    this.#entries.delete(key);
  }
}
