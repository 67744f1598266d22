/** A map as a cache. */

/** Returns the value of `key`, and computes it at the first call. */
export function memoized<Key, Value>(map: Map<Key, Value>, key: Key, compute: () => Value): Value {
  if (!map.has(key)) map.set(key, compute());
  return map.get(key) as Value;
}
