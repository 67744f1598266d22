/** Reads the Schema resources of Kubernetes manifests, and checks their fields as an API server would. Other resources are skipped. */
import { schemaErrors, withDefaults } from '../../../operator/admission.ts';
import { group } from '../../../operator/api/v1alpha1/group.ts';
import { type SchemaSpec, schemaSpec } from '../../../operator/api/v1alpha1/schema-resource.ts';
import type { InputFile } from '../../convert/inputs.ts';
import { parseManifests, type SourceResource } from '../../convert/manifests.ts';
import { CommandError } from '../../terminal/failure.ts';
import { FileError, type FileFailure, type LocalSchema, type LocalSchemas } from './local-schema.ts';
import { memoized } from '../memoized.ts';
import { referencedSubject } from '../whole-schemas.ts';

interface SchemaResource {
  readonly file: string;
  readonly subject: string;
  readonly spec: SchemaSpec;
}

/** Other operators have a kind with the same name. */
const isSchemaResource = ({ kind, apiVersion }: SourceResource): boolean =>
  kind === 'Schema' && apiVersion.startsWith(`${group}/`);

function resourcesOf(input: InputFile, failures: FileFailure[]): SchemaResource[] {
  let all: SourceResource[];
  try {
    all = parseManifests(input, 'caudal schema check -');
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    failures.push({ file: input.name, message: `line ${error.message.slice(input.name.length + 1)}` });
    return [];
  }
  return all.filter(isSchemaResource).flatMap((resource) => {
    const file = `${input.name}:${resource.lineOf([])}`;
    const spec = withDefaults(schemaSpec.schema, resource.root.at('spec').value ?? {}) as SchemaSpec;
    const errors = schemaErrors(schemaSpec.schema, spec, 'spec');
    const subject = errors.length === 0 ? (spec.subject ?? resource.name) : '';
    if (subject !== '') return [{ file, subject, spec }];
    failures.push({ file, message: errors.join('; ') || 'metadata.name: is required' });
    return [];
  });
}

/** As in the operator, a reference without a version means the resource that has its subject, if there is one. */
export function schemasOfManifests(inputs: readonly InputFile[]): LocalSchemas {
  const failures: FileFailure[] = [];
  const resources = inputs.flatMap((input) => resourcesOf(input, failures));
  const bySubject = Map.groupBy(resources, ({ subject }) => subject);
  const finished = new Map<SchemaResource, LocalSchema>();
  const add = (resource: SchemaResource, users: readonly SchemaResource[]): LocalSchema => {
    const { file, subject, spec } = resource;
    if (users.includes(resource)) throw new FileError(`its references form a cycle through ${subject}`);
    return memoized(finished, resource, () => {
      const references = (spec.references ?? []).map((reference) => {
        const usedSubject = referencedSubject(subject, reference.subject);
        const used = reference.version === undefined ? bySubject.get(usedSubject)?.[0] : undefined;
        return used === undefined
          ? reference
          : { name: reference.name, schema: add(used, [...users, resource]) };
      });
      const { type, text, compatibility: level, compatibilityPolicy: policy } = spec;
      return { file, subject, type, text, references, isResource: true, level, policy };
    });
  };
  for (const resource of resources) {
    try {
      add(resource, []);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      failures.push({ file: resource.file, message: error.message });
    }
  }
  return { schemas: [...finished.values()], failures };
}
