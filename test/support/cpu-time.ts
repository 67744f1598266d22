/** The CPU time of a test process. The runner records it for each file, because wall times depend on what runs beside the file. */
import { existsSync, readFileSync } from 'node:fs';

/** Linux reports the times of a process in these units, whatever its own clock is. */
const ticksPerSecond = 100;

/** The time of this process, and on Linux also that of the programs that it has started and that have ended. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + secondsOfChildren();
}

function secondsOfChildren(): number {
  if (!existsSync('/proc/self/stat')) return 0;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  // The name of the program can contain spaces. The fields `cutime` and `cstime` are the 14th and 15th after it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / ticksPerSecond;
}
