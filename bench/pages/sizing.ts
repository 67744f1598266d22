/** The example of docs/operate/production.md, which sizes a cluster from the bytes that one core moves. */
import { amount, type Figures, mediansOf, twoDigits } from './figures.ts';

const writtenMBPerSecond = 100;
const groups = 3;
/** A broker should use this share of its core. The rest is for peaks, and for replicas that catch up. */
const busyShare = 0.5;
const brokersMin = 3;

export function sizingExample(figures: Figures): string {
  if (!figures.has('coreReplicatedWrites')) return 'The figures for an example have not been measured yet.';
  const written = twoDigits(mediansOf(figures, 'coreReplicatedWrites').caudal);
  const read = twoDigits(mediansOf(figures, 'coreReads').caudal);
  const readMBPerSecond = groups * writtenMBPerSecond;
  const cores = twoDigits(writtenMBPerSecond / written + readMBPerSecond / read);
  const busyBrokers = Math.ceil(cores / busyShare);
  const rate = (value: number): string => amount(value, 'MB/s');
  return [
    `For example, producers write ${rate(writtenMBPerSecond)} with three replicas, and ${groups} groups read all of it:`,
    '',
    '```',
    `${rate(writtenMBPerSecond)} ÷ ${rate(written)} + ${rate(readMBPerSecond)} ÷ ${rate(read)} = ${cores} busy cores`,
    `${cores} ÷ ${busyShare}, rounded up = ${busyBrokers} brokers`,
    `${busyBrokers} + 1, and at least ${brokersMin} = ${Math.max(brokersMin, busyBrokers + 1)} brokers`,
    '```',
  ].join('\n');
}
