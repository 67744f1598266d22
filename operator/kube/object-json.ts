/** Parses responses of the API server. */

/** The third argument of a reviver. `source` is the text of a primitive value. */
interface ParseContext {
  readonly source?: string;
}

/** Names of settings have dots, and a setting may also be a string. */
function withExactSettings(key: string, value: unknown, context?: ParseContext): unknown {
  const isRounded = typeof value === 'number' && !Number.isSafeInteger(value);
  return isRounded && key.includes('.') ? (context?.source ?? value) : value;
}

/** Like `JSON.parse`, but a setting beyond 2^53, such as `flush.ms: 9223372036854775807`, becomes a string with all digits. */
export const parseObjectJson = (text: string): unknown =>
  // A reviver makes parsing several times slower.
  /":\s*-?\d{16}/.test(text) ? JSON.parse(text, withExactSettings) : JSON.parse(text);
