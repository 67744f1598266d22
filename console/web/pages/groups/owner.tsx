/** Names the resource that manages a group. The operator does not undo a direct reset, so the page still offers one. */
import type { ComponentChildren, JSX } from 'preact';

import type { GroupDetail } from '../../../api/groups.ts';
import type { PreviewedOffset } from '../../../api/resets.ts';
import { Notice } from '../../ui/states.tsx';

export const OwnerNotice = ({
  owner,
  children,
}: {
  owner: NonNullable<GroupDetail['owner']>;
  children: ComponentChildren;
}): JSX.Element => (
  <Notice title="Managed by Kubernetes">
    The {owner.kind} <code>{`${owner.namespace}/${owner.name}`}</code> manages this group. {children}
  </Notice>
);

/** Names of topics are quoted, because YAML reads some as numbers or booleans. */
export const resetYaml = (id: string, offsets: readonly PreviewedOffset[]): string =>
  [
    'spec:',
    '  reset:',
    `    id: ${id}`,
    '    to: Offsets',
    '    dryRun: false',
    '    offsets:',
    ...offsets.map(
      ({ topic, partition, offset }) =>
        `      - { topic: "${topic}", partition: ${partition}, offset: ${offset} }`,
    ),
  ].join('\n');
