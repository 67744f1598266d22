/** Changes the number of partitions. The button works only while the plan of that number is shown. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { PartitionCountPlan, PartitionWish } from '../../../api/topic-changes.ts';
import type { TopicDetail } from '../../../api/topics.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Checkbox, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Time } from '../../ui/layout.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { OwnedChange } from './owned.tsx';

const labelOf = ({ kind, to }: PartitionCountPlan): string =>
  ({ grow: `Grow to ${to}`, fold: `Fold to ${to}`, undo: 'Undo the fold' })[kind];

const Plan = ({ plan }: { plan: PartitionCountPlan }): JSX.Element => (
  <>
    {plan.effects.length > 0 && (
      <Notice title={`Plan: from ${plan.from} to ${plan.to} partitions`}>
        <ul class="topic-plan">
          {plan.effects.map((effect) => (
            <li key={effect}>{effect}</li>
          ))}
          {plan.goneAtMs !== undefined && (
            <li>
              The closed partitions are empty at about <Time ms={plan.goneAtMs} />.
            </li>
          )}
          {plan.groups.length > 0 && (
            <li>Affected groups: {plan.groups.map(({ groupId }) => groupId).join(', ')}.</li>
          )}
        </ul>
      </Notice>
    )}
    {plan.obstacles.length > 0 && <Notice tone="warn">{plan.obstacles.join(' ')}</Notice>}
  </>
);

const specOf = (count: number, drainUntilMs: number | undefined, groups: readonly string[]): string[] => [
  `partitions: ${count}`,
  ...(drainUntilMs === undefined && groups.length === 0 ? [] : ['fold:']),
  ...(drainUntilMs === undefined ? [] : [`  drainUntil: "${new Date(drainUntilMs).toISOString()}"`]),
  ...(groups.length === 0 ? [] : [`  approvedGroups: ${JSON.stringify(groups)}`]),
];

function useForm(topic: TopicDetail) {
  const [form, setForm] = useState({ count: '', until: '', typed: '', isApproved: false, force: false });
  const field = <K extends keyof typeof form>(key: K) => ({
    value: form[key],
    onChange: (value: (typeof form)[K]): void => setForm((old) => ({ ...old, [key]: value })),
  });
  const count = Number(form.count);
  const isFold = count > 0 && count < topic.partitionCount;
  // An empty or incomplete date gives NaN, and then the fold has no deadline.
  const untilMs = new Date(form.until).getTime() || undefined;
  const wish: PartitionWish = { count, drainUntilMs: isFold ? untilMs : undefined };
  const poll = usePoll(
    'GET /topics/:topic/partition-plan',
    form.count === '' ? 'skip' : { params: { topic: topic.name }, query: wish, everyMs: 0 },
  );
  const plan = poll.data?.obstacles.length === 0 ? poll.data : undefined;
  const approvedGroups = plan?.groups.filter((one) => one.needsApproval).map((one) => one.groupId) ?? [];
  const isReady =
    plan !== undefined &&
    (!plan.isFinal || form.typed === topic.name) &&
    (approvedGroups.length === 0 || form.isApproved) &&
    (topic.owner === undefined || form.force);
  return { form, field, isFold, wish, poll, plan, approvedGroups, isReady };
}

export function PartitionCountDialog(props: {
  topic: TopicDetail;
  onDone: () => void;
  onClose: () => void;
}): JSX.Element {
  const { topic } = props;
  const [topicId] = useState(topic.topicId);
  const { form, field, isFold, wish, poll, plan, approvedGroups, isReady } = useForm(topic);
  const run = async (): Promise<void> => {
    await request('PUT /topics/:topic/partition-count', {
      params: { topic: topic.name },
      body: { ...wish, approvedGroups, force: form.force, topicId },
    });
    toast(
      { grow: 'The topic has grown.', fold: 'The fold has begun.', undo: 'The fold is being undone.' }[
        plan!.kind
      ],
      'good',
    );
    props.onDone();
  };
  const submit = {
    label: plan ? labelOf(plan) : 'Change',
    run,
    disabled: !isReady,
    danger: plan?.isFinal === true,
  };
  const hint = `It has ${topic.partitionCount}. A higher number grows it, and a divisor folds it.${topic.fold ? ` ${topic.fold.from} undoes the fold.` : ''}`;
  return (
    <Dialog title="Change partitions" onClose={props.onClose} submit={submit}>
      <TextField label="Number of partitions" type="number" autofocus hint={hint} {...field('count')} />
      {isFold && !topic.isCompacted && (
        <TextField
          label="Delete what is left in closed partitions at"
          type="datetime-local"
          hint="Optional. Without it, retention empties them."
          {...field('until')}
        />
      )}
      {form.count !== '' && <Loaded from={poll}>{(data) => <Plan plan={data} />}</Loaded>}
      {approvedGroups.length > 0 && (
        <Checkbox
          label={`Fold, although the stores and joins of Kafka Streams belong to a partition: ${approvedGroups.join(', ')}`}
          {...field('isApproved')}
        />
      )}
      {plan && (
        <OwnedChange
          owner={topic.owner}
          spec={specOf(wish.count, wish.drainUntilMs, approvedGroups)}
          force={form.force}
          onForce={field('force').onChange}
        />
      )}
      {plan?.isFinal && (
        <TextField label="Type the name to confirm" hint={<code>{topic.name}</code>} {...field('typed')} />
      )}
    </Dialog>
  );
}
