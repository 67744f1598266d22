/** The health of the cluster: one sentence, and the next step. */
import type { JSX } from 'preact';

import type { ClusterHealth, HealthFinding } from '../../../api/overview.ts';
import { Icon } from '../../ui/icons.tsx';

const tones = { healthy: 'good', warning: 'warn', critical: 'bad' } as const;

const NextStep = ({ finding: { nextStep, runbookSection } }: { finding: HealthFinding }): JSX.Element => (
  <p>
    {nextStep.split('`').map((text, at) => (at % 2 === 0 ? text : <code key={at}>{text}</code>))}{' '}
    <span class="muted">Runbook: “{runbookSection}”.</span>
  </p>
);

export function HealthBanner({
  health: { state, summary, findings },
}: {
  health: ClusterHealth;
}): JSX.Element {
  const [first, ...others] = findings;
  return (
    <section class={`notice health ${tones[state]}`} aria-label="Health">
      <Icon name={tones[state]} />
      <div>
        <strong class="health-summary" role="status">
          {summary}
        </strong>
        {first && <NextStep finding={first} />}
        {others.map((finding) => (
          <div key={finding.code} class="health-other">
            <strong>{finding.summary}</strong>
            <NextStep finding={finding} />
          </div>
        ))}
      </div>
    </section>
  );
}
