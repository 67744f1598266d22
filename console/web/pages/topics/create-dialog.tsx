/** Creates a topic. An empty field means the default of the cluster. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { plainSettingValue } from '../../../../common/base/text/typed-amounts.ts';
import type { TopicCreation } from '../../../api/topic-changes.ts';
import { path, request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { navigate } from '../../shell/router.tsx';
import { SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { toast } from '../../ui/toasts.tsx';
import { settingError } from '../settings/value.tsx';

const cleanups = [
  { value: '', label: 'As the cluster’s default' },
  { value: 'retention.ms=3600000', label: 'For 1 hour' },
  { value: 'retention.ms=86400000', label: 'For 1 day' },
  { value: 'retention.ms=604800000', label: 'For 7 days' },
  { value: 'retention.ms=2592000000', label: 'For 30 days' },
  { value: 'retention.ms=-1', label: 'Forever' },
  { value: 'cleanup.policy=compact', label: 'The newest of each key (compacted)' },
];

/** Reads one name=value from each line. Returns the first error instead, if there is one. */
function settingsIn(text: string): { settings: Record<string, string>; error?: string } {
  const pairs: [string, string][] = [];
  for (const line of text.split('\n').filter((one) => one.trim() !== '')) {
    const [, name, value = ''] = /^([^=\s]+)\s*=\s*(.*)$/.exec(line.trim()) ?? [];
    if (name === undefined) return { settings: {}, error: 'Write each line as name=value.' };
    const error = settingError(name, value);
    if (error !== undefined) return { settings: {}, error: `${name}: ${error}` };
    pairs.push([name, plainSettingValue(name, value)]);
  }
  return { settings: Object.fromEntries(pairs) };
}

const defaultText = (count: number | undefined): string =>
  count === undefined ? 'The cluster’s default' : `${count} (default)`;

export function CreateDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [form, setForm] = useState({ name: '', partitions: '', replicas: '', cleanup: '', more: '' });
  const field = (key: keyof typeof form) => ({
    value: form[key],
    onChange: (value: string): void => setForm((old) => ({ ...old, [key]: value })),
  });
  const { name, partitions, replicas } = form;
  const defaults = usePoll('GET /topic-defaults', { everyMs: 0 }).data;
  const hasOneCopy = (replicas === '' ? defaults?.replicationFactor : Number(replicas)) === 1;
  const { settings, error: settingsError } = settingsIn(`${form.cleanup}\n${form.more}`);
  const nameError = /^[\w.-]{0,249}$/.test(name)
    ? undefined
    : 'Use at most 249 letters, digits, dots, hyphens and underscores.';
  const run = async (): Promise<void> => {
    const body: TopicCreation = {
      name,
      ...(partitions !== '' && { partitionCount: Number(partitions) }),
      ...(replicas !== '' && { replicationFactor: Number(replicas) }),
      settings,
    };
    await request('POST /topics', { body });
    toast(`Created the topic ${name}.`, 'good');
    navigate(path`/topics/${name}`);
  };
  const disabled = name === '' || (nameError ?? settingsError) !== undefined;
  return (
    <Dialog title="Create a topic" onClose={onClose} submit={{ label: 'Create', run, disabled }}>
      <TextField label="Name" autofocus error={nameError} {...field('name')} />
      <div class="fields">
        <TextField
          label="Partitions"
          type="number"
          placeholder={defaultText(defaults?.partitionCount)}
          {...field('partitions')}
        />
        <TextField
          label="Replicas"
          type="number"
          placeholder={defaultText(defaults?.replicationFactor)}
          hint={hasOneCopy ? 'With one copy, the loss of one disk loses records.' : undefined}
          {...field('replicas')}
        />
      </div>
      <SelectField label="Keep records" options={cleanups} {...field('cleanup')} />
      <TextField
        label="More settings"
        rows={3}
        placeholder={'retention.ms=3d\nmax.message.bytes=4MiB'}
        hint="One name=value in each line. Durations and sizes can have a unit."
        error={settingsError}
        {...field('more')}
      />
    </Dialog>
  );
}
