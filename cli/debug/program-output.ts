/** Runs kubectl or journalctl for one part of a debug bundle. The program is killed at the limit of time or size. */
import { execFile } from 'node:child_process';

/** Larger than a part, because lists are filtered after they are read. */
const outputBytesMax = 64 << 20;

/** `kubectl exec` adds a line with the exit code after the error of its command. */
function causeIn(stderr: string): string | undefined {
  const lines = stderr.trim().split('\n');
  return lines.findLast((line) => !line.startsWith('command terminated with exit code')) ?? lines.at(-1);
}

/** With `mayAnswerNo`, output with the exit code 1 is an answer too. */
export function programOutput(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
  mayAnswerNo = false,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { maxBuffer: outputBytesMax, killSignal: 'SIGKILL' } as const;
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null || (mayAnswerNo && error.code === 1 && stdout !== '')) resolve(stdout);
      else if (error.code === 'ENOENT') reject(new Error(`${program} is not in PATH`));
      else reject(new Error(causeIn(stderr) || error.message));
    });
    child.stdin?.end();
    signal.addEventListener('abort', () => {
      child.kill('SIGKILL');
      // A login plugin of kubectl can outlive it, and would keep the pipes open.
      child.stdout?.destroy();
      child.stderr?.destroy();
    });
  });
}
