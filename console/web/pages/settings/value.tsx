/** Shows and edits the value of a setting of a topic, a group or a broker. */
import type { JSX } from 'preact';

import {
  plainSettingValue,
  unitExamples,
  unitOfSetting,
} from '../../../../common/base/text/typed-amounts.ts';
import type { SettingHelp } from '../../../api/topic-changes.ts';
import { SelectField, TextField } from '../../ui/controls.tsx';
import { formatByteRate, formatBytes, formatCount, formatDuration } from '../../ui/format.ts';

/** Returns a duration or a size in a larger unit. */
function meaningOf(name: string, value = ''): string | undefined {
  const unit = unitOfSetting(name);
  if (unit === undefined || !/^(-1|\d+)$/.test(value)) return undefined;
  if (value === '9223372036854775807') return 'no limit';
  if (value === '-1' && name.includes('retention')) return 'no limit';
  if (Number(value) < (unit === 'ms' ? 1000 : 1024)) return undefined;
  if (unit === 'ms') return formatDuration(Number(value));
  return unit === 'bytes' ? formatBytes(value) : formatByteRate(Number(value));
}

export const SettingValue = ({ name, value }: { name: string; value: string | undefined }): JSX.Element => (
  <>
    {value ? <code>{value}</code> : <span class="muted">{value === '' ? 'empty' : '–'}</span>}{' '}
    <span class="muted setting-meaning">{meaningOf(name, value)}</span>
  </>
);

export const SettingDescription = ({ of }: { of: SettingHelp }): JSX.Element | null =>
  of.description === undefined ? null : (
    <small class="muted setting-description" title={of.description}>
      {of.description}
    </small>
  );

/** Returns the message for a text that a setting with a unit cannot take. */
export function settingError(name: string, text: string): string | undefined {
  const unit = unitOfSetting(name);
  const isNumber = /^-?\d+$/.test(plainSettingValue(name, text).trim());
  return unit === undefined || isNumber ? undefined : `Give ${unitExamples[unit]}.`;
}

/** Says how the text was understood, or what the field takes. */
export function settingHint(name: string, text: string): string | undefined {
  const unit = unitOfSetting(name);
  if (unit === undefined) return undefined;
  const plain = plainSettingValue(name, text);
  if (plain !== text) return `${formatCount(plain)} ${unit}`;
  const meaning = meaningOf(name, text);
  return `${meaning === undefined ? '' : `That is ${meaning}. `}You can give ${unitExamples[unit]}.`;
}

interface SettingFieldProps {
  readonly setting: SettingHelp & { readonly name: string };
  /** The value as the user has typed it. `plainSettingValue` converts it for the brokers. */
  readonly text: string;
  readonly onChange: (text: string) => void;
  readonly disabled?: boolean;
  /** If true, an empty field means the default. */
  readonly mayBeEmpty?: boolean;
}

export function SettingField(props: SettingFieldProps): JSX.Element {
  const { setting, text, onChange, disabled = false, mayBeEmpty = false } = props;
  const { name, description, choices } = setting;
  const field = { label: 'Value', value: text, onChange, disabled };
  const isDefault = disabled || (mayBeEmpty && text === '');
  // Another version of the brokers may have a value that the console does not know.
  const values = choices && new Set([...(mayBeEmpty ? [''] : []), ...choices, text]);
  const emptyLabel = mayBeEmpty ? 'The default' : 'empty';
  return (
    <>
      {description && <p>{description}</p>}
      {values ? (
        <SelectField
          {...field}
          options={[...values].map((value) => ({ value, label: value || emptyLabel }))}
        />
      ) : (
        <TextField
          {...field}
          autofocus
          hint={settingHint(name, text)}
          error={isDefault ? undefined : settingError(name, text)}
        />
      )}
    </>
  );
}
