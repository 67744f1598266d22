/** A change of a topic that Kubernetes owns: its YAML, and the choice to make it directly anyway. */
import type { JSX } from 'preact';

import type { ResourceOwner } from '../../../api/topics.ts';
import { Checkbox } from '../../ui/controls.tsx';
import { OwnedNotice } from '../../ui/states.tsx';

interface OwnedChangeProps {
  readonly owner: ResourceOwner | undefined;
  /** The lines below `spec`. */
  readonly spec?: readonly string[];
  readonly force: boolean;
  readonly onForce: (force: boolean) => void;
}

export function OwnedChange({ owner, spec, force, onForce }: OwnedChangeProps): JSX.Element | null {
  if (owner === undefined) return null;
  const head = [
    `kind: ${owner.kind}`,
    'metadata:',
    `  name: ${JSON.stringify(owner.name)}`,
    `  namespace: ${JSON.stringify(owner.namespace)}`,
    'spec:',
  ];
  return (
    <>
      <OwnedNotice owner={owner} yaml={spec && [...head, ...spec.map((line) => `  ${line}`)].join('\n')} />
      <Checkbox label="Do it here anyway" value={force} onChange={onForce} />
    </>
  );
}
