/** Formats the plan and the state of a fold, and the state of an order barrier, for `caudal topic`. */
import { printable } from '../../common/base/printable.ts';
import type { BarrierState } from '../../common/base/order-barrier.ts';
import type { Fold } from '../../common/protocol/fold.ts';
import type { DrainForecast } from '../../client/admin/fold-plan.ts';
import { table } from '../terminal/table.ts';

function dateText(ms: number): string {
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return 'never';
  return ms <= Date.now() ? 'soon' : date.toISOString().replace(/\.\d+Z$/, 'Z');
}

export function forecastText(to: number, { closed, goneAtMs }: DrainForecast): string {
  const rows = closed.map(({ partition, emptyAtMs }) => [partition, partition % to, dateText(emptyAtMs)]);
  return `${table(['CLOSED', 'TARGET', 'EMPTY'], rows)}The closed partitions will disappear: ${dateText(goneAtMs)}.\n`;
}

export const forecastValue = ({ closed, goneAtMs }: DrainForecast): object => ({
  closed: closed.map(({ partition, emptyAtMs }) => ({ partition, emptyAt: dateText(emptyAtMs) })),
  goneAt: dateText(goneAtMs),
});

export const foldText = ({ from, to, phase }: Fold, forecast: DrainForecast | undefined): string =>
  `\nFold from ${from} to ${to} partitions, in the phase ${phase}.\n${forecast ? forecastText(to, forecast) : ''}`;

export function barrierStateText({ from, to, state, reason }: BarrierState): string {
  const words = {
    holding: 'the barrier withholds records',
    kept: 'kept',
    'given-up': `given up, because ${reason}`,
  };
  return `\nOrder of keys from ${from} to ${to} partitions: ${printable(words[state])}.\n`;
}
