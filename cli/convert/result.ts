/** The result of converting one resource: the new resource, if there is one, and what its user must know. */
import { admit } from '../../operator/admission.ts';
import type { Kind } from '../../operator/api/kind.ts';
import { apiVersion } from '../../operator/api/v1alpha1/group.ts';
import type { SourceResource } from './manifests.ts';
import { type FieldPath, type SourceField, UnconvertibleError, type Values } from './source-field.ts';

export interface Finding {
  /** `left out`: the output lacks something that clients need. It changes the exit code. */
  readonly level: 'note' | 'left out';
  readonly path: FieldPath;
  readonly text: string;
}

/** Returns the entries that have a value. Empty lists and maps count as none. */
export const present = (values: Values): Values =>
  Object.fromEntries(
    Object.entries(values).filter(
      ([, value]) =>
        value !== undefined && !(typeof value === 'object' && Object.keys(value ?? {}).length === 0),
    ),
  );

export class ConversionResult {
  readonly source: SourceResource;
  readonly findings: Finding[] = [];
  /** Fields that have another path in the output. Their comments follow them. */
  readonly moves: { readonly from: FieldPath; readonly to: FieldPath }[] = [];
  /** Our own comments, each at the end of the one line of its field. */
  readonly remarks: { readonly path: FieldPath; readonly text: string }[] = [];
  resource: Values | undefined;

  constructor(source: SourceResource) {
    this.source = source;
  }

  /** Reports something about a field, also an absent one. */
  note({ path }: SourceField, text: string): void {
    this.findings.push({ level: 'note', path, text });
  }

  /** Reports a field that is not converted, if it exists. */
  drop(field: SourceField, reason?: string): void {
    if (field.take() !== undefined)
      this.note(field, reason === undefined ? 'not converted' : `not converted: ${reason}`);
  }

  leaveOut({ path }: Pick<SourceField, 'path'>, text: string): void {
    this.findings.push({ level: 'left out', path, text });
  }

  moved({ path }: SourceField, ...to: FieldPath): void {
    this.moves.push({ from: path, to });
  }

  /** Runs `convert`. If a field is unconvertible, it reports that `what` is left out, and returns undefined. */
  attempt<T>(what: string, convert: () => T): T | undefined {
    const before = this.findings.length;
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof UnconvertibleError)) throw error;
      // Notes about a part that is left out would only distract.
      this.findings.push(...this.findings.splice(before).filter(({ level }) => level === 'left out'));
      this.leaveOut(error, `${error.message}. The output lacks ${what}`);
      return undefined;
    }
  }

  /** Sets the resource, and reports the unread fields. Throws UnconvertibleError if an API server would reject the resource. */
  finish(kind: Kind, metadata: Values, spec: Values): void {
    const { root } = this.source;
    const resource = { apiVersion, kind: kind.kind, metadata, spec: present(spec) };
    const { errors } = admit(kind, resource);
    if (errors.length > 0) {
      const reasons = errors.map((error) => error.replace(/^(\.|: )/, '')).join('; ');
      throw new UnconvertibleError(root, `would be an invalid ${kind.kind}: ${reasons}`);
    }
    for (const field of root.unread()) this.drop(field);
    this.resource = resource;
  }
}
