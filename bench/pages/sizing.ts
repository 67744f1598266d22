/** The example of docs/operate/production.md, which sizes a cluster from the bytes that one core moves. */
import { figure } from '../figures.ts';
import { type Figures, figureOf } from './tables.ts';

const writtenMBPerSecond = 100;
const groups = 3;
/** A broker should use this share of its core. The rest is for peaks, and for replicas that catch up. */
const busyShare = 0.5;
const brokersMin = 3;
const coresPerBroker = 2;

export function sizingExample(figures: Figures): string {
  const written = figureOf(figures, 'coreReplicatedWrites').result.ours!.median;
  const read = figureOf(figures, 'coreReads').result.ours!.median;
  const readMBPerSecond = groups * writtenMBPerSecond;
  const cores = Number((writtenMBPerSecond / written + readMBPerSecond / read).toPrecision(2));
  const busyBrokers = Math.ceil(cores / busyShare);
  const brokers = Math.max(brokersMin, busyBrokers + 1);
  const rate = (value: number): string => `${figure(value)} MB/s`;
  return [
    `For example, producers write ${rate(writtenMBPerSecond)} with three replicas, and ${groups} groups read all of it:`,
    '',
    '```',
    `${rate(writtenMBPerSecond)} ÷ ${rate(written)} + ${rate(readMBPerSecond)} ÷ ${rate(read)} = ${cores} busy cores`,
    `${cores} ÷ ${busyShare}, rounded up = ${busyBrokers} brokers`,
    `${busyBrokers} + 1, and at least ${brokersMin} = ${brokers} brokers`,
    `${brokers} × ${coresPerBroker} = ${brokers * coresPerBroker} cores in all`,
    '```',
  ].join('\n');
}
