/** A schema from a file, with the subject that it belongs to and the schemas that it uses. */
import type { CompatibilityLevel, CompatibilityPolicy } from '../../../common/admin-api/schema-registry.ts';
import type { SchemaType } from '../../../common/port/schema-checks.ts';

/** A schema that is in the registry. Without `version`, the latest one. */
export interface SubjectReference {
  readonly name: string;
  readonly subject: string;
  readonly version?: number | undefined;
}

export interface FileReference {
  readonly name: string;
  readonly schema: LocalSchema;
}

export interface LocalSchema {
  /** The path, for people. That of a manifest ends with the line of the resource. */
  readonly file: string;
  readonly subject: string;
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly (FileReference | SubjectReference)[];
  /** True for a Schema resource of a manifest. Only these have a level and a policy. */
  readonly isResource?: boolean;
  readonly level?: CompatibilityLevel | undefined;
  readonly policy?: CompatibilityPolicy | undefined;
}

/** A file that cannot be used. */
export interface FileFailure {
  readonly file: string;
  readonly message: string;
}

export interface LocalSchemas {
  /** Each schema comes after those that it uses. No two have the same subject. */
  readonly schemas: readonly LocalSchema[];
  readonly failures: readonly FileFailure[];
}

/** The content of a file cannot be used. The message does not name the file. */
export class FileError extends Error {
  override readonly name = 'FileError';
}
