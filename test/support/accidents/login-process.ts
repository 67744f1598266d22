/** A child process that makes its part of a storm of logins. Its connections stay open until it ends. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { type Attempt, Connector, type Tally } from './connector.ts';

export class LoginProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  /** Resolves when the process has loaded its code. */
  readonly ready: Promise<unknown>;

  constructor(settings: Readonly<Record<string, string>>) {
    this.#child = fork(import.meta.filename, [JSON.stringify(settings)], { execArgv: [] });
    this.#exited = once(this.#child, 'exit');
    this.ready = this.#nextMessage();
  }

  logIn(attempts: readonly Attempt[]): Promise<Tally> {
    this.#child.send(attempts);
    return this.#nextMessage<Tally>();
  }

  async end(): Promise<void> {
    this.#child.kill();
    await this.#exited;
  }

  async #nextMessage<Message>(): Promise<Message> {
    const failed = this.#exited.then(() => Promise.reject(new Error('a login process has ended early')));
    const [message] = (await Promise.race([once(this.#child, 'message'), failed])) as [Message];
    return message;
  }
}

if (import.meta.main) {
  process.on('disconnect', () => process.exit());
  const settings = JSON.parse(process.argv[2]!) as Record<string, string>;
  const connector = await Connector.create('SASL_SSL', settings);
  process.send!('ready');
  const [attempts] = (await once(process, 'message')) as [Attempt[]];
  await connector.connectAtOnce(attempts);
  process.send!(connector.tally);
}
