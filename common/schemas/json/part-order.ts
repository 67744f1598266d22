/**
 * Chooses the order in which a comparison tries the parts of a long `oneOf`, `anyOf` or `allOf`. Trying each part with each other one would
 * take too long. The order never changes a verdict.
 */
import type { CombinedShape, SchemaPart, Shape } from './shape.ts';

/** A shorter list needs no index, and a key that more parts have tells too little. */
const fewPartsMax = 8;
/** A `$ref` can make a combination a part of itself. */
const keyDepthMax = 4;

/** The index keys of a shape tell it from its neighbours: a constant, the names of properties, or a constant of a property. */
function keysOf(shape: Shape, depth = 0): string[] {
  if (depth > keyDepthMax) return [];
  if (shape.kind === 'enum') return [...shape.values.values().take(fewPartsMax)];
  if (shape.kind === 'string' && shape.pattern !== undefined) return [shape.pattern];
  if (shape.kind === 'combined')
    return shape.parts.length > fewPartsMax
      ? []
      : shape.parts.flatMap((part) => keysOf(part.shape, depth + 1));
  if (shape.kind !== 'object') return [];
  return [...shape.properties].flatMap(([name, part]) => [
    name,
    ...(part.shape.kind === 'object' ? [] : keysOf(part.shape, depth + 1)).map((key) => `${name}=${key}`),
  ]);
}

export class PartOrder {
  readonly #indexes = new Map<Shape, Map<string, number[]>>();
  readonly #lastFits = new Map<Shape, number>();

  /** The parts that have the rarest key of `partner`. */
  *likely(combined: CombinedShape, partner: Shape): Generator<SchemaPart> {
    if (combined.parts.length <= fewPartsMax) return;
    const index = this.#indexOf(combined);
    let rarest: readonly number[] | undefined;
    for (const key of keysOf(partner)) {
      const positions = index.get(key) ?? [];
      if (positions.length > 0 && positions.length < (rarest?.length ?? fewPartsMax)) rarest = positions;
    }
    for (const at of rarest ?? []) yield combined.parts[at]!;
  }

  /** Two versions usually list their parts in the same order. So a search begins with the part at which the last one has ended. */
  *all(combined: CombinedShape): Generator<SchemaPart> {
    const { parts } = combined;
    const first = this.#lastFits.get(combined) ?? 0;
    for (let count = 0; count < parts.length; count++) {
      const at = (first + count) % parts.length;
      this.#lastFits.set(combined, at);
      yield parts[at]!;
    }
    this.#lastFits.set(combined, first);
  }

  #indexOf(combined: CombinedShape): ReadonlyMap<string, readonly number[]> {
    let index = this.#indexes.get(combined);
    if (index === undefined) {
      index = new Map();
      for (const [at, { shape }] of combined.parts.entries())
        for (const key of keysOf(shape)) {
          const positions = index.get(key) ?? [];
          if (positions.length < fewPartsMax) index.set(key, [...positions, at]);
        }
      this.#indexes.set(combined, index);
    }
    return index;
  }
}
