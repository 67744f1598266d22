/**
 * Compares the settings of a running broker with the spec. Dynamic settings are changed for this broker only: this configuration
 * layer belongs to the operator. The cluster-wide dynamic defaults belong to the user and are not changed. All other settings need
 * a restart.
 */
import type { Setting, SettingsChange, SettingType } from '../broker-admin.ts';
import type { BrokerSettings } from '../settings/settings.ts';

export interface SettingsPlan {
  /** The dynamic changes; undefined if there are none. */
  readonly change: SettingsChange | undefined;
  /** Names of different settings that need a restart. */
  readonly restart: readonly string[];
}

/** Normalizes a value, so that different notations can be compared. */
function canonicalText(type: SettingType, text: string): string {
  const trimmed = text.trim();
  switch (type) {
    case 'boolean':
      return trimmed.toLowerCase();
    case 'number':
      return trimmed === '' || Number.isNaN(Number(trimmed)) ? trimmed : String(Number(trimmed));
    case 'list':
      return [...new Set(trimmed.split(',').map((item) => item.trim()))]
        .filter((item) => item !== '')
        .join(',');
    case 'text':
      return text;
  }
}

const same = (type: SettingType, left: string | null | undefined, right: string): boolean =>
  left !== null && left !== undefined && canonicalText(type, left) === canonicalText(type, right);

/** Returns the dynamic value that a setting needs although the spec does not contain it, or undefined. */
function defaultOverride(setting: Setting): string | undefined {
  // The broker was started with a value that is no longer in the spec. The default must override it until the next restart.
  const stale = setting.started !== undefined && setting.alteredForAll === undefined;
  return stale && setting.fallback !== null && !same(setting.type, setting.started, setting.fallback)
    ? setting.fallback
    : undefined;
}

/**
 * Plans the changes of a broker. `wanted` contains all settings from the spec, static and dynamic.
 * `isMarked`: its pod has their fingerprint, so it has started with the hidden values among them.
 */
export function settingsPlan(
  wanted: BrokerSettings,
  present: readonly Setting[],
  isMarked = false,
): SettingsPlan {
  const set = new Map<string, string>();
  const remove: string[] = [];
  const restart: string[] = [];
  for (const setting of present) {
    const { name, type, readOnly, value, altered, started, fallback } = setting;
    const specValue = wanted.get(name);
    if (readOnly) {
      const stale =
        specValue === undefined
          ? started !== undefined && !same(type, started, fallback ?? '')
          : !same(type, value, specValue);
      if (stale) restart.push(name);
      // Operators up to release 0.3.0 set passwords at runtime. Such a value would override the spec for good.
      if (setting.isAlteredHidden && specValue !== undefined && isMarked) remove.push(name);
    } else if (name === 'default.replication.factor' && specValue !== undefined) {
      // It is read-only up to release 0.3.0. After a rollback, a dynamic value would override the spec for good.
      if (!same(type, started ?? fallback, specValue)) restart.push(name);
    } else if (specValue !== undefined) {
      if (!same(type, value, specValue)) set.set(name, specValue);
    } else {
      const override = defaultOverride(setting);
      if (override === undefined) {
        if (altered !== undefined) remove.push(name);
        else if (started !== undefined && fallback === null) restart.push(name);
      } else if (!same(type, altered, override)) set.set(name, override);
    }
  }
  return { change: set.size + remove.length === 0 ? undefined : { set, remove }, restart };
}
