/** Handles the pointer and the keys on a timeline: pointing at a step, zooming, and dragging a group to reset it. */
import { useState } from 'preact/hooks';

import { navigate, setQuery } from '../../shell/router.tsx';
import { recordsLink, resetLink } from '../topics/links.ts';
import { clamp, type Geometry, stepTime, timeOf, xOf } from './geometry.ts';

/** The pointer must move this far to begin a drag. A shorter move is a click. */
const dragPixelsMin = 5;
const spanMsMin = 100;
/** The number that stands for the total rate, which is drawn above the band of the first partition. */
const totalBand = -1;

export interface Grip {
  readonly groupId: string;
  readonly partition?: number;
}

export type Gesture =
  | { readonly kind: 'point'; readonly band: number; readonly step: number }
  | { readonly kind: 'zoom'; readonly fromX: number; readonly toX: number }
  | ({ readonly kind: 'reset'; readonly timeMs: number } & Grip);

export interface Gestures {
  readonly gesture: Gesture | undefined;
  readonly end: () => void;
  readonly hover: (event: PointerEvent) => void;
  /** Begins a drag: on the mark of a group if `grip` is given, and otherwise on the bands. */
  readonly press: (event: PointerEvent, grip?: Grip) => void;
  readonly keyOnBands: (event: KeyboardEvent) => void;
  readonly keyOnMark: (event: KeyboardEvent, groupId: string, x: number) => void;
}

/** A range that reaches the present follows the clock. */
export function showRange(fromMs: number, toMs: number, nowMs: number): void {
  const spanMs = Math.max(spanMsMin, Math.round(toMs - fromMs));
  const from = Math.max(0, Math.round(fromMs));
  const range =
    toMs >= nowMs
      ? { spanMs, fromMs: undefined, toMs: undefined }
      : { spanMs: undefined, fromMs: from, toMs: from + spanMs };
  setQuery(range, { push: true });
}

export function zoom(
  { fromMs, toMs, nowMs }: Geometry['timeline'],
  factor: number,
  centreMs = (fromMs + toMs) / 2,
): void {
  const halfMs = ((toMs - fromMs) * factor) / 2;
  showRange(centreMs - halfMs, centreMs + halfMs, nowMs);
}

function placeOf(event: PointerEvent, element: Element): { x: number; y: number } {
  const { left, top } = element.closest('.timeline-plot')!.getBoundingClientRect();
  return { x: event.clientX - left, y: event.clientY - top };
}

function pointAt(at: Geometry, { x, y }: { x: number; y: number }): Gesture & { kind: 'point' } {
  const { fromMs, stepMs, partitions } = at.timeline;
  return {
    kind: 'point',
    band: clamp(Math.floor((y - at.top) / at.pitch), totalBand, partitions.length - 1),
    step: Math.min(at.steps - 1, Math.floor((timeOf(at, x) - fromMs) / stepMs)),
  };
}

function act(at: Geometry, topic: string, gesture: Gesture): void {
  const { timeline } = at;
  if (gesture.kind === 'reset') return navigate(resetLink(gesture.groupId, topic, gesture));
  if (gesture.kind === 'zoom')
    return showRange(
      timeOf(at, Math.min(gesture.fromX, gesture.toX)),
      timeOf(at, Math.max(gesture.fromX, gesture.toX)),
      timeline.nowMs,
    );
  navigate(
    recordsLink(topic, {
      partition: timeline.partitions[gesture.band]?.partition,
      timeMs: stepTime(timeline, gesture.step),
    }),
  );
}

/** Follows a pressed pointer until it is released. Escape gives it up. */
function follow(
  event: PointerEvent,
  gestureAt: (x: number, isDrag: boolean) => Gesture | undefined,
  show: (gesture?: Gesture) => void,
  finish: (gesture: Gesture) => void,
): void {
  const plot = (event.currentTarget as Element).closest('.timeline-plot')!;
  const end = new AbortController();
  const { signal } = end;
  let isDrag = false;
  const read = (next: PointerEvent): Gesture | undefined => {
    isDrag ||= Math.abs(next.clientX - event.clientX) >= dragPixelsMin;
    return gestureAt(placeOf(next, plot).x, isDrag);
  };
  const stop = (): void => {
    end.abort();
    show();
  };
  const release = (next: PointerEvent): void => {
    const gesture = plot.isConnected ? read(next) : undefined;
    stop();
    if (gesture !== undefined) finish(gesture);
  };
  addEventListener('pointermove', (next) => show(read(next)), { signal });
  addEventListener('pointerup', release, { signal });
  addEventListener('pointercancel', stop, { signal });
  addEventListener('keydown', ({ key }) => key === 'Escape' && stop(), { signal });
}

/** Returns the number of steps by which a key moves the cursor, or undefined for any other key. */
const stepsOf = ({ key, shiftKey }: KeyboardEvent): number | undefined =>
  ({ ArrowLeft: shiftKey ? -10 : -1, ArrowRight: shiftKey ? 10 : 1, Home: -Infinity, End: Infinity })[key];

const hasModifier = (event: KeyboardEvent): boolean => event.ctrlKey || event.metaKey || event.altKey;

export function useGestures(at: Geometry, topic: string): Gestures {
  const [gesture, show] = useState<Gesture | undefined>(undefined);
  const { timeline } = at;
  return {
    gesture,
    end: () => show(undefined),
    hover(event) {
      if (event.buttons === 0) show(pointAt(at, placeOf(event, event.currentTarget as Element)));
    },
    press(event, grip) {
      if (event.button !== 0) return;
      const start = placeOf(event, event.currentTarget as Element);
      const gestureAt = (x: number, isDrag: boolean): Gesture | undefined => {
        if (grip !== undefined) return isDrag ? { kind: 'reset', ...grip, timeMs: timeOf(at, x) } : undefined;
        return isDrag ? { kind: 'zoom', fromX: start.x, toX: xOf(at, timeOf(at, x)) } : pointAt(at, start);
      };
      follow(event, gestureAt, show, (done) => act(at, topic, done));
    },
    keyOnBands(event) {
      if (hasModifier(event)) return;
      const point =
        gesture?.kind === 'point'
          ? gesture
          : ({ kind: 'point', band: totalBand, step: at.steps - 1 } as const);
      const steps = stepsOf(event);
      const bands = { ArrowUp: -1, ArrowDown: 1 }[event.key];
      const factor = { '+': 0.25, '=': 0.25, '-': 4 }[event.key];
      if (steps !== undefined) show({ ...point, step: clamp(point.step + steps, 0, at.steps - 1) });
      else if (bands !== undefined)
        show({ ...point, band: clamp(point.band + bands, totalBand, timeline.partitions.length - 1) });
      else if (factor !== undefined) zoom(timeline, factor, stepTime(timeline, point.step + 0.5));
      else if (event.key === 'Enter') act(at, topic, point);
      else if (event.key === 'Escape') show(undefined);
      else return;
      event.preventDefault();
    },
    keyOnMark(event, groupId, x) {
      if (hasModifier(event)) return;
      const reset =
        gesture?.kind === 'reset' ? gesture : ({ kind: 'reset', groupId, timeMs: timeOf(at, x) } as const);
      const steps = stepsOf(event);
      if (steps !== undefined)
        show({
          ...reset,
          timeMs: clamp(reset.timeMs + steps * timeline.stepMs, timeline.fromMs, timeline.toMs),
        });
      else if (event.key === 'Enter') act(at, topic, reset);
      else if (event.key === 'Escape') show(undefined);
      else return;
      event.preventDefault();
    },
  };
}
