/** The form that produces one record. Its text goes to the server as typed. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { Deliveries, NewContent, ProduceBody } from '../../../api/produce.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { setQuery } from '../../shell/router.tsx';
import { Button, SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { CodeBlock } from '../../ui/layout.tsx';
import { Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { partitionOptions } from './toolbar.tsx';

/** Tells the user where the one record of a request was stored. Throws if it was not delivered. */
export function reportDelivery(topic: string, { results }: Deliveries): void {
  const { partition, offset, error } = results[0]!;
  if (error)
    throw new Error(error.status >= 500 ? `${error.detail}. The record may have been stored.` : error.detail);
  toast(`Stored in ${topic}, partition ${partition}, offset ${offset}.`, 'good');
}

interface ContentDraft {
  /** `auto`, `text`, `base64`, `null`, or a subject after `subjectPrefix`. */
  readonly form: string;
  readonly text: string;
  readonly message?: string;
}

const subjectPrefix = 'subject ';
const subjectOf = ({ form }: ContentDraft): string | undefined =>
  form.startsWith(subjectPrefix) ? form.slice(subjectPrefix.length) : undefined;

function contentOf({ form, text }: ContentDraft): NewContent {
  if (form === 'null' || (form === 'auto' && text === '')) return null;
  return form === 'base64' ? { base64: text.replace(/\s/g, '') } : { text };
}

function schemaOf(field: 'keySchema' | 'valueSchema', draft: ContentDraft): Partial<ProduceBody> {
  const subject = subjectOf(draft);
  return subject === undefined ? {} : { [field]: { subject, message: draft.message } };
}

interface DraftProps {
  readonly label: 'Key' | 'Value';
  readonly draft: ContentDraft;
  readonly topic: string;
  readonly subjects: readonly string[];
  readonly onChange: (draft: ContentDraft) => void;
}

/** With more subjects, a search field narrows the list. */
const listedSubjectsMax = 200;

function listedSubjects(
  all: readonly string[],
  search: string,
  chosen: string | undefined,
): readonly string[] {
  if (all.length <= listedSubjectsMax) return all;
  const found = all.filter((name) => name.toLowerCase().includes(search.toLowerCase()));
  // The shortest names are the closest matches.
  const closest = found.sort((left, right) => left.length - right.length).slice(0, listedSubjectsMax);
  return chosen === undefined || closest.includes(chosen) ? closest : [chosen, ...closest];
}

function ContentFields({ label, topic, draft, subjects, onChange }: DraftProps): JSX.Element {
  const subject = subjectOf(draft);
  const [search, setSearch] = useState(topic);
  const { data: schema } = usePoll(
    'GET /subjects/:subject',
    subject === undefined ? 'skip' : { params: { subject }, everyMs: 0 },
  );
  const options = [
    ...(label === 'Key' ? [{ value: 'auto', label: 'Text, or null if empty' }] : []),
    { value: 'text', label: 'Text' },
    { value: 'base64', label: 'Bytes, as base64' },
    { value: 'null', label: label === 'Key' ? 'Null' : 'Null (a tombstone)' },
    ...listedSubjects(subjects, search, subject).map((name) => ({
      value: subjectPrefix + name,
      label: `JSON for ${name}`,
    })),
  ];
  return (
    <div class="rec-draft">
      <TextField
        label={label}
        rows={label === 'Key' ? 1 : 8}
        disabled={draft.form === 'null'}
        value={draft.text}
        onChange={(text) => onChange({ ...draft, text })}
      />
      <div class="stack">
        <SelectField
          label={`${label} format`}
          value={draft.form}
          options={options}
          onChange={(form) => onChange({ form, text: draft.text })}
        />
        {subjects.length > listedSubjectsMax && (
          <TextField label={`Search ${label.toLowerCase()} subjects`} value={search} onChange={setSearch} />
        )}
        {schema && schema.messages.length > 1 && (
          <SelectField
            label={`${label} message`}
            value={draft.message ?? schema.messages[0]!}
            options={schema.messages.map((value) => ({ value, label: value }))}
            onChange={(message) => onChange({ ...draft, message })}
          />
        )}
      </div>
      {schema && (
        <details>
          <summary>
            Schema {schema.id} ({schema.type})
          </summary>
          <CodeBlock text={schema.text} label={`${label} schema`} />
        </details>
      )}
    </div>
  );
}

type HeaderDrafts = readonly { readonly key: string; readonly text: string }[];

const HeaderFields = ({
  headers,
  onChange,
}: {
  headers: HeaderDrafts;
  onChange: (headers: HeaderDrafts) => void;
}): JSX.Element => (
  <>
    {headers.map((header, at) => (
      <div key={at} class="rec-header-draft">
        <TextField
          label={`Name of header ${at + 1}`}
          value={header.key}
          onChange={(key) => onChange(headers.with(at, { ...header, key }))}
        />
        <TextField
          label={`Value of header ${at + 1}`}
          value={header.text}
          onChange={(text) => onChange(headers.with(at, { ...header, text }))}
        />
        <Button
          kind="quiet"
          icon="trash"
          label={`Remove header ${at + 1}`}
          onClick={() => onChange(headers.toSpliced(at, 1))}
        />
      </div>
    ))}
  </>
);

export function ProduceDialog(props: { topic: string; partitions: number; onDone: () => void }): JSX.Element {
  const { topic } = props;
  const [key, setKey] = useState<ContentDraft>({ form: 'auto', text: '' });
  const [value, setValue] = useState<ContentDraft>({ form: 'text', text: '' });
  const [headers, setHeaders] = useState<HeaderDrafts>([]);
  const [partition, setPartition] = useState('');
  const registry = usePoll('GET /subjects', { everyMs: 0 });
  const subjects = registry.data?.subjects ?? [];
  const run = async (): Promise<void> => {
    const record = {
      key: contentOf(key),
      value: contentOf(value),
      headers: headers.map((header) => ({ key: header.key, value: { text: header.text } })),
      ...(partition === '' ? {} : { partition: Number(partition) }),
    };
    const schemas = { ...schemaOf('keySchema', key), ...schemaOf('valueSchema', value) };
    const deliveries = await request('POST /topics/:topic/records', {
      params: { topic },
      body: { ...schemas, records: [record] },
    });
    reportDelivery(topic, deliveries);
    props.onDone();
  };
  return (
    <Dialog
      wide
      title={`Produce to ${topic}`}
      onClose={() => setQuery({ produce: undefined })}
      submit={{ label: 'Produce', run }}
    >
      {registry.error && <Notice tone="warn">{registry.error.message}</Notice>}
      {subjects.includes(`${topic}-value`) && subjectOf(value) === undefined && value.form !== 'null' && (
        <Notice>The registry has the subject {topic}-value. Consumers may expect that format.</Notice>
      )}
      <ContentFields label="Key" topic={topic} draft={key} subjects={subjects} onChange={setKey} />
      <ContentFields label="Value" topic={topic} draft={value} subjects={subjects} onChange={setValue} />
      <HeaderFields headers={headers} onChange={setHeaders} />
      <div class="row spread">
        <Button icon="plus" onClick={() => setHeaders([...headers, { key: '', text: '' }])}>
          Add a header
        </Button>
        <SelectField
          label="To partition"
          hideLabel
          value={partition}
          options={partitionOptions(props.partitions, 'Partition chosen by the key')}
          onChange={setPartition}
        />
      </div>
    </Dialog>
  );
}
