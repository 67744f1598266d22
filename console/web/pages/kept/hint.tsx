/** Points to the kept records of one topic or of all, if they need attention. */
import type { JSX } from 'preact';

import { withQuery } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Link } from '../../shell/router.tsx';
import { plural } from '../../ui/format.ts';
import { Time } from '../../ui/layout.tsx';
import { Notice } from '../../ui/states.tsx';

export function KeptNotice({ topic }: { topic?: string }): JSX.Element | null {
  const { data } = usePoll('GET /kept-records/hint', { query: { topic }, everyMs: 30_000 });
  if (data?.expiresAtMs === undefined) return null;
  const whose = topic === undefined ? plural(data.topics.length, 'topic') : 'this topic';
  return (
    <Notice tone="warn" title={`Records have left the logs of ${whose}`}>
      They are kept, and the first are destroyed <Time ms={data.expiresAtMs} relative />.{' '}
      <Link to={withQuery('/kept-records', { topic })}>See the kept records</Link>
    </Notice>
  );
}
