/** Secrets with text values. The operator reads them by name only: it may neither list nor watch them. */
import type { StringMap } from '../api/schema.ts';
import type { KubeObject, ObjectMeta } from './kubernetes.ts';

export interface Secret extends KubeObject {
  /** Values in base64. */
  readonly data?: StringMap;
}

const encode = (text: string): string =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCodePoint(byte)).join(''));

const decode = (value: string): string =>
  new TextDecoder().decode(Uint8Array.from(atob(value), (character) => character.codePointAt(0)!));

const mapValues = (values: StringMap, convert: (value: string) => string): StringMap =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, convert(value)]));

export const textsOf = (secret: Secret | undefined): StringMap => mapValues(secret?.data ?? {}, decode);

export const secretWith = (metadata: ObjectMeta, texts: StringMap): Secret => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata,
  data: mapValues(texts, encode),
});
