/** A cache of loaded schemas. Concurrent lookups share one load. The least recently used entries are evicted. */
import { RecentCache } from './recent-cache.ts';
import type { RegistryTiming } from './registry-http.ts';

const charactersMax = 8 * 1024 * 1024;

interface SchemaCacheEntry<T> {
  readonly value: Promise<T>;
  /** A schema never changes, so only a failure expires. */
  expiresMs: number;
}

export class SchemaCache<T extends { readonly characters: number }> {
  readonly #entries = new RecentCache<string, SchemaCacheEntry<T>>(charactersMax);
  readonly #timing: RegistryTiming;

  constructor(timing: RegistryTiming) {
    this.#timing = timing;
  }

  get(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.#entries.get(key);
    if (known !== undefined && (known.expiresMs === Infinity || known.expiresMs > this.#timing.now()))
      return known.value;
    const added: SchemaCacheEntry<T> = { value: load(), expiresMs: Infinity };
    // The size is known only after the load. A schema that exceeds the limit alone is not kept.
    this.#entries.set(key, added, 0);
    void added.value.then(
      ({ characters }) =>
        characters > charactersMax ? this.#entries.delete(key) : this.#entries.set(key, added, characters),
      () => (added.expiresMs = this.#timing.now() + this.#timing.retryAfterMs),
    );
    return added.value;
  }
}
