/** What the pages of schemas share: the lookup of the registry, links to subjects, and the text of a schema. */
import type { ComponentChildren, JSX } from 'preact';

import type {
  RegistrySummary,
  SchemaLanguage,
  SchemaText,
  SubjectRow,
  VersionPlace,
} from '../../../api/registry.ts';
import { path, withQuery } from '../../data/api.ts';
import { usePoll, useSession } from '../../data/hooks.ts';
import { Link } from '../../shell/router.tsx';
import { CopyButton } from '../../ui/controls.tsx';
import { Badge, Card, CodeBlock, PageHeader } from '../../ui/layout.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import type { Column } from '../../ui/table.tsx';
import { Visible } from '../records/marked.tsx';
import { ColouredText } from './coloured-text.tsx';

export const languageNames: Readonly<Record<SchemaLanguage, string>> = {
  AVRO: 'Avro',
  PROTOBUF: 'Protobuf',
  JSON: 'JSON Schema',
};

export const schemasParent = { label: 'Schemas', to: '/schemas' };

export const subjectAddress = (subject: string, version?: number): string =>
  withQuery(path`/schemas/${subject}`, { version });

export const NoRegistry = (): JSX.Element => (
  <Card>
    <Empty icon="schema" title="This cluster has no schema registry">
      A registry stores the Avro, Protobuf and JSON schemas of records, and refuses changes that would break
      consumers.
    </Empty>
    <div class="schema-setup stack">
      <p>To turn it on, start each Caudal broker with this setting.</p>
      <CodeBlock label="setting of the broker" text="--set caudal.registry.listener=127.0.0.1:8081" />
      <p>If you run another registry, give its address to the console.</p>
      <CodeBlock label="option of the console" text="caudal console --schema-registry URL" />
    </div>
  </Card>
);

interface RegistryPageProps {
  /** The title while there is no registry. With one, `children` has the header. */
  readonly title: string;
  readonly children: (registry: RegistrySummary) => ComponentChildren;
}

export function RegistryPage({ title, children }: RegistryPageProps): JSX.Element {
  const poll = usePoll('GET /registry');
  if (poll.data?.hasRegistry) return <>{children(poll.data)}</>;
  return (
    <>
      <PageHeader title={title} />
      <Loaded from={poll}>{() => <NoRegistry />}</Loaded>
    </>
  );
}

/** After a sign-in, the console changes only the registry of the brokers, which their rules guard. Another registry has its own rules. */
export const useBrokerRules = (registry: RegistrySummary): boolean =>
  useSession().signInRequired && registry.readOnlyReason === undefined;

export const SubjectLink = ({ subject, version }: { subject: string; version?: number }): JSX.Element => (
  <Link to={subjectAddress(subject, version)} class="schema-name">
    <bdi>
      <Visible text={subject} />
    </bdi>
    {version !== undefined && `, version ${version}`}
  </Link>
);

/** A reference to version -1 means the latest version. */
export const VersionLink = ({ subject, version }: VersionPlace): JSX.Element => (
  <SubjectLink subject={subject} {...(version > 0 && { version })} />
);

export const nameColumn: Column<SubjectRow> = {
  id: 'name',
  title: 'Subject',
  sort: ({ name }) => name,
  cell: ({ name, isDeleted }) => (
    <>
      <SubjectLink subject={name} /> {isDeleted && <Badge tone="warn">Deleted</Badge>}
    </>
  ),
};

export const latestColumns: readonly Column<SubjectRow>[] = [
  {
    id: 'type',
    title: 'Format',
    sort: ({ type }) => type,
    cell: ({ type }) => (type ? languageNames[type] : '–'),
  },
  {
    id: 'version',
    title: 'Version',
    numeric: true,
    sort: ({ version }) => version,
    cell: ({ version }) => version ?? '–',
  },
];

export const SchemaBlock = ({ text }: { text: string }): JSX.Element => (
  <div class="code-block schema-text">
    <pre tabIndex={0} role="group" aria-label="Text of the schema">
      <ColouredText text={text} />
    </pre>
    <CopyButton text={text} label="Copy the schema" />
  </div>
);

export function Lines({ items, none }: { items: readonly ComponentChildren[]; none: string }): JSX.Element {
  if (items.length === 0) return <span class="muted">{none}</span>;
  return (
    <ul class="schema-lines">
      {items.map((item, at) => (
        <li key={at}>{item}</li>
      ))}
    </ul>
  );
}

export const References = ({ references }: Pick<SchemaText, 'references'>): JSX.Element => (
  <Lines
    none="No other schema"
    items={references.map((one) => (
      <>
        <VersionLink {...one} /> as{' '}
        <code>
          <Visible text={one.name} />
        </code>
      </>
    ))}
  />
);
