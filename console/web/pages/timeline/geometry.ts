/** Where the parts of a timeline are drawn, in pixels. Pure. */
import type { Timeline, TimelineBand, TimelineGroup } from '../../../api/timeline.ts';
import { formatDuration, formatTime } from '../../ui/format.ts';

export const laneHeight = 28;
export const totalHeight = 62;
export const shadeCount = 16;

/** A label above the bands, with a line down from `x`. */
export interface Flag {
  readonly x: number;
  readonly text: string;
  readonly lane: number;
  /** True if the label lies to the left of its line. */
  readonly isFlipped: boolean;
}

export interface Mark {
  readonly group: TimelineGroup;
  readonly colour: string;
  readonly flag: Flag;
  readonly dots: readonly {
    readonly partition: number;
    readonly x: number;
    readonly y: number;
    readonly isOutside: boolean;
  }[];
}

export interface Geometry {
  readonly timeline: Timeline;
  readonly width: number;
  readonly height: number;
  /** The box of the bands. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  /** `pitch` is the distance from the top of one band to the top of the next. `bandHeight` leaves out the space between them. */
  readonly pitch: number;
  readonly bandHeight: number;
  readonly steps: number;
  /** Offsets per second, by band and step. */
  readonly rates: readonly (readonly number[])[];
  /** The rate with the darkest shade. */
  readonly rateMax: number;
  readonly edge: Flag | undefined;
  readonly marks: readonly Mark[];
}

type Scale = Pick<Geometry, 'timeline' | 'left' | 'right'>;

export const clamp = (value: number, low: number, high: number): number =>
  Math.min(high, Math.max(low, value));

export const xOf = ({ timeline: { fromMs, toMs }, left, right }: Scale, ms: number): number =>
  left + (right - left) * clamp((ms - fromMs) / (toMs - fromMs), 0, 1);

export const timeOf = ({ timeline: { fromMs, toMs }, left, right }: Scale, x: number): number =>
  Math.round(fromMs + (toMs - fromMs) * clamp((x - left) / (right - left), 0, 1));

export const stepTime = ({ fromMs, stepMs }: Timeline, step: number): number => fromMs + step * stepMs;

/** Offsets are subtracted exactly, because they may be above 2^53. */
export const between = (from: string | undefined, to: string | undefined): number =>
  from === undefined || to === undefined ? 0 : Math.max(0, Number(BigInt(to) - BigInt(from)));

/**
 * Returns the offsets per second in each step. The present step is not over, and at its very start a few records would look like a
 * flood. So it counts as at least a tenth of a step.
 */
function ratesOf(timeline: Timeline, { offsets }: TimelineBand): number[] {
  const { nowMs, stepMs } = timeline;
  return offsets.slice(1).map((offset, step) => {
    const passedMs = nowMs - stepTime(timeline, step);
    const lengthMs = passedMs < 0 ? stepMs : clamp(passedMs, stepMs / 10, stepMs);
    return (1000 * between(offsets[step], offset)) / lengthMs;
  });
}

/** Returns the 98th percentile of the rates. With the maximum, one burst would make everything else pale. */
function rateMaxOf(rates: readonly (readonly number[])[]): number {
  const sorted = rates
    .flat()
    .filter(Boolean)
    .sort((left, right) => left - right);
  return sorted[Math.ceil(0.98 * (sorted.length - 1))] ?? 0;
}

/**
 * Chooses the colour of a group by its place in the alphabet, so that it keeps its colour when lags change. The colour of the bands
 * is not used.
 */
export function colourOfGroup({ groups }: Timeline, groupId: string): string {
  const at = groups.filter((one) => one.groupId < groupId).length;
  return `var(${['--series-3', '--series-2', '--series-4', '--series-5', '--text', '--accent'][at % 6]})`;
}

/** Returns the words after the name of a group on its flag. They are empty for a group that keeps up. */
export function remarkOf({ nowMs }: Timeline, { expiresAtMs, lagMs = 0 }: TimelineGroup): string {
  const inMinutes = (ms: number): string => formatDuration(ms < 60_000 ? ms : ms - (ms % 60_000));
  if (expiresAtMs === undefined) return lagMs < 60_000 ? '' : ` is ${inMinutes(lagMs)} behind`;
  return expiresAtMs <= nowMs ? ' is past the edge' : ` falls off in ${inMinutes(expiresAtMs - nowMs)}`;
}

export const shortName = (name: string): string => (name.length > 24 ? `${name.slice(0, 23)}…` : name);

/** Returns a function that puts each flag into the lowest lane with room. */
function flagPlacer(width: number): (x: number, text: string, prefersLeft: boolean) => Flag {
  const lanes: (readonly [number, number])[][] = [];
  return (x, text, prefersLeft) => {
    const length = 7 * text.length + 24;
    const isFlipped = prefersLeft ? x > length : x + length > width && x > width / 2;
    const [from, to] = isFlipped ? [x - length, x] : [x, x + length];
    let lane = lanes.findIndex((taken) => taken.every(([start, end]) => end < from || start > to));
    if (lane < 0) {
      lane = lanes.length;
      lanes.push([]);
    }
    lanes[lane]!.push([from, to]);
    return { x, text, lane, isFlipped };
  };
}

/** A position without a time is outside the range, on the side that its offset says. */
function timesOf(
  timeline: Timeline,
  { positions }: TimelineGroup,
): { band: number; partition: number; timeMs: number }[] {
  return positions.flatMap(({ partition, offset, timeMs }) => {
    const band = timeline.partitions.findIndex((one) => one.partition === partition);
    const first = timeline.partitions[band]?.offsets[0];
    if (first === undefined) return [];
    return [{ band, partition, timeMs: timeMs ?? (between(offset, first) > 0 ? -Infinity : Infinity) }];
  });
}

export function geometryOf(timeline: Timeline, width: number): Geometry {
  const { partitions, groups, fromMs, toMs, stepMs, retentionEdgeMs: edgeMs = -1 } = timeline;
  const isNarrow = width < 560;
  const scale = { timeline, left: isNarrow ? 28 : 40, right: width - (isNarrow ? 8 : 76) };
  const pitch = clamp(Math.floor(300 / partitions.length), 18, 46);
  const bandHeight = pitch - (pitch > 24 ? 6 : 3);
  const place = flagPlacer(scale.right);
  const edge =
    edgeMs >= fromMs && edgeMs <= toMs ? place(xOf(scale, edgeMs), 'Retention edge', true) : undefined;
  const placed = groups
    .map((group) => ({ group, times: timesOf(timeline, group) }))
    .filter(({ times }) => times.length > 0)
    .map(({ group, times }) => {
      const text = shortName(group.groupId) + (isNarrow ? '' : remarkOf(timeline, group));
      return { group, times, flag: place(xOf(scale, times[0]!.timeMs), text, false) };
    });
  const lanes = Math.max(edge?.lane ?? -1, ...placed.map(({ flag }) => flag.lane)) + 1;
  const top = lanes * laneHeight + totalHeight + 12;
  const marks = placed.map(({ group, times, flag }) => ({
    group,
    flag: { ...flag, lane: lanes - 1 - flag.lane },
    colour: colourOfGroup(timeline, group.groupId),
    dots: times.map((own) => {
      const x = xOf(scale, own.timeMs);
      // Dots of several groups at one time must not hide each other.
      const near = placed
        .flatMap((one) => one.times)
        .filter(({ band, timeMs }) => band === own.band && Math.abs(xOf(scale, timeMs) - x) < 10);
      const spread = Math.min(12, (bandHeight - 10) / Math.max(1, near.length - 1));
      const y =
        top + own.band * pitch + bandHeight / 2 + spread * (near.indexOf(own) - (near.length - 1) / 2);
      return { partition: own.partition, x, y, isOutside: own.timeMs < fromMs || own.timeMs > toMs };
    }),
  }));
  const rates = partitions.map((band) => ratesOf(timeline, band));
  const bottom = top + (partitions.length - 1) * pitch + bandHeight;
  return {
    ...scale,
    width,
    height: bottom + 26,
    top,
    bottom,
    pitch,
    bandHeight,
    steps: Math.ceil((toMs - fromMs) / stepMs),
    rates,
    rateMax: rateMaxOf(rates),
    edge: edge && { ...edge, lane: lanes - 1 },
    marks,
  };
}

const minute = 60_000;
const hour = 3_600_000;
const day = 86_400_000;
const tickStepsMs = [
  ...[1, 10, 100].flatMap((unit) => [unit, 2 * unit, 5 * unit]),
  ...[1000, minute].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
];

/** Leaves out the digits of `12:00:00.000` that are the same for all ticks. */
function shortClock(clock: string, stepMs: number): string {
  if (stepMs < 1000) return clock;
  return clock.slice(0, stepMs < minute ? 'hh:mm:ss'.length : 'hh:mm'.length);
}

/** Returns the ticks of the time axis, at round local times. A tick at midnight shows its date. */
export function ticksOf(scale: Scale): { readonly x: number; readonly text: string }[] {
  const { fromMs, toMs } = scale.timeline;
  const leastMs = ((toMs - fromMs) * 84) / (scale.right - scale.left);
  const stepMs = tickStepsMs.find((one) => one >= leastMs) ?? Math.ceil(leastMs / day) * day;
  const zoneMs = (ms: number): number => new Date(ms).getTimezoneOffset() * minute;
  const ticks = [];
  for (
    let local = Math.ceil((fromMs - zoneMs(fromMs)) / stepMs) * stepMs;
    local + zoneMs(local) <= toMs;
    local += stepMs
  ) {
    const ms = local + zoneMs(local);
    const [date = '', clock = ''] = formatTime(ms, { millis: true }).split(' ');
    const isMidnight = local % day === 0;
    ticks.push({ x: xOf(scale, ms), text: isMidnight ? date : shortClock(clock, stepMs) });
  }
  return ticks;
}
