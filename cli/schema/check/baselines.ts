/** The two things against which files are checked: a registry, and an older copy of the files. Neither is changed. */
import { dirname, join, relative, resolve } from 'node:path';

import type { CompatibilityLevel } from '../../../common/admin-api/schema-registry.ts';
import { SchemaError } from '../../../common/schemas/codec.ts';
import { type RegistryClient, unlessMissing } from '../../../common/schemas/registry-client.ts';
import { CommandError, UsageError } from '../../terminal/failure.ts';
import { isFolder } from '../files/file-kinds.ts';
import type { LocalSchema, LocalSchemas } from '../files/local-schema.ts';
import { type FileOptions, isInside, readSchemas } from '../files/read-schemas.ts';
import { asLocal, referencedSubject, type ReferenceSource, RegistryLookup } from '../whole-schemas.ts';

/** The level of a registry that nobody has configured. */
const defaultLevel: CompatibilityLevel = 'BACKWARD';

export interface SubjectHistory {
  readonly level: CompatibilityLevel;
  readonly isLenient: boolean;
  /** The setting of the subject. It decides which defects a new version may have. */
  readonly validateNewSchemas?: boolean | undefined;
  /** The schemas with which the level compares, the latest first. Empty for a new subject. */
  readonly older: readonly LocalSchema[];
  /** Returns the reasons why the registry would refuse the schema. Undefined if only the command can compare. */
  readonly askRegistry?: (() => Promise<readonly string[]>) | undefined;
}

/** Each method rejects with SchemaError. */
export interface Baseline {
  /** For the references of the checked files, and for those of the older schemas. */
  readonly newSource: ReferenceSource;
  readonly oldSource: ReferenceSource;
  /** Returns the number of the version that already has this schema. */
  registeredVersion(schema: LocalSchema): Promise<number | undefined>;
  /** `level` replaces the level of the subject. */
  history(schema: LocalSchema, level: CompatibilityLevel | undefined): Promise<SubjectHistory>;
}

export function registryBaseline(client: RegistryClient): Baseline {
  const lookup = new RegistryLookup(client);
  const history: Baseline['history'] = async (schema, wanted) => {
    const { subject } = schema;
    const config =
      (await unlessMissing(client.config(subject, { defaultToGlobal: true }))) ?? (await client.config());
    const ownLevel = config.compatibilityLevel ?? defaultLevel;
    const level = wanted ?? ownLevel;
    const numbers = ((await unlessMissing(client.versions(subject))) ?? []).sort(
      (left, right) => right - left,
    );
    const ownPolicy = config.compatibilityPolicy ?? 'STRICT';
    const policy = schema.policy ?? ownPolicy;
    // A registry can only check with its own settings, and with references that it has.
    const request = level === ownLevel && policy === ownPolicy ? await lookup.request(schema) : undefined;
    const needsAll = level.endsWith('_TRANSITIVE') && request === undefined;
    const older: LocalSchema[] = [];
    for (const number of needsAll ? numbers : numbers.slice(0, 1))
      older.push(asLocal({ ...(await client.version(subject, number)), subject }));
    const askRegistry =
      request &&
      (async (): Promise<readonly string[]> => {
        const { is_compatible: isCompatible, messages = [] } = await client.compatibility(subject, request);
        if (isCompatible) return [];
        return messages.length > 0 ? messages : ['The registry gives no reason.'];
      });
    const { validateNewSchemas } = config;
    return { level, isLenient: policy === 'LENIENT', validateNewSchemas, older, askRegistry };
  };
  return {
    newSource: lookup.source,
    oldSource: lookup.source,
    registeredVersion: async (schema) => (await lookup.find(schema))?.version,
    history,
  };
}

/** Files have no versions, so a reference to a version means the file that has its subject. */
const sourceIn =
  ({ schemas }: LocalSchemas): ReferenceSource =>
  async (user, { name, subject }) => {
    const found = schemas.find((schema) => schema.subject === referencedSubject(user, subject));
    if (found !== undefined) return found;
    throw new SchemaError(
      `the reference ${name} needs the subject ${subject}, which no file has; check against the registry`,
      'unknown',
    );
  };

/** Returns the path that a new file or folder has in the older copy. A path outside the new files stays. */
function pathMapper(
  paths: readonly string[],
  include: readonly string[],
  against: string,
): (path: string) => string {
  const first = paths[0]!;
  const root = paths.find(isFolder) ?? include.find((folder) => isInside(first, folder)) ?? dirname(first);
  return (path) =>
    isInside(path, root) || isInside(root, path) ? join(against, relative(root, path)) : path;
}

export interface OlderFilesOptions extends FileOptions {
  readonly against: string;
  readonly lenient?: boolean;
}

/** `paths` are those of the `current` files. Rejects if the older files cannot be read. */
export async function filesBaseline(
  paths: readonly string[],
  current: LocalSchemas,
  options: OlderFilesOptions,
): Promise<Baseline> {
  const { against, include = [] } = options;
  if (paths.some((path) => resolve(path) === resolve(against)))
    throw new UsageError('--against names the checked files themselves; it needs an older copy');
  const isOneFile = !isFolder(against);
  const oldPathOf = pathMapper(paths, include, against);
  const old = await readSchemas(
    [against],
    isOneFile ? options : { include: include.map(oldPathOf).filter(isFolder), reference: options.reference },
    paths,
  );
  // With a wrong path, each schema would pass as new.
  if (old.schemas.length + old.failures.length === 0)
    throw new CommandError(`there is no schema in ${against}, which --against names`);
  const olderOf = ({ file, subject, isResource }: LocalSchema): LocalSchema | undefined => {
    // The path comes first, because a renamed Avro type has another default subject.
    const isOnlyFile = isOneFile && paths.length === 1 && file === paths[0];
    const oldPath = resolve(isOnlyFile ? against : oldPathOf(file));
    const found =
      old.schemas.find((schema) => isResource !== true && resolve(schema.file) === oldPath) ??
      old.schemas.find((schema) => schema.subject === subject);
    // Any broken file may be the older form of this one, so the schema must not pass as new.
    const [failure] = old.failures;
    if (found !== undefined || failure === undefined) return found;
    throw new SchemaError(`the older file ${failure.file} cannot be used: ${failure.message}`);
  };
  return {
    newSource: sourceIn(current),
    oldSource: sourceIn(old),
    registeredVersion: async () => undefined,
    history: async (schema, level = defaultLevel) => {
      const older = olderOf(schema);
      const isLenient = options.lenient === true || schema.policy === 'LENIENT';
      return { level, isLenient, older: older === undefined ? [] : [older] };
    },
  };
}
