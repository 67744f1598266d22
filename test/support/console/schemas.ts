/** Schemas for the tests of the console, and the calls that register them. */
import { escapedNamesHeader, segmentOf } from '../../../console/api/names.ts';
import type { SavedSchema, SchemaDraft } from '../../../console/api/registry.ts';
import type { ConsoleProcess } from './console.ts';

/** The settings of a broker with a registry. The console must find its port. */
export const withRegistry: Readonly<Record<string, string>> = { 'caudal.registry.listener': '127.0.0.1:0' };

/** Each of these characters has a meaning in a path or in HTML. */
export const oddSubject = 'a/b:c 100%?#<img src=x>';

export const idField: object = { name: 'id', type: 'long' };
export const noteField: object = { name: 'note', type: 'string', default: '' };

export const avroRecord = (name: string, ...fields: readonly object[]): SchemaDraft => ({
  type: 'AVRO',
  text: JSON.stringify({ type: 'record', name, fields }),
});

export const subjectPath = (subject: string, rest = ''): string =>
  `/registry/subjects/${segmentOf(subject)}${rest}`;

export const escapedNames: Readonly<Record<string, string>> = { [escapedNamesHeader]: 'true' };

export const register = (
  running: ConsoleProcess,
  subject: string,
  body: SchemaDraft,
  headers: Readonly<Record<string, string>> = {},
): Promise<SavedSchema> =>
  running.json(subjectPath(subject, '/versions'), {
    method: 'POST',
    body,
    headers: { ...escapedNames, ...headers },
  });
