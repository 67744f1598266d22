/** Lines over time, drawn by uPlot in the colours of the theme. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import UPlot from 'uplot';

import { formatByteRate, formatBytes, formatDuration, formatTime } from './format.ts';

interface ChartProps {
  readonly label: string;
  readonly timesMs: readonly number[];
  /** `null` is a gap. */
  readonly series: readonly { readonly label: string; readonly values: readonly (number | null)[] }[];
  readonly format: (value: number) => string;
  readonly height?: number;
}

/** A canvas knows no CSS variables, so this resolves one to `rgb(…)`. */
export function colourOf(variable: string): string {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${variable})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Returns the colour of a series in the legend. uPlot counts the time as series 0, so the lines begin at 1. */
const markerColour = (_: UPlot, at: number): string => `var(--series-${((at - 1) % 5) + 1})`;

const binarySteps = Array.from({ length: 60 }, (_, at) => 2 ** at);
const durationSteps = [
  ...[0, 1, 2].map((power) => 10 ** power),
  ...[1000, 60_000].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3_600_000),
  ...binarySteps.map((days) => days * 86_400_000),
];

/** Distances of ticks that are round in the unit of a format. The default is decimal. */
const stepsOf = (format: ChartProps['format']): { incrs?: number[] } => {
  if (format === formatDuration) return { incrs: durationSteps };
  return format === formatBytes || format === formatByteRate ? { incrs: binarySteps } : {};
};

/** Without a cursor, the legend shows the newest values. */
const legendValue =
  (format: (value: number) => string): UPlot.Series.Value =>
  (chart, _, series, at) => {
    const value = chart.data[series]?.[at ?? chart.data[0].length - 1];
    return value == null ? '–' : format(value);
  };

function optionsOf({ series, format, height = 200 }: ChartProps, element: HTMLElement): UPlot.Options {
  const axis = {
    stroke: () => colourOf('--muted'),
    font: `11px ${getComputedStyle(element).fontFamily}`,
    ticks: { show: false },
  };
  const clock = (times: number[], stepMs: number): string[] =>
    times.map((ms) => {
      const [date = '', time = ''] = formatTime(ms).split(' ');
      if (stepMs >= 86_400_000) return date.slice('yyyy-'.length);
      return stepMs < 60_000 ? time : time.slice(0, 'hh:mm'.length);
    });
  return {
    width: element.clientWidth,
    height,
    ms: 1,
    legend: { markers: { stroke: markerColour, fill: markerColour } },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { y: { range: (_, _min, max) => [0, max * 1.1 || 1] } },
    axes: [
      {
        ...axis,
        size: 28,
        space: 90,
        grid: { show: false },
        values: (...[, times, , , stepMs]) => clock(times, stepMs),
      },
      {
        ...axis,
        size: 84,
        ...stepsOf(format),
        grid: { stroke: () => colourOf('--line'), width: 1 },
        values: (_, ticks) => ticks.map((tick) => format(tick)),
      },
    ],
    series: [
      { label: 'Time', value: legendValue(formatTime) },
      ...series.map(({ label }, at): UPlot.Series => {
        const stroke = (): string => colourOf(`--series-${(at % 5) + 1}`);
        const fill = (): string => stroke().replace(')', ', 0.08)');
        return {
          label,
          stroke,
          fill,
          width: 1.5,
          points: { show: false },
          value: legendValue(format),
        };
      }),
    ],
  };
}

export function Chart(props: ChartProps): JSX.Element {
  const { label, timesMs, series } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot | null>(null);
  const data = [timesMs, ...series.map(({ values }) => values)] as UPlot.AlignedData;
  useLayoutEffect(() => {
    const parent = element.current!;
    const chart = new UPlot(optionsOf(props, parent), data, parent);
    plot.current = chart;
    const redraw = (): void => chart.setSize({ width: parent.clientWidth, height: chart.height });
    // A change of the size inside the observer's own call would be reported as an error.
    const sizes = new ResizeObserver(() => requestAnimationFrame(redraw));
    const themes = new MutationObserver(redraw);
    const system = matchMedia('(prefers-color-scheme: dark)');
    sizes.observe(parent);
    themes.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    system.addEventListener('change', redraw);
    return () => {
      sizes.disconnect();
      themes.disconnect();
      system.removeEventListener('change', redraw);
      chart.destroy();
    };
  }, [JSON.stringify(series.map((one) => one.label)), props.height]);
  useLayoutEffect(() => plot.current?.setData(data), [timesMs, series]);
  return <div ref={element} class="chart" role="img" aria-label={label} />;
}
