/** `caudal schema level` and `mode`: show or change a setting of a subject, of a context, or of the whole registry. */
import type {
  CompatibilityLevel,
  CompatibilityPolicy,
  RegistryMode,
} from '../../common/admin-api/schema-registry.ts';
import { printable } from '../../common/base/printable.ts';
import { type RegistryClient, RegistryError, unlessMissing } from '../../common/schemas/registry-client.ts';
import { printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { contextOf } from './whole-schemas.ts';

export interface SettingOptions<Value> {
  readonly set?: Value;
  readonly reset: boolean;
  readonly output: OutputForm;
}

export interface LevelOptions extends SettingOptions<CompatibilityLevel> {
  readonly policy?: CompatibilityPolicy;
}

interface ShownSetting {
  readonly name: 'level' | 'mode';
  readonly subject: string | undefined;
  readonly value: string;
  readonly inherited: boolean;
  /** Undefined for a mode, and if nobody has set a policy. */
  readonly policy?: CompatibilityPolicy | undefined;
}

async function print(
  { name, subject, value, inherited, policy }: ShownSetting,
  form: OutputForm,
): Promise<void> {
  const lines = [
    `The ${name} of ${subject ?? 'the registry'} is ${value}${inherited ? ', which it inherits' : ''}.`,
  ];
  if (policy !== undefined) lines.push(`Its policy for JSON Schema is ${policy}.`);
  const views = {
    value: {
      subject: subject ?? null,
      [name]: value,
      ...(name === 'level' && { policy: policy ?? 'STRICT' }),
      inherited,
    },
    text: () => lines.map((line) => `${printable(line)}\n`).join(''),
    names: () => [value],
  };
  process.stdout.write(await render(form, views));
}

/** A setting may come before the first version, so a misspelled subject is no error. */
async function warnIfMissing(client: RegistryClient, subject: string | undefined): Promise<void> {
  if (subject === undefined || contextOf(subject) === subject) return;
  try {
    if ((await unlessMissing(client.versions(subject, { deleted: true }))) !== undefined) return;
  } catch (error) {
    // A user may have the right to change the settings of a subject, but not to read its versions.
    if (error instanceof RegistryError) return;
    throw error;
  }
  printMessage(`warning: there is no subject ${subject}; its settings apply once it gets a schema`);
}

/** The API can only remove all settings of a subject, so the others, such as its alias, are written again. */
async function resetLevel(client: RegistryClient, subject: string | undefined): Promise<void> {
  const { compatibilityLevel, ...others } = (await unlessMissing(client.config(subject))) ?? {};
  if (compatibilityLevel === undefined) return;
  await unlessMissing(client.deleteConfig(subject));
  if (Object.keys(others).length > 0) await client.setConfig(subject, others);
}

export async function runLevel(
  client: RegistryClient,
  subject: string | undefined,
  options: LevelOptions,
): Promise<void> {
  if (options.set !== undefined) await client.setConfig(subject, { compatibility: options.set });
  if (options.reset) await resetLevel(client, subject);
  if (options.policy !== undefined) await client.setConfig(subject, { compatibilityPolicy: options.policy });
  const own = await unlessMissing(client.config(subject));
  const effective = await unlessMissing(client.config(subject, { defaultToGlobal: true }));
  const value =
    own?.compatibilityLevel ??
    effective?.compatibilityLevel ??
    (await client.config()).compatibilityLevel ??
    'BACKWARD';
  const inherited = own?.compatibilityLevel === undefined;
  const policy = own?.compatibilityPolicy ?? effective?.compatibilityPolicy;
  await warnIfMissing(client, subject);
  await print({ name: 'level', subject, value, inherited, policy }, options.output);
}

export async function runMode(
  client: RegistryClient,
  subject: string | undefined,
  options: SettingOptions<RegistryMode>,
): Promise<void> {
  // Without `force`, the mode IMPORT would remove the soft-deleted versions for good.
  if (options.set !== undefined)
    await client.setMode(subject, options.set, { force: options.set === 'IMPORT' });
  if (options.reset)
    await (subject === undefined
      ? client.setMode(subject, 'READWRITE')
      : unlessMissing(client.deleteMode(subject)));
  const own = await unlessMissing(client.mode(subject));
  const value = own ?? (await client.mode(subject, { defaultToGlobal: true }));
  await warnIfMissing(client, subject);
  await print({ name: 'mode', subject, value, inherited: own === undefined }, options.output);
}
