/** The texts of a JSON Schema that a registry stores and compares. Numbers keep their digits. */
import { isJsonObject, JsonNumber } from '../exact-json.ts';

const stringOrSpace = /"[^"\\]*(?:\\.[^"\\]*)*"|[ \t\r\n]+/g;

/** Removes the white space of valid JSON. It works on the text, because an object would put keys such as "1" first. */
export const compactText = (json: string): string =>
  json.replaceAll(stringOrSpace, (token) => (token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : ''));

/** Prints a result of `parseExact` with the keys of each object in order. */
export function sortedText(
  json: unknown,
  numberText: (number: JsonNumber) => string = ({ text }) => text,
): string {
  if (json instanceof JsonNumber) return numberText(json);
  if (Array.isArray(json)) return `[${json.map((item) => sortedText(item, numberText)).join(',')}]`;
  if (!isJsonObject(json)) return JSON.stringify(json);
  const members = Object.keys(json)
    .sort()
    .map((key) => `${JSON.stringify(key)}:${sortedText(json[key], numberText)}`);
  return `{${members.join(',')}}`;
}

/** Equal values have the same text, also 1 and 1.0. */
export const valueText = (json: unknown): string =>
  sortedText(json, ({ text }) => (/^-?\d+$/.test(text) ? text : String(Number(text))));
