/**
 * Runs the exec plugins of kubeconfigs, with limits that the Kubernetes library lacks: run time and bytes of output.
 *
 * Invariant: a plugin that exceeds a limit is killed with all its child processes. It runs in its own process group, because
 * plugins are often scripts. A surviving child would keep the output open, and the reader would wait for it.
 */
import { spawn } from 'node:child_process';

/** Credentials need only a few kilobytes. */
const outputBytesMax = 1024 * 1024;

/** The field `exec` of a user in a kubeconfig. */
export interface PluginCommand {
  readonly command?: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

/** The status of the ExecCredential that a plugin prints. */
export interface PluginCredential {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

export interface PluginBounds {
  readonly limitMs: number;
  /** Aborted when the credentials are no longer needed. */
  readonly end: AbortSignal;
}

export class ExecPlugin {
  readonly #command: PluginCommand;
  #last: PluginCredential | undefined;

  constructor(command: PluginCommand) {
    this.#command = command;
  }

  /** Runs the plugin, unless its last credential is still valid. */
  async credential(bounds: PluginBounds): Promise<PluginCredential> {
    if (this.#last === undefined || !isValid(this.#last))
      this.#last = credentialIn(await outputOf(this.#command, bounds));
    return this.#last;
  }
}

const isValid = ({ expirationTimestamp: end }: PluginCredential): boolean =>
  end === undefined || Date.parse(end) > Date.now();

function credentialIn(output: string): PluginCredential {
  try {
    const { status } = JSON.parse(output) as { readonly status: Readonly<Record<string, unknown>> };
    return Object.fromEntries(
      Object.entries(status).filter(([, value]) => typeof value === 'string' && value !== ''),
    );
  } catch {
    // The message of the parser quotes the output, which may have a token.
    throw new Error('the exec plugin of the kubeconfig did not print an ExecCredential');
  }
}

/** Rejects with the exceeded limit, or with the standard error of a plugin that fails. */
function outputOf({ command, args, env }: PluginCommand, { limitMs, end }: PluginBounds): Promise<string> {
  if (typeof command !== 'string') throw new Error('the exec plugin of the kubeconfig has no command');
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const child = spawn(command, args ?? [], {
    env: { ...process.env, ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])) },
    detached: true,
    // No user can answer prompts of the plugin, so its standard input is empty.
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const giveUp = (what: string): void => {
    reject(new Error(`the exec plugin ${command} of the kubeconfig ${what}`));
    killGroup(child.pid);
    child.stdout.destroy();
    child.stderr.destroy();
  };
  const stop = (): void => giveUp('was stopped: its credentials are no longer needed');
  end.addEventListener('abort', stop);
  const timer = setTimeout(() => giveUp(`returned no credentials in ${limitMs} ms`), limitMs);
  const written: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
  let bytes = 0;
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (piece: Buffer) => {
      bytes += piece.length;
      if (bytes > outputBytesMax) giveUp(`wrote more than ${outputBytesMax} bytes`);
      else written[name].push(piece);
    });
  child.on('error', reject).on('close', (code) => {
    if (code === 0) resolve(Buffer.concat(written.stdout).toString());
    else reject(new Error(Buffer.concat(written.stderr).toString()));
  });
  return promise.finally(() => {
    clearTimeout(timer);
    end.removeEventListener('abort', stop);
  });
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process has already ended.
  }
}
