/** Simulates what an API server does with our custom resources when it stores them, or their status. */
import { schemaErrors, withDefaults, writtenSchema } from '../../../operator/admission.ts';
import { kinds } from '../../../operator/api/v1alpha1/kinds.ts';
import type { KubeObject } from '../../../operator/runtime/kubernetes.ts';

const schemas = new Map(kinds.map((kind) => [kind.kind, writtenSchema(kind)]));

/** Returns the object as the API server stores it: our custom resources get the defaults of their schemas. Does not validate. */
export function stored<T extends KubeObject>(object: T): T {
  const schema = schemas.get(object.kind);
  return schema === undefined ? object : (withDefaults(schema, structuredClone(object)) as T);
}

/** Returns the reasons why the API server would reject a status. Only our own kinds are checked. */
export function statusErrors(kind: string, status: unknown): readonly string[] {
  const schema = kinds.find((one) => one.kind === kind)?.status.schema;
  return schema === undefined ? [] : schemaErrors(schema, status, '.status');
}
