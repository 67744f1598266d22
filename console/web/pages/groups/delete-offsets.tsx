/** Deletes the committed offsets of a group in one topic, which its consumers no longer read. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { GroupDetail } from '../../../api/groups.ts';
import { request } from '../../data/api.ts';
import { SelectField } from '../../ui/controls.tsx';
import { ConfirmByName } from '../../ui/dialog.tsx';
import { toast } from '../../ui/toasts.tsx';

interface DeleteOffsetsProps {
  /** It has committed offsets. */
  readonly group: GroupDetail;
  readonly onClose: () => void;
  readonly onDone: () => void;
}

export function DeleteOffsetsDialog({ group, onClose, onDone }: DeleteOffsetsProps): JSX.Element {
  const [topics] = useState(group.topics);
  const [topic, setTopic] = useState(topics[0]!);
  const run = async (): Promise<void> => {
    await request('DELETE /groups/:group/offsets/:topic', { params: { group: group.groupId, topic } });
    toast(`Deleted the offsets in ${topic}.`, 'good');
    onDone();
  };
  return (
    <ConfirmByName
      title="Delete the offsets in a topic"
      name={topic}
      label="Delete offsets"
      run={run}
      onClose={onClose}
    >
      <SelectField
        label="Topic"
        value={topic}
        options={topics.map((value) => ({ value, label: value }))}
        onChange={setTopic}
      />
      <p>
        The group forgets its position in this topic, and that cannot be undone. The records stay. If the
        group reads the topic again, it starts where <code>auto.offset.reset</code> says.
      </p>
    </ConfirmByName>
  );
}
