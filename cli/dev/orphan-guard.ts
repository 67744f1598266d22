/**
 * Kills the brokers and removes the temporary folder when `caudal dev` has ended, even by SIGKILL. A broker cannot do that itself,
 * because it may be paused. So a shell waits for the end of a pipe from this process. It costs a millisecond; a Node would cost fifty.
 */
import { type ChildProcess, spawn } from 'node:child_process';

/** Each line on stdin lists the process IDs of all brokers that run. */
const script = `
trap '' HUP INT TERM
pids=
while read -r line; do pids=$line; done
[ -z "$pids" ] || kill -9 $pids 2>/dev/null
[ -z "$1" ] || rm -rf -- "$1" 2>/dev/null || { sleep 1; rm -rf -- "$1"; }
`;

export class OrphanGuard {
  readonly #shell: ChildProcess;
  readonly #pids = new Set<number>();
  readonly #ended: Promise<void>;

  constructor(temporaryFolder: string | undefined) {
    // In a session of its own, it survives a signal to the process group. It keeps stderr open, so a parent can wait for the cleanup.
    this.#shell = spawn('/bin/sh', ['-c', script, 'caudal-dev-guard', temporaryFolder ?? ''], {
      detached: true,
      env: { PATH: `/usr/bin:/bin:${process.env['PATH'] ?? ''}` },
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    // Without the shell, the brokers still work, and a normal stop still removes everything.
    this.#shell.on('error', () => undefined).stdin?.on('error', () => undefined);
    this.#ended = new Promise((resolve) => this.#shell.once('close', () => resolve()));
  }

  watch(child: ChildProcess): void {
    const { pid } = child;
    if (pid === undefined) return;
    this.#pids.add(pid);
    this.#send();
    // The system may give the ID to another process.
    child.once('exit', () => {
      this.#pids.delete(pid);
      this.#send();
    });
  }

  #send(): void {
    this.#shell.stdin?.write(`${[...this.#pids].join(' ')}\n`);
  }

  release(): Promise<void> {
    this.#shell.stdin?.end();
    return this.#ended;
  }
}
