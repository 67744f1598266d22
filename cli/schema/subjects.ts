/** `caudal schema list`, `versions` and `show`. */
import type { SchemaJson, SchemaVersionJson } from '../../common/admin-api/schema-registry.ts';
import { printable, printableJson, printableLines } from '../../common/base/printable.ts';
import {
  type RegistryClient,
  unlessMissing,
  type VersionChoice,
} from '../../common/schemas/registry-client.ts';
import { readableText } from '../../common/schemas/schema-difference.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { shellWord } from '../terminal/shell-word.ts';
import { table } from '../terminal/table.ts';
import { contextsOf, inParallel, subjectsOf } from './listing.ts';
import { typeOf, versionName } from './whole-schemas.ts';

export interface SubjectListOptions {
  readonly deleted: boolean;
  readonly output: OutputForm;
}

/** Returns the error for a subject without a live version. */
export async function noSubjectError(client: RegistryClient, subject: string): Promise<CommandError> {
  const deleted = (await unlessMissing(client.versions(subject, { deleted: true }))) ?? [];
  if (deleted.length === 0)
    return new CommandError(
      `there is no subject ${printable(subject)}; see \`caudal schema list --deleted\``,
    );
  const command = `caudal schema show ${shellWord(subject)} ${Math.max(...deleted)}`;
  return new CommandError(
    `the subject ${printable(subject)} is soft-deleted; \`${command}\` shows its last version, and registering that again brings the subject back`,
  );
}

/** Also finds a soft-deleted version by its number, because records still use it. */
export async function requiredVersion(
  client: RegistryClient,
  subject: string,
  choice: VersionChoice,
): Promise<SchemaVersionJson> {
  const live = await unlessMissing(client.version(subject, choice));
  if (live !== undefined) return { ...live, deleted: false };
  if (choice === 'latest') throw await noSubjectError(client, subject);
  const deleted = await unlessMissing(client.version(subject, choice, { deleted: true }));
  if (deleted !== undefined) return { ...deleted, deleted: true };
  const command = `caudal schema versions ${shellWord(subject)} --deleted`;
  throw new CommandError(`there is no ${printable(versionName(subject, choice))}; see \`${command}\``);
}

async function printVersions(
  versions: readonly SchemaVersionJson[],
  options: SubjectListOptions,
  nameOf: (version: SchemaVersionJson) => string,
): Promise<void> {
  const value = versions.map((one) => ({
    subject: one.subject,
    version: one.version,
    id: one.id,
    type: typeOf(one),
    deleted: one.deleted === true,
  }));
  const header = ['SUBJECT', 'VERSION', 'ID', 'TYPE', ...(options.deleted ? ['STATE'] : [])];
  const rows = value.map(({ subject, version, id, type, deleted }) =>
    [subject, version, id, type, deleted ? 'deleted' : 'live'].slice(0, header.length),
  );
  process.stdout.write(
    await render(options.output, {
      value,
      text: () => table(header, rows),
      names: () => versions.map(nameOf),
    }),
  );
}

/** Returns undefined for a subject that was removed since it was listed. */
async function latestOf(
  client: RegistryClient,
  subject: string,
  deleted: boolean,
): Promise<SchemaVersionJson | undefined> {
  const live = await unlessMissing(client.version(subject, 'latest'));
  if (live !== undefined || !deleted) return live && { ...live, subject };
  const numbers = (await unlessMissing(client.versions(subject, { deleted }))) ?? [];
  if (numbers.length === 0) return undefined;
  const found = await unlessMissing(client.version(subject, Math.max(...numbers), { deleted }));
  if (found === undefined)
    printMessage(`the registry lists the deleted subject ${subject}, but does not return its versions`);
  return found && { ...found, subject, deleted };
}

export async function listSubjects(
  client: RegistryClient,
  prefix: string,
  options: SubjectListOptions,
): Promise<void> {
  const all = await subjectsOf(client, await contextsOf(client), options.deleted);
  const subjects = all.filter((subject) => subject.startsWith(prefix));
  if (options.output === 'name')
    return void process.stdout.write(subjects.map((name) => `${printable(name)}\n`).join(''));
  const latest = new Map<string, SchemaVersionJson | undefined>();
  await inParallel(
    subjects,
    async (subject) => void latest.set(subject, await latestOf(client, subject, options.deleted)),
  );
  await printVersions(
    subjects.flatMap((subject) => latest.get(subject) ?? []),
    options,
    ({ subject }) => subject,
  );
}

export async function listVersions(
  client: RegistryClient,
  subject: string,
  options: SubjectListOptions,
): Promise<void> {
  const numbers = await unlessMissing(client.versions(subject, { deleted: options.deleted }));
  if (numbers === undefined) throw await noSubjectError(client, subject);
  const versions: SchemaVersionJson[] = [];
  await inParallel(
    numbers,
    async (number) => void versions.push(await requiredVersion(client, subject, number)),
  );
  await printVersions(
    versions.sort((left, right) => left.version - right.version),
    options,
    ({ version }) => String(version),
  );
}

export interface ShowOptions {
  readonly textOnly: boolean;
  readonly output: OutputForm;
}

/** The escapes of JSON keep the meaning of the schema. A Protobuf text has none that would, so a file gets it unchanged. */
function schemaText(schema: SchemaJson, isForFile: boolean): string {
  const text = `${readableText(typeOf(schema), schema.schema)}\n`;
  if (typeOf(schema) !== 'PROTOBUF') return printableLines(printableJson(text));
  return isForFile ? text : printableLines(text);
}

type Fact = readonly [name: string, value: string | number];

async function printSchema(
  schema: SchemaJson & { readonly id: number },
  facts: readonly Fact[],
  options: ShowOptions,
): Promise<void> {
  if (options.textOnly) return void process.stdout.write(schemaText(schema, !process.stdout.isTTY));
  const { references = [], metadata, ruleSet } = schema;
  const all: Fact[] = [
    ...facts,
    ['Id', schema.id],
    ['Type', typeOf(schema)],
    ...references.map(
      ({ name, subject, version }): Fact => ['Reference', `${name} is ${versionName(subject, version)}`],
    ),
  ];
  if (metadata !== undefined) all.push(['Metadata', JSON.stringify(metadata)]);
  if (ruleSet !== undefined) all.push(['Rules', JSON.stringify(ruleSet)]);
  const head = all.map(([name, value]) => `${`${name}:`.padEnd(11)}${printable(String(value))}\n`).join('');
  const { schemaType: _, ...rest } = schema;
  const views = {
    value: { ...rest, type: typeOf(schema), references },
    text: () => `${head}\n${schemaText(schema, false)}`,
    names: () => [String(schema.id)],
  };
  process.stdout.write(await render(options.output, views));
}

export async function showVersion(
  client: RegistryClient,
  subject: string,
  choice: VersionChoice,
  options: ShowOptions,
): Promise<void> {
  const found = await requiredVersion(client, subject, choice);
  const version = found.deleted === true ? `${found.version} (deleted)` : found.version;
  await printSchema(
    found,
    [
      ['Subject', found.subject],
      ['Version', version],
    ],
    options,
  );
}

/** `subject` selects the context of the id. */
export async function showId(
  client: RegistryClient,
  id: number,
  subject: string | undefined,
  options: ShowOptions,
): Promise<void> {
  const found = await unlessMissing(client.schemaById(id, { subject }));
  if (found === undefined) throw new CommandError(`there is no schema with the id ${id}`);
  const versions = (await unlessMissing(client.versionsOfId(id, { subject }))) ?? [];
  const schema = { ...found, id, versions };
  await printSchema(
    schema,
    versions.map((one) => ['Used as', versionName(one.subject, one.version)]),
    options,
  );
}
