/** The fields of a record: key, value and headers. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

import { usePoll } from '../../../data/hooks.ts';
import { CodeField } from '../../../editor/code-field.tsx';
import { Button, SelectField, TextField } from '../../../ui/controls.tsx';
import { CodeBlock } from '../../../ui/layout.tsx';
import { type ContentDraft, type HeaderDraft, isJsonDraft, schemaOf, subjectForm } from './drafts.ts';
import { byteEncoders } from './encoders.ts';

interface DraftProps {
  readonly label: 'Key' | 'Value';
  readonly draft: ContentDraft;
  readonly topic: string;
  readonly subjects: readonly string[];
  readonly problem: string | undefined;
  readonly autofocus?: boolean;
  readonly onChange: (draft: ContentDraft) => void;
}

function hintOf(draft: ContentDraft, isStoredProtobuf: boolean): string | undefined {
  if (isStoredProtobuf) return 'An edit drops the stored fields that this Protobuf schema does not declare.';
  const becomesOneLine = draft.gap !== undefined && draft.form === 'text' && isJsonDraft(draft);
  return becomesOneLine ? 'This JSON is sent on one line, like the stored record.' : undefined;
}

/** With more subjects, a search field narrows the list. */
const listedSubjectsMax = 200;

function listedSubjects(
  all: readonly string[],
  search: string,
  chosen: string | undefined,
): readonly string[] {
  const found = all.filter((name) => name.toLowerCase().includes(search.toLowerCase()));
  // The shortest names are the closest matches.
  const closest = found.sort((left, right) => left.length - right.length).slice(0, listedSubjectsMax);
  const listed = all.length <= listedSubjectsMax ? all : closest;
  return chosen === undefined || listed.includes(chosen) ? listed : [chosen, ...listed];
}

/** Puts the sample of a schema into a field that is empty, or that still has the previous sample. */
function useSample(sample: string | undefined, { draft, onChange }: DraftProps): void {
  const previous = useRef('');
  useLayoutEffect(() => {
    if (sample === undefined || (draft.text !== '' && draft.text !== previous.current)) return;
    previous.current = sample;
    onChange({ ...draft, text: sample });
  }, [sample]);
}

export function ContentFields(props: DraftProps): JSX.Element {
  const { label, topic, draft, subjects, onChange } = props;
  const { subject, message } = schemaOf(draft) ?? {};
  const [search, setSearch] = useState(topic);
  // The schema of a stored record stays in the list after the person has chosen another format.
  const [storedId] = useState(schemaOf(draft)?.id);
  const { data: schema } = usePoll(
    'GET /subjects/:subject',
    subject === undefined ? 'skip' : { params: { subject }, query: { message }, everyMs: 0 },
  );
  useSample(schema?.sample, props);
  const options = [
    ...(label === 'Key' ? [{ value: 'auto', label: 'Text, or null if empty' }] : []),
    { value: 'text', label: 'Text' },
    { value: 'base64', label: 'Bytes, as base64' },
    { value: 'null', label: label === 'Key' ? 'Null' : 'Null (a tombstone)' },
    ...(storedId === undefined ? [] : [{ value: `schema ${storedId}`, label: `Schema ${storedId}` }]),
    ...listedSubjects(subjects, search, subject).map((name) => ({
      value: subjectForm(name),
      label: `Schema of ${name}`,
    })),
    ...[...byteEncoders].map(([value, encoder]) => ({ value, label: encoder.label })),
  ];
  const [storedMessage] = useState(draft.message);
  const choose = (form: string): void =>
    onChange({
      form,
      text: draft.text,
      gap: draft.gap,
      message: form === `schema ${storedId}` ? storedMessage : undefined,
    });
  return (
    <div class="rec-draft">
      <CodeField
        label={label}
        language={isJsonDraft(draft) ? 'json' : 'text'}
        size={label === 'Key' ? 'small' : 'large'}
        autofocus={props.autofocus === true}
        disabled={draft.form === 'null'}
        value={draft.text}
        hint={hintOf(draft, storedId !== undefined && storedMessage !== undefined)}
        error={draft.text === '' ? undefined : props.problem}
        onChange={(text) => onChange({ ...draft, text, stored: undefined })}
      />
      <div class="stack">
        <SelectField label={`${label} format`} value={draft.form} options={options} onChange={choose} />
        {subjects.length > listedSubjectsMax && (
          <TextField label={`Search ${label.toLowerCase()} subjects`} value={search} onChange={setSearch} />
        )}
        {schema && schema.messages.length > 1 && (
          <SelectField
            label={`${label} message`}
            value={message ?? schema.messages[0]!}
            options={schema.messages.map((value) => ({ value, label: value }))}
            onChange={(chosen) => onChange({ ...draft, message: chosen })}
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

interface HeaderProps {
  readonly headers: readonly HeaderDraft[];
  readonly onChange: (headers: readonly HeaderDraft[]) => void;
}

/** A header with bytes stays one. A null header becomes text when the person types into it. */
const typed = ({ form }: ContentDraft, text: string): ContentDraft => ({
  form: form === 'base64' ? form : 'text',
  text,
});

/** An input would drop the line ends of a stored text, so such a text gets the editor. */
function LineField(props: {
  label: string;
  value: string;
  placeholder?: string;
  onChange: (text: string) => void;
}): JSX.Element {
  const hasLines = useRef(false);
  hasLines.current ||= /[\r\n]/.test(props.value);
  return hasLines.current ? <CodeField {...props} language="text" size="small" /> : <TextField {...props} />;
}

export const HeaderFields = ({ headers, onChange }: HeaderProps): JSX.Element => (
  <>
    {headers.map((header, at) => (
      <div key={at} class="rec-header-draft">
        <LineField
          label={`Name of header ${at + 1}`}
          value={header.key}
          onChange={(key) => onChange(headers.with(at, { ...header, key }))}
        />
        <LineField
          label={`Value of header ${at + 1}${header.value.form === 'base64' ? ', as base64' : ''}`}
          value={header.value.text}
          placeholder={header.value.form === 'null' ? 'null' : ''}
          onChange={(text) => onChange(headers.with(at, { ...header, value: typed(header.value, text) }))}
        />
        <Button
          kind="quiet"
          icon="close"
          label={`Remove header ${at + 1}`}
          onClick={() => onChange(headers.toSpliced(at, 1))}
        />
      </div>
    ))}
  </>
);
