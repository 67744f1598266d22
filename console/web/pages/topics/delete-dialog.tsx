/** Deletes a topic after its name was typed, and says whether that can be undone. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { TopicDetail } from '../../../api/topics.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { navigate } from '../../shell/router.tsx';
import { ConfirmByName } from '../../ui/dialog.tsx';
import { formatDuration, plural } from '../../ui/format.ts';
import { Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { OwnedChange } from './owned.tsx';
import { sizeText } from './sizes.ts';

function Finality(): JSX.Element {
  const { data, error } = usePoll('GET /deleted-topics', { everyMs: 0 });
  if (data === undefined)
    return <Notice tone="warn">{error ? 'It is not known' : 'Checking'} whether this can be undone.</Notice>;
  if (data.undeleteMs === 0) return <Notice tone="warn">This cannot be undone.</Notice>;
  return <Notice>You can undelete it for {formatDuration(data.undeleteMs)}, unless a disk gets full.</Notice>;
}

export function DeleteDialog({ topic, onClose }: { topic: TopicDetail; onClose: () => void }): JSX.Element {
  const { name, owner, groupCount } = topic;
  const size = sizeText(topic);
  const [force, setForce] = useState(false);
  const run = async (): Promise<void> => {
    await request('DELETE /topics/:topic', { params: { topic: name }, query: { force } });
    toast(`Deleted the topic ${name}.`, 'good');
    navigate('/topics');
  };
  return (
    <ConfirmByName title="Delete the topic" name={name} label="Delete topic" run={run} onClose={onClose}>
      <p>
        Clients lose all its records{size && ` (${size})`} at once.
        {groupCount > 0 && ` It is read by ${plural(groupCount, 'group')}.`}
      </p>
      <Finality />
      <OwnedChange owner={owner} force={force} onForce={setForce} />
    </ConfirmByName>
  );
}
