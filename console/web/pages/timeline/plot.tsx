/** The timeline itself: the picture, with the marks of groups and the cursor on it. */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';

import type { TopicDetail } from '../../../api/topics.ts';
import { formatTime } from '../../ui/format.ts';
import {
  remarkOf,
  type Flag,
  type Geometry,
  laneHeight,
  type Mark,
  shortName,
  stepTime,
  timeOf,
  totalHeight,
  xOf,
} from './geometry.ts';
import { type Gesture, type Gestures, useGestures } from './gestures.ts';
import { Picture } from './picture.tsx';
import { Tooltip } from './tooltip.tsx';

function flagStyle({ width }: Geometry, { x, lane, isFlipped }: Flag): Record<string, string> {
  const [side, distance] = isFlipped ? ['right', width - x - 1] : ['left', x - 1];
  return { top: `${lane * laneHeight}px`, [side]: `${distance}px`, maxWidth: `${width - distance}px` };
}

interface MarkProps {
  readonly at: Geometry;
  readonly mark: Mark;
  readonly gestures: Gestures;
}

function MarkLine({ at, mark: { group, colour, flag, dots }, gestures }: MarkProps): JSX.Element {
  const line = `M${flag.x} ${flag.lane * laneHeight + 12}${dots.map(({ x, y }) => `L${x} ${y}`).join('')}`;
  return (
    <g style={{ color: colour }}>
      <path class="timeline-halo" d={line} />
      <path class="timeline-front" d={line} />
      {dots.map(({ partition, x, y, isOutside }) => (
        <circle
          key={partition}
          class={`timeline-dot ${isOutside ? 'outside' : ''}`}
          cx={x}
          cy={y}
          r={at.pitch > 24 ? 6 : 4.5}
          onPointerDown={(event) => gestures.press(event, { groupId: group.groupId, partition })}
        >
          <title>{`${group.groupId} in partition ${partition}${isOutside ? ', outside this range' : ''}. Drag it to prepare a reset.`}</title>
        </circle>
      ))}
    </g>
  );
}

function MarkFlag({ at, mark: { group, colour, flag }, gestures }: MarkProps): JSX.Element {
  const { groupId } = group;
  const { gesture } = gestures;
  const timeMs =
    gesture?.kind === 'reset' && gesture.groupId === groupId ? gesture.timeMs : timeOf(at, flag.x);
  const name = shortName(groupId);
  return (
    <div
      class={`timeline-flag ${flag.isFlipped ? 'flipped' : ''}`}
      style={{ ...flagStyle(at, flag), '--colour': colour }}
      role="slider"
      tabIndex={0}
      title="Drag it to prepare a reset"
      aria-label={groupId + remarkOf(at.timeline, group)}
      aria-describedby="timeline-help"
      aria-valuemin={at.timeline.fromMs}
      aria-valuemax={at.timeline.toMs}
      aria-valuenow={timeMs}
      aria-valuetext={formatTime(timeMs)}
      onPointerDown={(event) => gestures.press(event, { groupId })}
      onKeyDown={(event) => gestures.keyOnMark(event, groupId, flag.x)}
      onBlur={gestures.end}
    >
      <strong>{name}</strong>
      {flag.text.slice(name.length)}
    </div>
  );
}

function Cursor({ at, gesture }: { at: Geometry; gesture: Gesture }): JSX.Element {
  const top = at.top - totalHeight;
  if (gesture.kind === 'reset')
    return <path class="timeline-target" d={`M${xOf(at, gesture.timeMs)} ${top}V${at.bottom}`} />;
  if (gesture.kind === 'zoom') {
    const { fromX, toX } = gesture;
    return (
      <rect
        class="timeline-selection"
        x={Math.min(fromX, toX)}
        y={top}
        width={Math.abs(toX - fromX)}
        height={at.bottom - top}
      />
    );
  }
  const [from, to] = [0, 1].map((next) => xOf(at, stepTime(at.timeline, gesture.step + next))) as [
    number,
    number,
  ];
  const [y, height] =
    gesture.band < 0 ? [top, at.bottom - top] : [at.top + gesture.band * at.pitch, at.bandHeight];
  return (
    <rect class="timeline-cursor" x={from} y={y} width={Math.max(2, to - from)} height={height} rx="2" />
  );
}

export function Plot({ at, topic }: { at: Geometry; topic: TopicDetail }): JSX.Element {
  const gestures = useGestures(at, topic.name);
  const picture = useMemo(() => <Picture at={at} topic={topic} />, [at, topic]);
  const top = at.top - totalHeight;
  const box = {
    left: `${at.left}px`,
    top: `${top}px`,
    width: `${at.right - at.left}px`,
    height: `${at.bottom - top}px`,
  };
  return (
    <div class="timeline-plot">
      <div
        class="timeline-surface"
        style={box}
        role="application"
        tabIndex={0}
        aria-label="Partitions over time"
        aria-describedby="timeline-help"
        onPointerMove={gestures.hover}
        onPointerLeave={gestures.end}
        onPointerDown={(event) => gestures.press(event)}
        onKeyDown={gestures.keyOnBands}
        onBlur={gestures.end}
      />
      <svg width={at.width} height={at.height} aria-hidden="true">
        {picture}
        {gestures.gesture && <Cursor at={at} gesture={gestures.gesture} />}
        {at.marks.map((mark) => (
          <MarkLine key={mark.group.groupId} at={at} mark={mark} gestures={gestures} />
        ))}
      </svg>
      {at.edge && (
        <div
          class={`timeline-flag edge ${at.edge.isFlipped ? 'flipped' : ''}`}
          style={flagStyle(at, at.edge)}
        >
          {at.edge.text}
        </div>
      )}
      {at.marks.map((mark) => (
        <MarkFlag key={mark.group.groupId} at={at} mark={mark} gestures={gestures} />
      ))}
      <Tooltip at={at} gesture={gestures.gesture} />
    </div>
  );
}
