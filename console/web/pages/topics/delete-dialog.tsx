/** Deletes a topic after its name was typed, and says whether that can be undone. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { KeptTopics } from '../../../api/deleted-topics.ts';
import { consoleClientId } from '../../../api/names.ts';
import type { TopicDetail } from '../../../api/topics.ts';
import { request, withQuery } from '../../data/api.ts';
import { type Polled, usePoll } from '../../data/hooks.ts';
import { navigate } from '../../shell/router.tsx';
import { ConfirmByName } from '../../ui/dialog.tsx';
import { formatDuration, plural } from '../../ui/format.ts';
import { Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { clientNameOf, ClientText, userNameOf } from '../clients/parts.tsx';
import { OwnedChange } from './owned.tsx';
import { sizeText } from './sizes.ts';
import { isNameTaken, undeleteAs } from './undelete.ts';

function Finality({ kept: { data, error } }: { kept: Polled<KeptTopics> }): JSX.Element {
  if (data === undefined)
    return <Notice tone="warn">{error ? 'It is not known' : 'Checking'} whether this can be undone.</Notice>;
  if (data.undeleteMs === 0)
    return (
      <Notice tone="warn">
        This cannot be undone. Caudal keeps deleted topics only if its brokers have the setting{' '}
        <code>caudal.topic.undelete.ms</code>.
      </Notice>
    );
  return <Notice>You can undelete it for {formatDuration(data.undeleteMs)}, unless a disk gets full.</Notice>;
}

const listedProducersMax = 5;

/** Without the list of clients, as on Apache Kafka or without Describe on the cluster, the warning has no names. */
function Producers({ topic }: { topic: string }): JSX.Element | null {
  const { data, error } = usePoll('GET /topics/:topic/clients', { params: { topic }, everyMs: 0 });
  const effect = 'can create the topic again, if the brokers create topics automatically.';
  if (error !== undefined || data?.isSupported === false) return <p>A producer that still runs {effect}</p>;
  if (data === undefined) return null;
  // The console stays connected after it has written a record, but it never creates a topic by writing.
  const connected = data.producers.filter(
    ({ clientId, connections }) => connections > 0 && clientId !== consoleClientId,
  );
  if (connected.length === 0) return null;
  const verb = connected.length === 1 ? 'is' : 'are';
  return (
    <Notice
      tone="warn"
      title={`${plural(connected.length, 'producer')} of this topic ${verb} still connected`}
    >
      {connected.slice(0, listedProducersMax).map(({ clientId, user }) => (
        <div key={`${user} ${clientId}`}>
          <ClientText text={clientNameOf(clientId)} /> (<ClientText text={userNameOf(user)} />)
        </div>
      ))}
      {connected.length > listedProducersMax && <div>and {connected.length - listedProducersMax} more</div>}
      <div>Stop the producers first. They {effect}</div>
    </Notice>
  );
}

export function DeleteDialog({ topic, onClose }: { topic: TopicDetail; onClose: () => void }): JSX.Element {
  const { name, owner, groupCount } = topic;
  // The page goes on polling, and another topic may get the name while the dialog is open.
  const [topicId] = useState(topic.topicId);
  const size = sizeText(topic);
  const [force, setForce] = useState(false);
  const kept = usePoll('GET /deleted-topics', { everyMs: 0 });
  const undelete = async (): Promise<void> => {
    try {
      await undeleteAs(topicId, name);
    } catch (error) {
      if (!isNameTaken(error)) throw error;
      navigate(withQuery('/deleted-topics', { rename: topicId }));
    }
  };
  const run = async (): Promise<void> => {
    await request('DELETE /topics/:topic', { params: { topic: name }, query: { force, topicId } });
    const isKept = (kept.data?.undeleteMs ?? 0) > 0;
    toast(`Deleted the topic ${name}.`, 'good', isKept ? { label: 'Undo', run: undelete } : undefined);
    navigate('/topics');
  };
  return (
    <ConfirmByName title="Delete the topic" name={name} label="Delete topic" run={run} onClose={onClose}>
      <p>
        Clients lose all its records{size && ` (${size})`} at once.
        {groupCount > 0 && ` It is read by ${plural(groupCount, 'group')}.`}
      </p>
      <Producers topic={name} />
      <Finality kept={kept} />
      <OwnedChange owner={owner} force={force} onForce={setForce} />
    </ConfirmByName>
  );
}
