/** Answers "may this user read that topic, and by which rule?". The question is in the address. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { accessResourceTypes } from '../../../api/access-terms.ts';
import type { AccessQuestion, AccessRule } from '../../../api/access.ts';
import { type Given, unchecked } from '../../data/api.ts';
import { usePoll, useSession } from '../../data/hooks.ts';
import { setQuery, useLocation } from '../../shell/router.tsx';
import { Button, SelectField, TextField } from '../../ui/controls.tsx';
import { Card } from '../../ui/layout.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { Table } from '../../ui/table.tsx';
import { AccessHeader } from './frame.tsx';
import {
  clusterName,
  NoAuthorizer,
  operationsOn,
  optionsOf,
  principalOf,
  resourceOptions,
  ruleColumns,
  ruleText,
} from './rule-parts.tsx';

function QuestionForm({ query, onAsk }: { query: URLSearchParams; onAsk: () => void }): JSX.Element {
  const { user = '' } = useSession();
  const [principal, setPrincipal] = useState(query.get('principal') ?? user);
  const [resourceType, setType] = useState(
    accessResourceTypes.find((type) => type === query.get('resourceType')) ?? 'Topic',
  );
  const [chosen, setOperation] = useState(query.get('operation'));
  const [name, setName] = useState(query.get('resourceName') ?? '');
  const [host, setHost] = useState(query.get('host') ?? '');
  const operations = operationsOn[resourceType];
  const operation = operations.find((one) => one === chosen) ?? operations[0]!;
  const isCluster = resourceType === 'Cluster';
  const resourceName = isCluster ? clusterName : name;
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    setQuery({
      principal: principalOf(principal),
      operation,
      resourceType,
      resourceName,
      host: host.trim() || undefined,
    });
    onAsk();
  };
  return (
    <form class="stack" onSubmit={onSubmit}>
      <div class="fields">
        <TextField label="User or principal" required value={principal} onChange={setPrincipal} />
        <SelectField
          label="Operation"
          value={operation}
          options={optionsOf(operations)}
          onChange={setOperation}
        />
        <SelectField label="Resource" value={resourceType} options={resourceOptions} onChange={setType} />
        <TextField label="Name" required disabled={isCluster} value={resourceName} onChange={setName} />
        <TextField label="Client address" placeholder="any" value={host} onChange={setHost} />
      </div>
      <div class="row">
        <Button type="submit" kind="primary">
          Check
        </Button>
      </div>
    </form>
  );
}

const Rules = ({
  id,
  title,
  rules,
}: {
  id: string;
  title: string;
  rules: AccessRule[];
}): JSX.Element | null =>
  rules.length === 0 ? null : (
    <Card flush title={title}>
      <Table id={id} label={title} rows={rules} columns={ruleColumns} rowKey={ruleText} />
    </Card>
  );

const verdicts = {
  allowed: { tone: 'good', title: 'Allowed' },
  denied: { tone: 'bad', title: 'Denied' },
  unknown: { tone: 'warn', title: 'Unknown' },
} as const;

export default function Check(): JSX.Element {
  const { query } = useLocation();
  const question: Given<AccessQuestion> = {
    principal: unchecked(query.get('principal')),
    operation: unchecked(query.get('operation')),
    resourceType: unchecked(query.get('resourceType')),
    resourceName: unchecked(query.get('resourceName')),
    host: unchecked(query.get('host')),
  };
  const isAsked = query.has('principal') && query.has('resourceName');
  const poll = usePoll('GET /access/decision', isAsked ? { query: question, everyMs: 15_000 } : 'skip');
  const access = usePoll('GET /access/rules', { everyMs: 0 });
  return (
    <>
      <AccessHeader tab="Check" />
      {access.data?.hasAuthorizer === false && <NoAuthorizer />}
      <Card title="May this user do that, and by which rule?">
        <QuestionForm query={query} onAsk={poll.refresh} />
      </Card>
      {isAsked && (
        <Loaded from={poll}>
          {({ verdict, explanation, decidingRules, otherRules }) => (
            <>
              <div role="status">
                <Notice {...verdicts[verdict]}>{explanation}</Notice>
              </div>
              <Rules id="deciding" title="Deciding rules" rules={decidingRules} />
              <Rules id="other" title="Other rules of this resource" rules={otherRules} />
            </>
          )}
        </Loaded>
      )}
    </>
  );
}
