/**
 * Reads the audit log of the API server: the requests of service accounts, each with its verbs and its result. An apply that
 * creates an object also needs the verb `create`. The log does not say so, and this module adds it.
 */
import { readFile } from 'node:fs/promises';

/** One completed request. A watch is logged when it begins. */
export interface AuditedRequest {
  /** Unique for each line of the log. */
  readonly id: string;
  readonly namespace: string;
  /** The service account, in `namespace`. */
  readonly account: string;
  readonly verbs: readonly string[];
  readonly group: string;
  /** With its subresource after a slash. The request path if the request is for no resource. */
  readonly resource: string;
  /** Name of the object; empty for a collection. */
  readonly name: string;
  readonly code: number;
  /** The error message; empty on success. */
  readonly message: string;
}

interface AuditEvent {
  readonly auditID: string;
  readonly stage: string;
  readonly user: { readonly username: string };
  readonly verb: string;
  readonly requestURI: string;
  readonly objectRef?: {
    readonly apiGroup?: string;
    readonly resource: string;
    readonly subresource?: string;
    readonly name?: string;
  };
  readonly responseStatus?: { readonly code?: number; readonly message?: string };
}

function requestOf(event: AuditEvent): AuditedRequest {
  const [, , namespace = '', account = ''] = event.user.username.split(':');
  const { apiGroup = '', resource = event.requestURI, subresource, name = '' } = event.objectRef ?? {};
  const { code = 0, message = '' } = event.responseStatus ?? {};
  return {
    id: `${event.auditID} ${event.stage}`,
    namespace,
    account,
    verbs: event.verb === 'patch' && code === 201 ? ['create', 'patch'] : [event.verb],
    group: apiGroup,
    resource: subresource === undefined ? resource : `${resource}/${subresource}`,
    name,
    code,
    message,
  };
}

/** Returns all requests in the file `auditLog` of an API server, in the order of their completion. */
export async function readAuditLog(auditLog: string): Promise<readonly AuditedRequest[]> {
  const lines = (await readFile(auditLog, 'utf8')).split('\n');
  // The last line may be incomplete.
  return lines.slice(0, -1).map((line) => requestOf(JSON.parse(line) as AuditEvent));
}
