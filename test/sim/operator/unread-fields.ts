/** Finds the fields of a spec that no controller reads. */
import type { Kind } from '../../../operator/api/kind.ts';
import type { JsonSchema } from '../../../operator/api/schema.ts';
import type { MemoryKubernetes } from './memory-kubernetes.ts';

/** The paths of all leaf fields of a schema. A map counts as one leaf. */
export function leaves(schema: JsonSchema, path: string): string[] {
  if (schema.items !== undefined) return leaves(schema.items, `${path}[]`);
  if (schema.properties === undefined) return path.endsWith('[]') ? [path.slice(0, -2)] : [path];
  return Object.entries(schema.properties).flatMap(([name, field]) => leaves(field, `${path}.${name}`));
}

/** Returns the fields of the kind's spec that no controller has read during `work`. */
export async function unread(
  kind: Kind,
  kubernetes: MemoryKubernetes,
  work: () => Promise<void>,
): Promise<string[]> {
  const seen = new Set<string>();
  kubernetes.onRead = (object, path) => {
    if (object.kind === kind.kind) seen.add(path);
  };
  await work();
  return leaves(kind.spec.schema, 'spec').filter((path) => !seen.has(path));
}
