// Reads durations and sizes as people type them. The command and the console share these rules.

const unitsMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
const durationPart = /(\d+(?:\.\d+)?) ?(ms|min|s|m|h|d) ?/gy;

/** Converts a duration such as 500ms, 7d or "2 h 5 min" to milliseconds. Returns undefined for any other text. */
export function durationMsOf(text: string): number | undefined {
  const parts = [...text.matchAll(durationPart)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return undefined;
  return parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * unitsMs[unit!]!, 0);
}

/**
 * Converts a size such as 512KiB, 1Gi or "5 MB" to bytes. A doubtful unit gives undefined: a bare K, M or G could be a power of 1000 or
 * of 1024, and a small b can mean bits.
 */
export function bytesOf(text: string): number | undefined {
  const [, amount, prefix, suffix] = /^(\d+(?:\.\d+)?) ?(?:B|([kKMGT])(iB|i|B))$/.exec(text) ?? [];
  if (amount === undefined) return undefined;
  const power = prefix === undefined ? 0 : 'KMGT'.indexOf(prefix.toUpperCase()) + 1;
  return Number(amount) * (suffix === 'B' ? 1000 : 1024) ** power;
}

/** Like `bytesOf`, for a rate. The text may end in /s. */
export const bytesPerSecondOf = (text: string): number | undefined => bytesOf(text.replace(/\/s$/, ''));

export type SettingUnit = 'ms' | 'bytes' | 'bytes/s';

export const unitExamples: Readonly<Record<SettingUnit, string>> = {
  ms: 'a duration such as 30s, 12h or 7d, or milliseconds',
  bytes: 'a size such as 512KiB, 10MiB or 1GiB, or bytes',
  'bytes/s': 'a rate such as 10MiB/s, or bytes per second',
};

/** Kafka's names of settings and quotas tell their unit. */
export function unitOfSetting(name: string): SettingUnit | undefined {
  if (name.endsWith('.ms')) return 'ms';
  if (/_byte_rate$|\.throttled\.rate$|\.rate\.bytes$|\.bytes\.per\.second$/.test(name)) return 'bytes/s';
  return /\.bytes(\.max)?$/.test(name) ? 'bytes' : undefined;
}

/** Converts a value with a unit, such as 3d for retention.ms, to the number that brokers expect. Any other text is returned as it is. */
export function plainSettingValue(name: string, text: string): string {
  const unit = unitOfSetting(name);
  if (unit === undefined) return text;
  const amount = { ms: durationMsOf, bytes: bytesOf, 'bytes/s': bytesPerSecondOf }[unit](text.trim());
  if (amount === undefined) return text;
  // A fraction such as 0.1ms must not become 0, which often has a special meaning.
  const whole = amount === 0 ? 0 : Math.max(1, Math.round(amount));
  return Number.isSafeInteger(whole) ? String(whole) : text;
}

const unitsInNames = new Map([
  ['days', { base: 'ms', unit: 'd' }],
  ['hours', { base: 'ms', unit: 'h' }],
  ['minutes', { base: 'ms', unit: 'min' }],
  ['seconds', { base: 'ms', unit: 's' }],
  ['mb', { base: 'bytes', unit: 'MB' }],
  ['gb', { base: 'bytes', unit: 'GB' }],
]);

/** For a name such as retention.hours, returns retention.ms and the unit h. Undefined if the name ends in no such unit. */
export function inBaseUnit(name: string): { readonly name: string; readonly unit: string } | undefined {
  const at = name.lastIndexOf('.') + 1;
  const found = unitsInNames.get(name.slice(at));
  return found && { name: name.slice(0, at) + found.base, unit: found.unit };
}
