/** The schema that a record names by its id or GUID, with the subjects that have it. */
import type { JSX } from 'preact';

import { usePoll } from '../../data/hooks.ts';
import { type PageProps, useQuery } from '../../shell/router.tsx';
import { Card, Facts, PageHeader } from '../../ui/layout.tsx';
import { Loaded } from '../../ui/states.tsx';
import {
  languageNames,
  Lines,
  References,
  RegistryPage,
  SchemaBlock,
  schemasParent,
  VersionLink,
} from './parts.tsx';

function IdView({ id }: { id: string }): JSX.Element {
  const [subject] = useQuery('subject');
  const query = { subject: subject || undefined };
  const poll = usePoll('GET /registry/schemas/:id/subjects', { params: { id }, query, everyMs: 0 });
  return (
    <>
      <PageHeader title={`Schema ${id}`} parent={schemasParent} />
      <Loaded from={poll}>
        {({ type, text, references, versions }) => (
          <div class="schema-columns">
            <Card title="Schema">
              <SchemaBlock text={text} />
            </Card>
            <Card title="Details">
              <Facts
                items={[
                  ['Format', languageNames[type]],
                  [
                    'Subjects',
                    <Lines items={versions.map((one) => <VersionLink {...one} />)} none="Not known" />,
                  ],
                  ['Refers to', <References references={references} />],
                ]}
              />
            </Card>
          </div>
        )}
      </Loaded>
    </>
  );
}

export default function SchemaById({ params }: PageProps): JSX.Element {
  const id = params['id']!;
  return <RegistryPage title={`Schema ${id}`}>{() => <IdView id={id} />}</RegistryPage>;
}
