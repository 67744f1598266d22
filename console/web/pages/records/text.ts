/** Forms of the content of a record. JSON is laid out token by token, so its numbers, order and repeated names stay as written. */
import type { RecordContent } from '../../../api/records.ts';

export interface JsonToken {
  readonly kind: 'name' | 'string' | 'literal' | 'plain';
  readonly text: string;
}

const indentMax = 24;

export function isJson(text: string): boolean {
  try {
    return typeof JSON.parse(text) === 'object' && text.trim() !== 'null';
  } catch {
    return false;
  }
}

/** Splits a JSON text into tokens for display. The text may be cut off, as in a preview. */
export function jsonTokens(json: string): JsonToken[] {
  const words = json.match(/"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/gs) ?? [];
  let depth = 0;
  const newLine = (change: number): string => {
    depth = Math.max(0, depth + change);
    return `\n${'  '.repeat(Math.min(depth, indentMax))}`;
  };
  return words.map((word, at): JsonToken => {
    if (word === '{' || word === '[') return { kind: 'plain', text: word + newLine(1) };
    if (word === '}' || word === ']') return { kind: 'plain', text: newLine(-1) + word };
    if (word === ',') return { kind: 'plain', text: word + newLine(0) };
    if (word === ':') return { kind: 'plain', text: ': ' };
    if (word.startsWith('"')) return { kind: words[at + 1] === ':' ? 'name' : 'string', text: word };
    return { kind: /^[[{]/.test(word) ? 'plain' : 'literal', text: word };
  });
}

export const bytesOf = ({ text, base64 = '' }: RecordContent): Uint8Array =>
  text === undefined
    ? Uint8Array.from(atob(base64), (one) => one.charCodeAt(0))
    : new TextEncoder().encode(text);

export const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hexOf(row).padEnd(47)}  ${letters}`);
  }
  return lines.join('\n');
}
