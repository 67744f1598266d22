/** The header and the tabs of the pages about access. */
import type { ComponentChildren, JSX } from 'preact';

import { PageHeader, Tabs } from '../../ui/layout.tsx';

const tabs = [
  { label: 'Check', to: '/access' },
  { label: 'Rules', to: '/access/rules' },
  { label: 'Users', to: '/access/users' },
  { label: 'Quotas', to: '/access/quotas' },
];

export const AccessHeader = ({ tab, actions }: { tab: string; actions?: ComponentChildren }): JSX.Element => (
  <>
    <PageHeader title="Access" description="Who may do what, and how much." actions={actions} />
    <Tabs label="Access" current={tab} tabs={tabs} />
  </>
);
