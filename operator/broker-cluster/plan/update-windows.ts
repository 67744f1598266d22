/** Windows in which healthy brokers may restart for an update: `Sat 02:00/4h` is from 2 to 6 o'clock (UTC) on Saturdays. */
import type { WallMs } from '../../../common/base/brand.ts';

/** The first day is that of the time 0: 1970-01-01 was a Thursday. */
const days = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'];
const minuteMs = 60_000;
const dayMinutes = 1_440;

function isWithin(window: string, now: WallMs): boolean {
  const [day = '', hours, minutes, duration] = window.split(/[ :/h]/);
  const isDaily = day === 'Daily';
  const period = isDaily ? dayMinutes : days.length * dayMinutes;
  const start = (isDaily ? 0 : days.indexOf(day) * dayMinutes) + Number(hours) * 60 + Number(minutes);
  const sinceStart = (((now / minuteMs - start) % period) + period) % period;
  return sinceStart < Number(duration) * 60;
}

/** Without windows, updates are always allowed. */
export const mayUpdate = (windows: readonly string[], now: WallMs): boolean =>
  windows.length === 0 || windows.some((window) => isWithin(window, now));
