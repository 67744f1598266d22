/**
 * Extracts the configuration layers of a setting from the synonyms in a DescribeConfigs response (KIP-226): dynamic value, static
 * value from the start of the broker, and default.
 */

/** Codes of the configuration sources in the protocol. */
const source = { broker: 2, allBrokers: 3, start: 4, default: 5 } as const;

export interface Synonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
}

export interface SettingLayers {
  readonly altered: string | undefined;
  readonly alteredForAll: string | undefined;
  readonly started: string | undefined;
  readonly fallback: string | null;
}

/** Milliseconds per unit, by the end of the setting's name. Kafka has the same setting in several units. */
const units: readonly (readonly [RegExp, number])[] = [
  [/\.hours$/, 3_600_000],
  [/\.minutes$/, 60_000],
];

/** Converts a value in hours or minutes into milliseconds. Negative values mean "no limit" and become -1. */
function inMilliseconds({ name, value }: Synonym): string | null {
  const number = Number(value);
  const unit = units.find(([ending]) => ending.test(name))?.[1];
  if (value === null || unit === undefined || Number.isNaN(number)) return null;
  return String(number < 0 ? -1 : number * unit);
}

export const isAlteredHidden = (name: string, synonyms: readonly Synonym[]): boolean =>
  synonyms.some((one) => one.name === name && one.source === source.broker && one.value === null);

export function settingLayers(name: string, synonyms: readonly Synonym[]): SettingLayers {
  const at = (place: number): string | undefined =>
    synonyms.find((synonym) => synonym.name === name && synonym.source === place)?.value ?? undefined;
  const coarser = name.endsWith('.ms') ? synonyms.find((synonym) => synonym.name !== name) : undefined;
  return {
    altered: at(source.broker),
    alteredForAll: at(source.allBrokers),
    started: at(source.start),
    fallback: at(source.default) ?? (coarser === undefined ? null : inMilliseconds(coarser)),
  };
}
