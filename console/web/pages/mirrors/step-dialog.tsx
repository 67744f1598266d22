/** The plan of a pause, a resumption, a promotion or a failover, and its confirmation. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import type { MirrorDetail, MirrorStepName, MirrorStepPlan } from '../../../api/mirrors.ts';
import { request } from '../../data/api.ts';
import { TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { formatDuration, plural } from '../../ui/format.ts';
import { Loading, Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { RemarkList, someNames } from './marks.tsx';

export interface ChosenStep {
  readonly action: MirrorStepName;
  /** Without it, the step concerns the whole mirror. */
  readonly topics?: string[];
}

export const stepLabels: Readonly<Record<MirrorStepName, string>> = {
  pause: 'Pause',
  resume: 'Resume',
  promote: 'Promote',
  stop: 'Fail over',
};

const successes: Readonly<Record<MirrorStepName, string>> = {
  pause: 'The copy is paused.',
  resume: 'The copy continues.',
  promote: 'The promotion is done. Clients can write here now.',
  stop: 'The failover is done. Clients can write here now.',
};

/** Each plan is an entry in the audit log of the brokers, so only a blocked one is repeated. */
const blockedPlanPauseMs = 3_000;

interface PlanState {
  readonly plan?: MirrorStepPlan;
  readonly error?: Error;
}

function usePlan(mirror: string, step: ChosenStep, attempt: number): PlanState {
  const [state, setState] = useState<PlanState>({});
  useEffect(() => {
    let isOpen = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const load = async (): Promise<void> => {
      const next = await request('POST /mirrors/:mirror/plan', { params: { mirror }, body: step }).then(
        (plan): PlanState => ({ plan }),
        (error: Error): PlanState => ({ error }),
      );
      if (!isOpen) return;
      setState(next);
      if (next.plan?.blockers.length) timer = setTimeout(() => void load(), blockedPlanPauseMs);
    };
    void load();
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [mirror, step, attempt]);
  return state;
}

const FailoverLosses = ({ plan: { lag, lagMs, canPromote } }: { plan: MirrorStepPlan }): JSX.Element => (
  <>
    <p>The copy ends at once, and clients can write here. This cannot be undone.</p>
    <Notice tone="warn" title="This may be lost">
      <ul class="mirror-losses">
        <li>
          Records that only the source cluster has.{' '}
          {lag === undefined
            ? 'Their number is unknown.'
            : `At its last answer, the lag was ${plural(lag, 'offset')} (${formatDuration(lagMs)}). It may have got more since.`}
        </li>
        <li>Open transactions. They are aborted here, even if the source cluster has committed them.</li>
        <li>The latest offsets of groups. Consumers may get some records again.</li>
        <li>
          New records, for a Spark or Flink job that is beyond the offset gap after which each partition
          continues. The topic's caudal.offset.gap sets that gap.
        </li>
      </ul>
    </Notice>
    {canPromote && <Notice>Nothing blocks a promotion, which loses nothing. Consider that instead.</Notice>}
  </>
);

function Effects({ step, plan }: { step: ChosenStep; plan: MirrorStepPlan }): JSX.Element {
  if (step.action === 'stop') return <FailoverLosses plan={plan} />;
  if (step.action === 'resume') return <p>The copy continues where it has stopped.</p>;
  if (step.action === 'pause')
    return (
      <p>
        Clients can still read, but no write is forwarded.
        {step.topics === undefined &&
          ' New topics, settings, offsets of groups and ACLs are not copied either.'}{' '}
        Records that the source cluster deletes during the pause are lost to the copy.
      </p>
    );
  return (
    <p>
      The mirror copies to the end of the source cluster, and then clients can write here. Writes wait
      meanwhile. No acknowledged record is lost, but{' '}
      <strong>records that reach the source cluster later are never copied</strong>. This cannot be undone.
    </p>
  );
}

const Plan = ({ step, plan }: { step: ChosenStep; plan: MirrorStepPlan }): JSX.Element => (
  <>
    <p>
      <strong>{plural(plan.topics.length, 'topic')}</strong>
      {plan.topics.length > 0 && `: ${someNames(plan.topics)}`}
    </p>
    <Effects step={step} plan={plan} />
    {plan.blockers.length > 0 && (
      <>
        <h3>It is blocked now. This plan updates itself.</h3>
        <RemarkList remarks={plan.blockers} tone="bad" hidesAdvice={step.action === 'stop'} />
      </>
    )}
    {plan.warnings.length > 0 && (
      <>
        <h3>Warnings</h3>
        <RemarkList remarks={plan.warnings} tone="warn" hidesAdvice={step.action === 'stop'} />
      </>
    )}
  </>
);

interface StepDialogProps {
  readonly mirror: MirrorDetail;
  readonly step: ChosenStep;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

export function StepDialog({
  mirror: { name, isOwned },
  step,
  onDone,
  onClose,
}: StepDialogProps): JSX.Element {
  const { action, ...body } = step;
  const [attempt, setAttempt] = useState(0);
  const [typed, setTyped] = useState('');
  const { plan, error } = usePlan(name, step, attempt);
  const isFinal = action === 'promote' || action === 'stop';
  const run = async (): Promise<void> => {
    try {
      const { outcome, reason = '' } = await request(`POST /mirrors/:mirror/${action}`, {
        params: { mirror: name },
        body,
      });
      if (outcome === 'abandoned')
        throw new Error(`The promotion was given up, and the topics are mirrored as before. ${reason}`);
      if (outcome === 'done') toast(successes[action], 'good');
      else toast('The cluster still works on it. The page shows the phase of each topic.');
      onDone();
    } catch (failure) {
      // Whatever has caused the failure has also outdated the plan.
      setAttempt(attempt + 1);
      throw failure;
    }
  };
  const isPossible = plan?.blockers.length === 0;
  const label = stepLabels[action];
  return (
    <Dialog
      title={step.topics === undefined ? `${label} the mirror ${name}` : `${label} topics of ${name}`}
      wide={isFinal}
      onClose={onClose}
      submit={{ label, run, danger: action === 'stop', disabled: !isPossible || (isFinal && typed !== name) }}
    >
      {error && <Notice tone="bad">{error.message}</Notice>}
      {!error && (plan ? <Plan step={step} plan={plan} /> : <Loading label="Planning" />)}
      {isOwned && action === 'resume' && (
        <Notice>
          If the Mirror resource has <code>suspend: true</code>, the operator pauses the copy again.
        </Notice>
      )}
      {isFinal && isPossible && (
        <TextField
          label="Type the name of the mirror to confirm"
          hint={<code>{name}</code>}
          value={typed}
          onChange={setTyped}
        />
      )}
    </Dialog>
  );
}
