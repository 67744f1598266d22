/** A card with the samples of one value. */
import type { JSX } from 'preact';

import type { Series } from '../../api/sampled.ts';
import { Chart } from './chart.tsx';
import { Card } from './layout.tsx';

interface HistoryProps {
  readonly title: string;
  readonly label: string;
  readonly history: Series;
  readonly format: (value: number) => string;
}

export const HistoryCard = ({
  title,
  label,
  history: { timesMs, values },
  format,
}: HistoryProps): JSX.Element => (
  <Card title={title} actions={<small class="muted">up to the last hour</small>}>
    {values.filter((value) => value !== null).length < 2 ? (
      <p class="history-pending muted">The console is collecting samples for this chart.</p>
    ) : (
      <Chart label={title} timesMs={timesMs} series={[{ label, values }]} format={format} height={160} />
    )}
  </Card>
);
