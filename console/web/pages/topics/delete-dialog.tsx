/** Deletes a topic after its name was typed, and says whether that can be undone. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { TopicDetail } from '../../../api/topics.ts';
import { path, request, withQuery } from '../../data/api.ts';
import { navigate } from '../../shell/router.tsx';
import { ConfirmByName } from '../../ui/dialog.tsx';
import { formatBytes, plural } from '../../ui/format.ts';
import { toast } from '../../ui/toasts.tsx';
import { OwnedChange } from './owned.tsx';

export function DeleteDialog({ topic, onClose }: { topic: TopicDetail; onClose: () => void }): JSX.Element {
  const { name, owner, groupCount, sizeBytes } = topic;
  const [force, setForce] = useState(false);
  const run = async (): Promise<void> => {
    await request(withQuery(path`/topics/${name}`, { force }), { method: 'DELETE' });
    toast(`Deleted the topic ${name}.`, 'good');
    navigate('/topics');
  };
  return (
    <ConfirmByName title="Delete the topic" name={name} label="Delete topic" run={run} onClose={onClose}>
      <p>
        Clients lose all its records{sizeBytes !== undefined && ` (${formatBytes(sizeBytes)})`} at once.
        {groupCount > 0 && ` It is read by ${plural(groupCount, 'group')}.`}
      </p>
      <OwnedChange owner={owner} force={force} onForce={setForce} />
    </ConfirmByName>
  );
}
