/** Creates a topic. An empty field means the default of the cluster. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { TopicCreation } from '../../../api/topic-changes.ts';
import { path, request } from '../../data/api.ts';
import { navigate } from '../../shell/router.tsx';
import { SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { toast } from '../../ui/toasts.tsx';

const cleanups = [
  { value: '', label: 'As the cluster’s default' },
  { value: 'retention.ms=3600000', label: 'For 1 hour' },
  { value: 'retention.ms=86400000', label: 'For 1 day' },
  { value: 'retention.ms=604800000', label: 'For 7 days' },
  { value: 'retention.ms=2592000000', label: 'For 30 days' },
  { value: 'retention.ms=-1', label: 'Forever' },
  { value: 'cleanup.policy=compact', label: 'The newest of each key (compacted)' },
];

const pairsOf = (text: string): (RegExpExecArray | null)[] =>
  text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => /^\s*([^=\s]+)\s*=\s*(.*)$/.exec(line.trim()));

export function CreateDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [form, setForm] = useState({ name: '', partitions: '', replicas: '', cleanup: '', more: '' });
  const field = (key: keyof typeof form) => ({
    value: form[key],
    onChange: (value: string): void => setForm((old) => ({ ...old, [key]: value })),
  });
  const { name, partitions, replicas } = form;
  const pairs = pairsOf(`${form.cleanup}\n${form.more}`);
  const nameError = /^[\w.-]{0,249}$/.test(name)
    ? undefined
    : 'Use at most 249 letters, digits, dots, hyphens and underscores.';
  const settingsError = pairs.includes(null) ? 'Write each line as name=value.' : undefined;
  const run = async (): Promise<void> => {
    const body: TopicCreation = {
      name,
      ...(partitions !== '' && { partitionCount: Number(partitions) }),
      ...(replicas !== '' && { replicationFactor: Number(replicas) }),
      settings: Object.fromEntries(pairs.map((pair) => [pair![1]!, pair![2]!])),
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
        <TextField label="Partitions" type="number" placeholder="Default" {...field('partitions')} />
        <TextField label="Replicas" type="number" placeholder="Default" {...field('replicas')} />
      </div>
      <SelectField label="Keep records" options={cleanups} {...field('cleanup')} />
      <TextField
        label="More settings"
        rows={3}
        placeholder="max.message.bytes=4194304"
        hint="One name=value in each line."
        error={settingsError}
        {...field('more')}
      />
    </Dialog>
  );
}
