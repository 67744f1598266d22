/** The still parts of a timeline: the total rate, the bands, the retention edge and the axis. */
import type { JSX } from 'preact';

import type { TopicDetail } from '../../../api/topics.ts';
import { formatCompact, formatRate } from '../../ui/format.ts';
import { targetOf } from '../topics/fold.ts';
import {
  between,
  clamp,
  type Geometry,
  laneHeight,
  shadeCount,
  stepTime,
  ticksOf,
  totalHeight,
  xOf,
} from './geometry.ts';
import { TierLines } from './tiers.tsx';

interface LayerProps {
  readonly at: Geometry;
}

const stepX = (at: Geometry, step: number): number => Math.round(xOf(at, stepTime(at.timeline, step)));

function Total({ at }: LayerProps): JSX.Element {
  const sums = Array.from({ length: at.steps }, (_, step) =>
    at.rates.reduce((sum, rates) => sum + (rates[step] ?? 0), 0),
  );
  const peak = Math.max(...sums);
  const base = at.top - 8;
  const yOf = (sum: number): string => (base - ((totalHeight - 16) * sum) / (peak || 1)).toFixed(1);
  const points = sums.map((sum, step) => `L${(stepX(at, step) + stepX(at, step + 1)) / 2} ${yOf(sum)}`);
  const line = `M${at.left} ${yOf(sums[0]!)}${points.join('')}H${at.right}`;
  return (
    <g>
      <path class="timeline-area" d={`${line}V${base}H${at.left}Z`} />
      <path class="timeline-line" d={line} />
      <text x={at.left - 10} y={base - 6} text-anchor="end">
        All
      </text>
      {peak > 0 && (
        <text
          x={clamp(stepX(at, sums.indexOf(peak) + 0.5), at.left + 40, at.right - 40)}
          y={base - totalHeight + 11}
          text-anchor="middle"
        >
          peak {formatRate(peak)}
        </text>
      )}
      {at.width - at.right > 40 && (
        <text x={at.right + 14} y={base - 2}>
          Mean
        </text>
      )}
    </g>
  );
}

/** One path for each shade, because a rectangle for each step would be thousands of elements. */
function Shades({ at }: LayerProps): JSX.Element {
  const paths = Array.from({ length: shadeCount }, () => '');
  for (const [band, rates] of at.rates.entries())
    for (const [step, rate] of rates.entries()) {
      if (rate === 0) continue;
      const shade = Math.round((shadeCount - 1) * Math.min(1, rate / at.rateMax));
      const x = stepX(at, step);
      paths[shade] +=
        `M${x} ${at.top + band * at.pitch}H${Math.max(x + 1, stepX(at, step + 1))}v${at.bandHeight}H${x}Z`;
    }
  return (
    <g class="timeline-shades" clip-path="url(#timeline-bands)">
      {paths.map(
        (d, shade) => d && <path key={shade} d={d} fill-opacity={0.12 + (0.83 * shade) / (shadeCount - 1)} />,
      )}
    </g>
  );
}

function noteOf(at: Geometry, topic: TopicDetail, index: number): string | undefined {
  const { partition, offsets, startOffset, endOffset } = at.timeline.partitions[index]!;
  const target = targetOf(topic, partition);
  if (offsets.length === 0) return 'Its leader does not answer';
  if (target !== undefined) return `Closed: writes go to partition ${target}`;
  if (startOffset === endOffset) return 'Empty';
  if (between(offsets[0], offsets.at(-1)) > 0) return undefined;
  const before = between(startOffset, offsets[0]);
  const after = between(offsets.at(-1), endOffset);
  const parts = [];
  if (before > 0) parts.push(`${formatCompact(before)} offsets before`);
  if (after > 0) parts.push(`${formatCompact(after)} after`);
  return `Nothing in this range: ${parts.join(', ')}`;
}

function Labels({ at, topic }: LayerProps & { topic: TopicDetail }): JSX.Element {
  const { partitions, fromMs, toMs } = at.timeline;
  return (
    <g dominant-baseline="central">
      {partitions.map(({ partition, offsets }, index) => {
        const y = at.top + index * at.pitch + at.bandHeight / 2;
        return (
          <g key={partition}>
            <text x={at.left - 10} y={y} text-anchor="end" class="timeline-number">
              {partition}
            </text>
            <text x={(at.left + at.right) / 2} y={y} text-anchor="middle" class="timeline-note">
              {noteOf(at, topic, index)}
            </text>
            {offsets.length > 0 && at.width - at.right > 40 && (
              <text x={at.right + 14} y={y}>
                {formatRate((1000 * between(offsets[0], offsets.at(-1))) / (toMs - fromMs))}
              </text>
            )}
          </g>
        );
      })}
    </g>
  );
}

function Edge({ at }: LayerProps): JSX.Element {
  const { retentionEdgeMs = -1, fromMs } = at.timeline;
  const box = {
    x: at.left,
    y: at.top,
    width: xOf(at, Math.max(fromMs, retentionEdgeMs)) - at.left,
    height: at.bottom - at.top,
  };
  return (
    <g>
      <pattern
        id="timeline-hatch"
        width="6"
        height="6"
        patternUnits="userSpaceOnUse"
        patternTransform="rotate(45)"
      >
        <rect class="timeline-veil" width="6" height="6" />
        <rect class="timeline-hatch" width="1.5" height="6" />
      </pattern>
      <rect {...box} fill="url(#timeline-hatch)" clip-path="url(#timeline-bands)" />
      {at.edge && (
        <path class="timeline-edge" d={`M${at.edge.x} ${at.edge.lane * laneHeight + 12}V${at.bottom + 4}`} />
      )}
    </g>
  );
}

function Axis({ at }: LayerProps): JSX.Element {
  const isLive = at.timeline.toMs === at.timeline.nowMs;
  const ticks = ticksOf(at).filter(({ x }) => x < at.right - (isLive ? 56 : 28));
  return (
    <g text-anchor="middle">
      {ticks.map(({ x, text }) => (
        <g key={x}>
          <path class="timeline-grid" d={`M${x} ${at.top - totalHeight}V${at.bottom + 6}`} />
          <text x={Math.max(36, x)} y={at.bottom + 20}>
            {text}
          </text>
        </g>
      ))}
      {isLive && (
        <text x={at.right} y={at.bottom + 20} text-anchor="end" class="timeline-number">
          now
        </text>
      )}
    </g>
  );
}

export function Picture({ at, topic }: LayerProps & { topic: TopicDetail }): JSX.Element {
  const tracks = (): JSX.Element[] =>
    at.timeline.partitions.map(({ partition }, index) => (
      <rect
        key={partition}
        x={at.left}
        y={at.top + index * at.pitch}
        width={at.right - at.left}
        height={at.bandHeight}
        rx="4"
      />
    ));
  return (
    <>
      <clipPath id="timeline-bands">{tracks()}</clipPath>
      <Axis at={at} />
      <Total at={at} />
      <g class="timeline-tracks">{tracks()}</g>
      <Shades at={at} />
      <TierLines at={at} />
      <Edge at={at} />
      <Labels at={at} topic={topic} />
    </>
  );
}
