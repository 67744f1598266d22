/** `caudal schema diff`: shows the changed lines between two versions or files. Both sides are printed in the same way first. */
import { printable } from '../../common/base/printable.ts';
import { BlockingChecks } from '../../common/schemas/checks.ts';
import { type RegistryClient, unlessMissing } from '../../common/schemas/registry-client.ts';
import { type DifferenceLine, lineDifference, readableText } from '../../common/schemas/schema-difference.ts';
import { CommandError, oneLine } from '../terminal/failure.ts';
import { render } from '../terminal/render.ts';
import { connectRegistry, type SchemaOptions } from './connection.ts';
import type { LocalSchema } from './files/local-schema.ts';
import { type FileOptions, readSchemas } from './files/read-schemas.ts';
import { noSubjectError, requiredVersion } from './subjects.ts';
import { asLocal, RegistryLookup, versionName, wholeSchema } from './whole-schemas.ts';

export interface DiffOptions extends SchemaOptions, FileOptions {
  readonly full: boolean;
}

const contextLines = 3;
const signs = { same: ' ', removed: '-', added: '+' } as const;

const isVersion = (side: string): boolean => /^(\d{1,9}|latest)$/.test(side);

/** Returns the old and the new side. */
async function completed(
  client: RegistryClient,
  subject: string,
  [first, second]: readonly string[],
): Promise<[string, string]> {
  if (first !== undefined && second !== undefined) return [first, second];
  if (first !== undefined) return isVersion(first) ? [first, 'latest'] : ['latest', first];
  const numbers = await unlessMissing(client.versions(subject));
  if (numbers === undefined) throw await noSubjectError(client, subject);
  const [latest, previous] = numbers.sort((left, right) => right - left);
  if (previous === undefined)
    throw new CommandError(oneLine(`${subject} has only one version; name a file to compare it with`));
  return [String(previous), String(latest)];
}

async function fileSide(path: string, subject: string, options: FileOptions): Promise<LocalSchema> {
  // A manifest names its own subjects.
  const { schemas, failures } = await readSchemas(
    [path],
    /\.ya?ml$/i.test(path) ? options : { ...options, subject },
  );
  if (failures.length > 0)
    throw new CommandError(failures.map(({ file, message }) => oneLine(`${file}: ${message}`)).join('\n'));
  const schema = schemas.find((one) => one.subject === subject);
  if (schema === undefined)
    throw new CommandError(oneLine(`${path} has no Schema with the subject ${subject}`));
  return schema;
}

/** The references are a part of a version: two versions can have the same text. */
async function comparedText(schema: LocalSchema, lookup: RegistryLookup, isFile: boolean): Promise<string> {
  const forms = new BlockingChecks().parse(await wholeSchema(schema, lookup.source));
  // A registry may have a schema that Caudal cannot parse. Its text can still be compared.
  if (forms.kind !== 'done' && isFile) throw new CommandError(oneLine(`${schema.file}: ${forms.message}`));
  const lines = [readableText(schema.type, forms.kind === 'done' ? forms.value.canonical : schema.text)];
  for (const reference of schema.references) {
    const found = await lookup.resolved(schema.subject, reference);
    const target =
      found === undefined ? 'a file that is not registered' : versionName(found.subject, found.version);
    lines.push(printable(`// ${reference.name} is ${target}`));
  }
  return lines.join('\n');
}

function linesText(lines: readonly DifferenceLine[], showsAll: boolean): string {
  const isShown = (at: number): boolean =>
    showsAll ||
    lines.slice(Math.max(0, at - contextLines), at + contextLines + 1).some(({ kind }) => kind !== 'same');
  const shown = lines.map(({ kind, text }, at) => {
    if (isShown(at)) return `${signs[kind]} ${text}`.trimEnd() + '\n';
    return at === 0 || isShown(at - 1) ? '  ...\n' : '';
  });
  return shown.join('');
}

export async function runDiff(
  subject: string,
  given: readonly string[],
  options: DiffOptions,
): Promise<void> {
  const client = await connectRegistry(options);
  const lookup = new RegistryLookup(client);
  const read = async (side: string): Promise<{ name: string; text: string }> => {
    const schema = isVersion(side)
      ? asLocal(await requiredVersion(client, subject, side === 'latest' ? side : Number(side)))
      : await fileSide(side, subject, options);
    return { name: schema.file, text: await comparedText(schema, lookup, !isVersion(side)) };
  };
  const [oldSide, newSide] = await completed(client, subject, given);
  const before = await read(oldSide);
  const after = await read(newSide);
  const lines = lineDifference(before.text, after.text);
  const equal = lines.every(({ kind }) => kind === 'same');
  const text = (): string =>
    equal
      ? `${printable(`There is no difference between ${before.name} and ${after.name}.`)}\n`
      : `--- ${printable(before.name)}\n+++ ${printable(after.name)}\n${linesText(lines, options.full)}`;
  const value = { old: before.name, new: after.name, equal, lines };
  process.stdout.write(await render(options.output, { value, text, names: () => (equal ? [] : [subject]) }));
}
