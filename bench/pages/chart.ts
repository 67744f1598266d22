/**
 * Draws a bar chart as SVG, with one bar for Kafka and one for Caudal for each figure. The scale is linear and starts at zero.
 *
 * The chart has its own opaque background, because an image cannot know whether the page around it is light or dark.
 */
import { amountsOf, processorOf } from '../figures.ts';
import type { Chart } from './selection.ts';
import { type Figures, figureOf } from './tables.ts';

const width = 640;
const margin = 20;
const titleHeight = 66;
const groupHeight = 76;
const barLeft = 80;
const barHeight = 18;
const longestBar = 460;
const colours = { Kafka: '#8c959f', Caudal: '#0b6bcb' } as const;

interface Bar {
  readonly product: keyof typeof colours;
  readonly value: number;
  readonly label: string;
}

function barsOf(figures: Figures, key: string): Bar[] {
  const { result } = figureOf(figures, key);
  const { theirs, ours } = amountsOf(result);
  if (theirs === undefined)
    throw new Error(`a chart compares both products, but ${key} has no figure of Kafka`);
  return [
    { product: 'Kafka', value: result.theirs!.median, label: theirs },
    { product: 'Caudal', value: result.ours!.median, label: ours },
  ];
}

/** The content of the chart in words, for readers who cannot see it. */
export function alternativeText(figures: Figures, { title, bars }: Chart): string {
  const sentences = bars.map(({ key, text }) => {
    const values = barsOf(figures, key).map(({ product, label }) => `${product} ${label}`);
    return `${text}: ${values.join(', ')}.`;
  });
  return `Bar chart: ${title}. ${sentences.join(' ')}`;
}

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

function drawBar({ product, value, label }: Bar, top: number, largest: number): string[] {
  const length = Math.max(1, Math.round((value / largest) * longestBar));
  const baseline = top + 14;
  return [
    `<text x="${margin}" y="${baseline}">${product}</text>`,
    `<rect x="${barLeft}" y="${top}" width="${length}" height="${barHeight}" fill="${colours[product]}"/>`,
    `<text x="${barLeft + length + 8}" y="${baseline}">${escaped(label)}</text>`,
  ];
}

export function drawChart(figures: Figures, chart: Chart): string {
  const shown = chart.bars.map(({ key }) => figureOf(figures, key));
  const processors = new Set(shown.map(({ experiment }) => processorOf(experiment)));
  const conditions = `Brokers and clients shared two cores of the ${[...processors].join(' or the ')}.`;
  const units = new Set(shown.map(({ result }) => result.measure.unit));
  if (units.size !== 1) throw new Error(`the chart "${chart.title}" mixes units: ${[...units].join(', ')}`);
  const largest = Math.max(...chart.bars.flatMap(({ key }) => barsOf(figures, key).map((bar) => bar.value)));
  const groups = chart.bars.flatMap(({ key, text }, group) => {
    const top = titleHeight + group * groupHeight;
    return [
      `<text x="${margin}" y="${top + 14}" font-weight="bold">${escaped(text)}</text>`,
      ...barsOf(figures, key).flatMap((bar, at) => drawBar(bar, top + 22 + at * (barHeight + 4), largest)),
    ];
  });
  const height = titleHeight + chart.bars.length * groupHeight + 6;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="14" fill="#1f2328">`,
    `<title>${escaped(alternativeText(figures, chart))}</title>`,
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8" fill="#ffffff" stroke="#d0d7de"/>`,
    `<text x="${margin}" y="30" font-size="17" font-weight="bold">${escaped(chart.title)}</text>`,
    `<text x="${margin}" y="50" font-size="13" fill="#57606a">${escaped(conditions)}</text>`,
    ...groups,
    '</svg>',
    '',
  ].join('\n');
}
