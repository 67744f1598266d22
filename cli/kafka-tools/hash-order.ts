/** The order of a HashMap of Java with string keys. Kafka's tools print settings in it, and scripts compare whole lines. */

function hashOf(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  return hash ^ (hash >>> 16);
}

/** `items` must be all entries of the map, in the order of their insertion. `capacity` is that of the empty map. */
export function inHashOrder<T>(items: readonly T[], keyOf: (item: T) => string, capacity = 16): T[] {
  let buckets = capacity;
  while (items.length > buckets * 0.75) buckets *= 2;
  const bucketOf = (item: T): number => hashOf(keyOf(item)) & (buckets - 1);
  return items.toSorted((left, right) => bucketOf(left) - bucketOf(right));
}
