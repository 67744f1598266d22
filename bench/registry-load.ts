/** The HTTP load of the rows of the schema registry, and their schemas. Each response is checked. */
import { Agent, request } from 'node:http';

const connections = 8;
const silenceMsMax = 10_000;

class UnansweredError extends Error {
  override readonly name = 'UnansweredError';
}

export interface RegistryCall {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly path: string;
  readonly body?: object;
}

/** An Avro record with ten fields in its first version. Each later version has one more field, with a default. */
export function avroSchema(subject: number, version: number): string {
  const fields = Array.from({ length: 9 + version }, (_, at) => ({
    name: `field${at}`,
    type: ['null', at % 2 === 0 ? 'string' : 'long'],
    default: null,
  }));
  return JSON.stringify({ type: 'record', name: `Event${subject}`, namespace: 'bench', fields });
}

export class RegistryLoad {
  readonly #url: string;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: connections });

  readonly #mayBeSilent: boolean;

  /** With `mayBeSilent`, a request without a response costs only its own connection, until the end of the load. */
  constructor(url: string, { mayBeSilent = false }: { mayBeSilent?: boolean } = {}) {
    this.#url = url;
    this.#mayBeSilent = mayBeSilent;
  }

  /** Returns the body of the response. Rejects unless its status is 200. */
  send({ method, path, body }: RegistryCall): Promise<string> {
    const headers = body === undefined ? {} : { 'content-type': 'application/vnd.schemaregistry.v1+json' };
    return new Promise((resolve, reject) => {
      const sent = request(`${this.#url}${path}`, { method, headers, agent: this.#agent }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (piece: string) => (text += piece));
        response.on('error', reject).on('end', () => {
          if (response.statusCode === 200) resolve(text);
          else reject(new Error(`${method} ${path} gave ${response.statusCode}: ${text}`));
        });
      });
      sent.setTimeout(silenceMsMax, () =>
        sent.destroy(new UnansweredError(`${method} ${path} got no response`)),
      );
      sent.on('error', reject).end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  /** Each connection repeats `work` for this time. Returns how often it has ended within that time, per second. */
  async rateOf(seconds: number, work: () => Promise<unknown>): Promise<number> {
    const endMs = performance.now() + seconds * 1000;
    let count = 0;
    const repeat = async (): Promise<void> => {
      try {
        while (performance.now() < endMs) {
          await work();
          if (performance.now() < endMs) count++;
        }
      } catch (error) {
        if (!this.#mayBeSilent || !(error instanceof UnansweredError)) throw error;
        console.warn(error.message);
      }
    };
    await Promise.all(Array.from({ length: connections }, repeat));
    return count / seconds;
  }

  close(): void {
    this.#agent.destroy();
  }
}
