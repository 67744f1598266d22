/** One HTTP request to a schema registry, with full control over path, headers and TLS. `fetch` would change or refuse some of them. */
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { request as requestTls, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

export interface RegistryCallOptions extends Pick<RequestOptions, 'agent' | 'ca' | 'cert' | 'key' | 'auth'> {
  /** A string and a buffer are sent as they are, and any other value as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface RegistryReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** The `error_code` of an error, and 200 otherwise. */
  readonly code: number;
}

/** The registry gives these errors if it has waited some seconds for its topic. An overloaded machine is enough for that. */
const lateAnswer = /has not committed its records in time|is loading the topic|_schemas cannot be created\./;
const attemptsMax = 5;

/** `line` is a method and a path, such as `GET /subjects`. Like a serializer, it repeats a request for which the registry was too slow. */
export async function callRegistry(
  url: string,
  line: string,
  options: RegistryCallOptions = {},
): Promise<RegistryReply> {
  for (let attempt = 1; ; attempt++) {
    const reply = await callOnce(url, line, options);
    if (reply.status < 500 || !lateAnswer.test(reply.text) || attempt === attemptsMax) return reply;
  }
}

async function callOnce(
  url: string,
  line: string,
  { body, headers, ...options }: RegistryCallOptions,
): Promise<RegistryReply> {
  const [method, path] = line.split(' ');
  const bytes = typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  const all = { 'content-type': 'application/vnd.schemaregistry.v1+json', ...headers };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.startsWith('https') ? requestTls : request)(
      url,
      { agent: false, ...options, method, path, headers: all },
      resolve,
    )
      .on('error', reject)
      .end(bytes);
  });
  const status = response.statusCode!;
  const content = await text(response);
  const code = status === 200 ? 200 : (JSON.parse(content) as { readonly error_code: number }).error_code;
  return { status, headers: response.headers, text: content, code };
}
