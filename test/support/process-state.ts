/** The state of another process. Linux has it in /proc, and may lack `ps`. macOS has only `ps`. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Returns the letters of the state and the id of the parent. Both are missing if there is no such process. */
function fieldsOf(pid: number): readonly (string | undefined)[] {
  if (process.platform !== 'linux') {
    const { stdout } = spawnSync('ps', ['-o', 'stat=', '-o', 'ppid=', '-p', String(pid)], {
      encoding: 'utf8',
    });
    return stdout.match(/\S+/g) ?? [];
  }
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name of the command comes before, in parentheses. It may have spaces and parentheses itself.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return [];
  }
}

const stateOf = (pid: number): string => fieldsOf(pid)[0] ?? '';

export const parentOf = (pid: number): number => Number(fieldsOf(pid)[1] ?? 0);

/** A zombie has ended. In a container, nothing may collect it. */
export const isAlive = (pid: number): boolean => /^[^ZX]/.test(stateOf(pid));

export const isPaused = (pid: number): boolean => stateOf(pid).startsWith('T');
