/** Says what is under the cursor of a timeline, or what a drag will do. Screen readers announce it. */
import type { JSX } from 'preact';

import { formatCount, formatDuration, formatTime, formatRate, plural } from '../../ui/format.ts';
import { between, clamp, type Geometry, stepTime, timeOf, xOf } from './geometry.ts';
import type { Gesture } from './gestures.ts';
import { placesInStep } from './tiers.tsx';

const tooltipWidth = 250;

interface Tip {
  readonly x: number;
  readonly y: number;
  readonly title: string;
  readonly timeMs: number;
  readonly lines: readonly string[];
  readonly hint: string;
}

function pointTip(at: Geometry, { band, step }: Gesture & { kind: 'point' }): Tip {
  const { timeline } = at;
  const one = timeline.partitions[band];
  const count = (one ? [one] : timeline.partitions).reduce(
    (sum, { offsets }) => sum + between(offsets[step], offsets[step + 1]),
    0,
  );
  const rate = (one ? [at.rates[band]!] : at.rates).reduce((sum, rates) => sum + (rates[step] ?? 0), 0);
  const timeMs = stepTime(timeline, step);
  const lines = [
    `${plural(count, 'offset')} in ${formatDuration(timeline.stepMs)} · ${formatRate(rate)}`,
    ...(one && count > 0 ? [`From offset ${formatCount(one.offsets[step])}`] : []),
    ...placesInStep(one ? [one] : timeline.partitions, step),
    ...(count > 0 && timeMs < (timeline.retentionEdgeMs ?? 0)
      ? ['Past the edge: may be deleted at any moment']
      : []),
  ];
  return {
    x: xOf(at, stepTime(timeline, step + 0.5)),
    y: at.top + band * at.pitch,
    title: one ? `Partition ${one.partition}` : 'All shown partitions',
    timeMs,
    lines: one?.offsets.length === 0 ? ['Its leader does not answer'] : lines,
    hint: 'Click or Enter opens these records',
  };
}

function tipOf(at: Geometry, gesture: Gesture): Tip {
  if (gesture.kind === 'point') return pointTip(at, gesture);
  if (gesture.kind === 'zoom') {
    const [fromMs, toMs] = [gesture.fromX, gesture.toX].map((x) => timeOf(at, x)) as [number, number];
    const title = `Zoom to ${formatDuration(Math.abs(toMs - fromMs))}`;
    return {
      x: gesture.toX,
      y: at.top,
      title,
      timeMs: Math.min(fromMs, toMs),
      lines: [],
      hint: 'Escape cancels',
    };
  }
  const { groupId, partition, timeMs } = gesture;
  return {
    x: xOf(at, timeMs),
    y: at.top,
    title: `Reset ${groupId}`,
    timeMs,
    lines: [partition === undefined ? 'In all partitions' : `In partition ${partition}`],
    hint: 'Release or Enter opens a preview',
  };
}

export function Tooltip({ at, gesture }: { at: Geometry; gesture: Gesture | undefined }): JSX.Element {
  const tip = gesture && tipOf(at, gesture);
  const millis = at.timeline.stepMs < 1000;
  const leftOf = (x: number): number =>
    clamp(x + 16 + tooltipWidth > at.width ? x - 16 - tooltipWidth : x + 16, 0, at.width - tooltipWidth);
  return (
    <div role="status">
      {tip && (
        <div
          class="timeline-tooltip"
          style={{ left: `${leftOf(tip.x)}px`, top: `${tip.y}px`, width: `${tooltipWidth}px` }}
        >
          <strong>{tip.title}</strong>
          <div>
            {formatTime(tip.timeMs, { millis })}{' '}
            <span class="muted">({new Date(tip.timeMs).toISOString().slice(-13, -8)} UTC)</span>
          </div>
          {tip.lines.map((line) => (
            <div key={line}>{line}</div>
          ))}
          <div class="muted">{tip.hint}</div>
        </div>
      )}
    </div>
  );
}
