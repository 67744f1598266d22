/** The settings of a share group. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { QueueSetting } from '../../../api/queues.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Button, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Badge, Card } from '../../ui/layout.tsx';
import { Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { toast } from '../../ui/toasts.tsx';

interface EditProps {
  readonly groupId: string;
  readonly setting: QueueSetting;
  readonly onClose: () => void;
}

function EditDialog({ groupId, setting: { name, value: before }, onClose }: EditProps): JSX.Element {
  const [value, setValue] = useState(before);
  const run = async (): Promise<void> => {
    await request('PATCH /groups/:group/settings', {
      params: { group: groupId },
      body: { settings: [value === '' ? { name } : { name, value }] },
    });
    toast(`Changed ${name}.`, 'good');
  };
  return (
    <Dialog title="Change setting" onClose={onClose} submit={{ label: 'Save', run }}>
      <TextField
        label={name}
        value={value}
        onChange={setValue}
        hint="Leave it empty for the default."
        autofocus
      />
    </Dialog>
  );
}

export function QueueSettings({ groupId }: { groupId: string }): JSX.Element {
  const poll = usePoll('GET /groups/:group/settings', { params: { group: groupId } });
  const [edited, setEdited] = useState<QueueSetting>();
  const columns: Column<QueueSetting>[] = [
    {
      id: 'name',
      title: 'Setting',
      cell: ({ name }) => <span class="mono">{name}</span>,
      sort: ({ name }) => name,
    },
    {
      id: 'value',
      title: 'Value',
      cell: ({ value, isDefault }) => (
        <>
          <span class="mono">{value || '–'}</span> {!isDefault && <Badge tone="info">changed</Badge>}
        </>
      ),
    },
    {
      id: 'edit',
      title: 'Action',
      numeric: true,
      cell: (one) => (
        <Button writes onClick={() => setEdited(one)}>
          Change<span class="visually-hidden"> {one.name}</span>
        </Button>
      ),
    },
  ];
  const onClose = (): void => {
    setEdited(undefined);
    poll.refresh();
  };
  return (
    <Loaded from={poll}>
      {({ settings }) => (
        <Card flush>
          <Table
            label="Settings"
            id="settings"
            rows={settings}
            columns={columns}
            rowKey={({ name }) => name}
            defaultSort="name"
          />
          {edited && <EditDialog groupId={groupId} setting={edited} onClose={onClose} />}
        </Card>
      )}
    </Loaded>
  );
}
