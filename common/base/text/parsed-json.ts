// Narrows the values that a parser of JSON or YAML returns.

/** False for null and for an array. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
