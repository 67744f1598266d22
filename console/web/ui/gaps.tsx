/** Names the brokers that did not answer. */
import type { JSX } from 'preact';

import type { Gap } from '../../api/sampled.ts';
import { Notice } from './states.tsx';

/** `missing` says what the page lacks without them. */
export function GapNotice({ gaps, missing }: { gaps: readonly Gap[]; missing: string }): JSX.Element | null {
  if (gaps.length === 0) return null;
  const ids = gaps.map(({ brokerId }) => brokerId).join(', ');
  return (
    <Notice
      tone="warn"
      title={gaps.length === 1 ? `Broker ${ids} does not answer` : `Brokers ${ids} do not answer`}
    >
      This page shows what the others know. {missing}
    </Notice>
  );
}
