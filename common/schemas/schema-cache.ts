/** A cache of loaded schemas. Concurrent lookups share one load. The least recently used entries are evicted. */
import type { RegistryTiming } from './registry-http.ts';

const entriesMax = 1000;
const charactersMax = 8 * 1024 * 1024;

interface SchemaCacheEntry<T> {
  readonly value: Promise<T>;
  characters: number;
  /** A schema never changes, so only a failure expires. */
  expiresMs: number;
}

export class SchemaCache<T extends { readonly characters: number }> {
  readonly #entries = new Map<string, SchemaCacheEntry<T>>();
  readonly #timing: RegistryTiming;

  constructor(timing: RegistryTiming) {
    this.#timing = timing;
  }

  get(key: string, load: () => Promise<T>): Promise<T> {
    let entry = this.#entries.get(key);
    this.#entries.delete(key);
    if (entry === undefined || (entry.expiresMs !== Infinity && entry.expiresMs <= this.#timing.now())) {
      const added: SchemaCacheEntry<T> = { value: load(), characters: 0, expiresMs: Infinity };
      void added.value
        .then(
          ({ characters }) => (added.characters = characters),
          () => (added.expiresMs = this.#timing.now() + this.#timing.retryAfterMs),
        )
        .finally(() => this.#evict());
      entry = added;
    }
    this.#entries.set(key, entry);
    return entry.value;
  }

  #evict(): void {
    let characters = this.#entries.values().reduce((sum, entry) => sum + entry.characters, 0);
    for (const [key, entry] of this.#entries) {
      if (this.#entries.size <= entriesMax && characters <= charactersMax) return;
      this.#entries.delete(key);
      characters -= entry.characters;
    }
  }
}
