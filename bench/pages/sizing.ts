/** The table of docs/operate/production.md, which sizes a cluster from the bytes that one core moves. */
import { figure, markdownTable } from '../figures.ts';
import { type Figures, figureOf } from './tables.ts';

/** A broker should use this share of its core. The rest is for peaks, and for replicas that catch up. */
const busyShare = 0.5;
const brokersMin = 3;

const loads = [
  {
    key: 'fleet300PerCore',
    text: 'Small clients with their consumers, 300 records a second',
    exampleRate: 0.15,
  },
  { key: 'fleet3000PerCore', text: 'The same with 3,000 records a second', exampleRate: 1.5 },
  { key: 'replicatedPerCore', text: 'Batches of 16 KB, without consumers', exampleRate: 100 },
  { key: 'replicatedLargePerCore', text: 'Batches of 256 KB, without consumers', exampleRate: 100 },
] as const;

export function sizingTable(figures: Figures): string {
  const rows = loads.map(({ key, text, exampleRate }) => {
    const perCore = figureOf(figures, key).result.ours!.median;
    const cores = Number((exampleRate / perCore).toPrecision(2));
    const brokers = Math.max(brokersMin, Math.ceil(cores / busyShare) + 1);
    return [text, `${figure(perCore)} MB/s`, `${exampleRate} MB/s`, `${cores}`, `${brokers}`];
  });
  return markdownTable(
    ['Writes to three replicas', 'For each busy core', 'Example', 'Busy cores', 'Brokers'],
    rows,
  );
}
