/** `caudal schema level` and `mode`: show or change a setting of a subject, of a context, or of the whole registry. */
import type { CompatibilityLevel, RegistryMode } from '../../common/admin-api/schema-registry.ts';
import { printable } from '../../common/base/printable.ts';
import { type RegistryClient, unlessMissing } from '../../common/schemas/registry-client.ts';
import { type OutputForm, render } from '../terminal/render.ts';

export interface SettingOptions<Value> {
  readonly set?: Value;
  readonly reset: boolean;
  readonly output: OutputForm;
}

interface ShownSetting {
  readonly name: 'level' | 'mode';
  readonly subject: string | undefined;
  readonly value: string;
  readonly inherited: boolean;
}

async function print({ name, subject, value, inherited }: ShownSetting, form: OutputForm): Promise<void> {
  const text = `The ${name} of ${subject ?? 'the registry'} is ${value}${inherited ? ', which it inherits' : ''}.`;
  const views = {
    value: { subject: subject ?? null, [name]: value, inherited },
    text: () => `${printable(text)}\n`,
    names: () => [value],
  };
  process.stdout.write(await render(form, views));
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
  options: SettingOptions<CompatibilityLevel>,
): Promise<void> {
  if (options.set !== undefined) await client.setConfig(subject, { compatibility: options.set });
  if (options.reset) await resetLevel(client, subject);
  const own = (await unlessMissing(client.config(subject)))?.compatibilityLevel;
  const value =
    own ??
    (await unlessMissing(client.config(subject, { defaultToGlobal: true })))?.compatibilityLevel ??
    (await client.config()).compatibilityLevel ??
    'BACKWARD';
  await print({ name: 'level', subject, value, inherited: own === undefined }, options.output);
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
  await print({ name: 'mode', subject, value, inherited: own === undefined }, options.output);
}
