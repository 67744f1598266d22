// Builds resources of Strimzi, and converts them. The printed YAML is read again as kubectl would, and is checked against the schemas.

import assert from 'node:assert/strict';
import { parseAllDocuments, stringify } from 'yaml';

import { renderResults } from '../../cli/convert/render.ts';
import { pathText, type Values } from '../../cli/convert/source-field.ts';
import { convertStrimzi } from '../../cli/convert/strimzi/conversion.ts';
import { admit } from '../../operator/admission.ts';
import { kinds } from '../../operator/api/v1alpha1/kinds.ts';

export interface Printed {
  readonly kind: string;
  readonly metadata: Values;
  readonly spec: Values;
}

export interface Converted {
  readonly text: string;
  readonly resources: readonly Printed[];
  readonly kinds: readonly string[];
  /** The spec of the last resource. */
  readonly spec: Values;
  readonly notes: readonly string[];
  readonly leftOut: readonly string[];
}

export function convert(...inputs: readonly (object | string)[]): Converted {
  const files = inputs.map((input, at) => ({
    name: `${at}.yaml`,
    text: typeof input === 'string' ? input : stringify(input, { version: '1.1' }),
  }));
  const results = convertStrimzi(files);
  const text = renderResults(results);
  const resources = parseAllDocuments(text, { version: '1.1' }).map((document) => document.toJS() as Printed);
  for (const resource of resources)
    assert.deepEqual(admit(kinds.find(({ kind }) => kind === resource.kind)!, resource).errors, []);
  const findings = results.flatMap((result) => result.findings);
  const paths = (wanted: string): string[] =>
    findings.filter(({ level }) => level === wanted).map(({ path }) => pathText(path));
  return {
    text,
    resources,
    kinds: resources.map(({ kind }) => kind),
    spec: resources.at(-1)?.spec ?? {},
    notes: paths('note'),
    leftOut: paths('left out'),
  };
}

const member = (kind: string, spec: object, metadata: object = {}): object => ({
  apiVersion: 'kafka.strimzi.io/v1beta2',
  kind,
  metadata: { name: 'a', labels: { 'strimzi.io/cluster': 'shop' }, ...metadata },
  spec,
});
export const plain: Values = { name: 'plain', port: 9092, type: 'internal', tls: false };
export const disk: Values = { type: 'persistent-claim', size: '10Gi' };
export const kafka = (fields: object = {}, others: object = {}, metadata: object = {}): object =>
  member(
    'Kafka',
    { kafka: { replicas: 3, listeners: [plain], storage: disk, ...fields }, ...others },
    { name: 'shop', labels: {}, ...metadata },
  );
export const pool = (name: string, fields: object = {}): object =>
  member('KafkaNodePool', { replicas: 3, roles: ['broker'], storage: disk, ...fields }, { name });
export const topic = (fields: object = {}, metadata: object = {}): object =>
  member('KafkaTopic', { partitions: 3, ...fields }, metadata);
const ownPassword = { valueFrom: { secretKeyRef: { name: 'logins', key: 'a' } } };
export const user = (fields: object = {}, metadata: object = {}): object =>
  member(
    'KafkaUser',
    { authentication: { type: 'scram-sha-512', password: ownPassword }, ...fields },
    metadata,
  );
