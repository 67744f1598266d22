/** All access rules, with dialogs that add and delete them. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { AccessOperation, AccessResourceType, AccessRule, AccessRules } from '../../../api/access.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Button, Checkbox, SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Card, Facts } from '../../ui/layout.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { toast } from '../../ui/toasts.tsx';
import { RightsOn } from '../../ui/rights.tsx';
import { AccessHeader } from './frame.tsx';
import {
  choiceOf,
  GroupsAreOff,
  isGroupPrincipal,
  PrincipalFields,
  principalOf,
} from './principal-fields.tsx';
import {
  clusterName,
  NoAuthorizer,
  operationsOn,
  optionsOf,
  resourceOptions,
  ruleColumns,
  ruleText,
} from './rule-parts.tsx';

interface RuleDialogProps {
  readonly onClose: () => void;
}

interface AddDialogProps extends RuleDialogProps {
  readonly access: AccessRules | undefined;
  readonly lacksGroups: boolean;
}

function AddDialog({ access, lacksGroups, onClose }: AddDialogProps): JSX.Element {
  const [principal, setPrincipal] = useState(choiceOf(''));
  const [permission, setPermission] = useState<AccessRule['permission']>('allow');
  const [resourceType, setType] = useState<AccessResourceType>('Topic');
  const [pattern, setPattern] = useState<AccessRule['patternType']>('literal');
  const [name, setName] = useState('');
  const [host, setHost] = useState('');
  const [ticked, setTicked] = useState<readonly AccessOperation[]>([]);
  const offered = [...operationsOn[resourceType], 'All' as const];
  const operations = offered.filter((one) => ticked.includes(one));
  const isCluster = resourceType === 'Cluster';
  const [resourceName, patternType] = isCluster ? [clusterName, 'literal' as const] : [name, pattern];
  const rule = { permission, resourceType, resourceName, patternType, host: host.trim() || '*' };
  const rules = operations.map((operation) => ({ ...rule, principal: principalOf(principal), operation }));
  const run = (): Promise<void> => request('POST /access/rules', { body: { rules } });
  const tick = (one: AccessOperation) => (isOn: boolean) =>
    setTicked(isOn ? [...ticked, one] : ticked.filter((other) => other !== one));
  const error = /.\*$/.test(resourceName)
    ? 'This * is no wildcard. For a prefix, choose prefixed.'
    : undefined;
  return (
    <Dialog
      title="Add rules"
      wide
      onClose={onClose}
      submit={{ label: 'Add', run, disabled: rules.length === 0 }}
    >
      <div class="fields">
        <PrincipalFields autofocus access={access} value={principal} onChange={setPrincipal} />
        <SelectField
          label="Permission"
          value={permission}
          options={optionsOf(['allow', 'deny'] as const)}
          onChange={setPermission}
        />
        <TextField label="Host" placeholder="any" value={host} onChange={setHost} />
      </div>
      <div class="fields">
        <SelectField label="Resource" value={resourceType} options={resourceOptions} onChange={setType} />
        <SelectField
          label="Pattern"
          disabled={isCluster}
          value={patternType}
          options={optionsOf(['literal', 'prefixed'] as const)}
          onChange={setPattern}
        />
        <TextField
          label="Name"
          required
          placeholder="* for all"
          disabled={isCluster}
          error={error}
          value={resourceName}
          onChange={setName}
        />
      </div>
      <div class="fields" role="group" aria-label="Operations">
        {offered.map((one) => (
          <Checkbox key={one} label={one} value={ticked.includes(one)} onChange={tick(one)} />
        ))}
      </div>
      {lacksGroups && isGroupPrincipal(principalOf(principal)) && <GroupsAreOff />}
      {access?.isOpenWithoutRule && (
        <Notice tone="warn">The first rule of a resource closes it to everybody else.</Notice>
      )}
    </Dialog>
  );
}

function DeleteDialog({ rule, onClose }: RuleDialogProps & { rule: AccessRule }): JSX.Element {
  const undo = (): Promise<void> => request('POST /access/rules', { body: { rules: [rule] } }).then(onClose);
  const run = async (): Promise<void> => {
    await request('DELETE /access/rules', { query: rule });
    toast('Deleted the rule.', 'good', { label: 'Undo', run: undo });
  };
  return (
    <Dialog title="Delete this rule?" onClose={onClose} submit={{ label: 'Delete rule', run, danger: true }}>
      <Facts items={ruleColumns.map(({ title, cell }) => [title, cell(rule, [rule])])} />
      <p class="muted">The change applies at once, also to connected clients.</p>
    </Dialog>
  );
}

function Policy({ access: { superUsers, isOpenWithoutRule } }: { access: AccessRules }): JSX.Element {
  const unknown = <span class="muted">Unknown: the setting is not visible to you</span>;
  const withoutRule = isOpenWithoutRule ? 'Open to everybody' : 'Only for super users';
  return (
    <Card>
      <Facts
        items={[
          ['Super users', superUsers === undefined ? unknown : superUsers.join('; ') || 'None'],
          ['Resources without a rule', isOpenWithoutRule === undefined ? unknown : withoutRule],
        ]}
      />
    </Card>
  );
}

const empty = (
  <Empty icon="lock" title="No rules">
    Add rules that let your applications read and write.
  </Empty>
);

export default function Rules(): JSX.Element {
  const poll = usePoll('GET /access/rules', { everyMs: 15_000 });
  const lacksGroups = usePoll('GET /access/login', { everyMs: 0 }).data?.readsGroups === false;
  const [dialog, setDialog] = useState<AccessRule | 'add'>();
  const onClose = (): void => {
    setDialog(undefined);
    poll.refresh();
  };
  const remove: Column<AccessRule> = {
    id: 'delete',
    title: 'Actions',
    numeric: true,
    cell: (rule) => (
      <Button
        kind="quiet"
        icon="trash"
        label={`Delete rule: ${ruleText(rule)}`}
        writes
        needs="Alter"
        onClick={() => setDialog(rule)}
      >
        Delete rule
      </Button>
    ),
  };
  const add = (
    <Button kind="primary" icon="plus" writes needs="Alter" onClick={() => setDialog('add')}>
      Add rules
    </Button>
  );
  return (
    <RightsOn type="Cluster">
      <AccessHeader tab="Rules" actions={poll.data?.hasAuthorizer && add} />
      <Loaded from={poll}>
        {(access) =>
          access.hasAuthorizer ? (
            <>
              <Policy access={access} />
              {lacksGroups && access.rules.some(({ principal }) => isGroupPrincipal(principal)) && (
                <GroupsAreOff />
              )}
              <Card flush>
                <Table
                  label="Rules"
                  rows={access.rules}
                  columns={[...ruleColumns, remove]}
                  rowKey={ruleText}
                  search={ruleText}
                  defaultSort="principal"
                  empty={empty}
                />
              </Card>
            </>
          ) : (
            <NoAuthorizer />
          )
        }
      </Loaded>
      {dialog === 'add' && <AddDialog access={poll.data} lacksGroups={lacksGroups} onClose={onClose} />}
      {typeof dialog === 'object' && <DeleteDialog rule={dialog} onClose={onClose} />}
    </RightsOn>
  );
}
