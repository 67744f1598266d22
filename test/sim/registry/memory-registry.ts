// The service of the schema registry on a log in memory, with the real checks of schemas. Tests call it with the paths of the API.

import assert from 'node:assert/strict';

import { registryErrorCode, type RegistryErrorJson } from '../../../common/admin-api/schema-registry.ts';
import { offset, wallMs } from '../../../common/base/brand.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import type { RegistryResponse } from '../../../broker/features/registry/rules/api.ts';
import type { ChangeOutcome, RegistryChange } from '../../../broker/features/registry/rules/changes.ts';
import { decideChange } from '../../../broker/features/registry/rules/decide.ts';
import type { RegistryRecord } from '../../../broker/features/registry/rules/records.ts';
import { RegistryState } from '../../../broker/features/registry/rules/registry-state.ts';
import {
  type RegistryRoute,
  registryRoutes,
  requestOfRoute,
} from '../../../broker/features/registry/rules/routes.ts';
import { RegistryService } from '../../../broker/features/registry/service/registry-service.ts';
import type { RegistryLog } from '../../../broker/features/registry/service/service-ports.ts';
import type { SchemaChecks } from '../../../common/port/schema-checks.ts';
import { BlockingChecks } from '../../../common/schemas/checks.ts';
import { leaveTimeLimitToCaller } from '../../../common/schemas/limits.ts';
import { simulatedBudget } from '../world/sim-budget.ts';

export type LoggedRecord = RegistryRecord & { readonly offset: number };

/** An Avro record. `b` is a field of the type string, `b?` one with a default, and `b:T` one of the type T. */
export function avroRecord(name: string, ...fields: readonly string[]): { schema: string } {
  const declared = fields.map((field) => {
    const [fieldName, type = 'string'] = field.replace('?', '').split(':');
    return { name: fieldName, type, ...(field.includes('?') && { default: '' }) };
  });
  return { schema: JSON.stringify({ type: 'record', name, fields: declared }) };
}

/** Keeps the last record of each key, and no tombstone. */
export function compacted(records: readonly LoggedRecord[]): LoggedRecord[] {
  const last = new Map(records.map((record) => [record.key, record]));
  return records.filter((record) => last.get(record.key) === record && record.value !== null);
}

const routes = registryRoutes.map((route) => ({
  route,
  pattern: new RegExp(`^${route.path.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)')}$`),
}));

/** `line` is a method and a path, such as `GET /subjects?deleted=true`. */
export function routeOf(line: string): { readonly route: RegistryRoute; readonly pattern: RegExp } {
  const [method, path = ''] = line.split(/[ ?]/);
  const found = routes.find(({ route, pattern }) => route.method === method && pattern.test(path));
  assert.ok(found !== undefined, `no route for ${line}`);
  return found;
}

export class MemoryRegistry {
  readonly records: LoggedRecord[] = [];
  readonly state: RegistryState = new RegistryState();
  readonly service: RegistryService;
  /** A test can replace its methods. */
  readonly log: RegistryLog = {
    localState: () => this.state,
    catchUp: async () => this.state,
    leaderState: async () => this.state,
    decide: async (change) => this.decide(change),
    forward: () => assert.fail('the leader forwards nothing'),
  };
  /** Such as `alice Write orders` or `alice cluster`. The user `admin` has all rights. */
  readonly grants: Set<string> = new Set();
  /** The validated topics that have records, by their subjects. */
  readonly protectingTopics: Map<string, string> = new Map();
  readonly warnings: string[] = [];
  readonly jobs = { parse: 0, format: 0, compare: 0 };
  turns = 0;
  /** Runs while a schema is checked. */
  duringCheck: (job: 'parse' | 'format' | 'compare') => void = () => {};

  constructor(records: readonly LoggedRecord[] = []) {
    for (const record of records) this.#add(record);
    leaveTimeLimitToCaller();
    const blocking = new BlockingChecks();
    const run = async <Result>(job: keyof typeof this.jobs, work: () => Result): Promise<Result> => {
      this.jobs[job]++;
      this.duringCheck(job);
      return work();
    };
    const checks: Pick<SchemaChecks, keyof typeof this.jobs> = {
      parse: (schema) => run('parse', () => blocking.parse(schema)),
      format: (schema, format) => run('format', () => blocking.format(schema, format)),
      compare: (comparison) => run('compare', () => blocking.compare(comparison)),
    };
    const has = (user: string, grant: string): boolean =>
      user === 'admin' || this.grants.has(`${user} ${grant}`);
    this.service = new RegistryService({
      log: this.log,
      checks,
      rights: {
        onTopic: ({ principal }, right, topic) =>
          (right === 'Describe' ? [right, 'Write', 'Delete'] : [right]).some((one) =>
            has(principal, `${one} ${topic}`),
          ),
        mayAlterClusterConfigs: ({ principal }) => has(principal, 'cluster'),
      },
      use: { protectingTopic: async (subject) => this.protectingTopics.get(subject) },
      logger: { ...silentLogger, warn: (message) => void this.warnings.push(message) },
      timers: {
        budget: simulatedBudget({
          atEndOfTurn: queueMicrotask,
          // The budget calls this once for each pause.
          afterMicrotasks: (callback) => {
            this.turns++;
            queueMicrotask(callback);
          },
        }),
      },
    });
  }

  #add(record: LoggedRecord): ReturnType<RegistryState['apply']> {
    this.records.push(record);
    return this.state.apply(record, offset(record.offset));
  }

  get nextOffset(): number {
    return (this.records.at(-1)?.offset ?? -1) + 1;
  }

  /** Appends a record as another registry would. Objects are written as JSON. */
  append(key: object | string, value: object | string | null): ReturnType<RegistryState['apply']> {
    const textOf = (json: object | string): string =>
      typeof json === 'string' ? json : JSON.stringify(json);
    return this.#add({
      key: textOf(key),
      value: value === null ? null : textOf(value),
      offset: this.nextOffset,
    });
  }

  decide(change: RegistryChange): ChangeOutcome {
    const { records, response } = decideChange(this.state, change, wallMs(1000), {
      number: 0,
      isFirst: true,
    });
    for (const { key, value } of records) assert.equal(this.append(key, value), 'applied');
    return response;
  }

  /** `line` is as for `routeOf`. */
  call(line: string, body?: unknown, user = 'admin'): Promise<RegistryResponse> {
    const [, path = '', search = ''] = line.split(/[ ?]/);
    const found = routeOf(line);
    const encoded = Object.entries(found.pattern.exec(path)?.groups ?? {});
    const params = Object.fromEntries(encoded.map(([name, value]) => [name, decodeURIComponent(value)]));
    const parameters = new URLSearchParams(search);
    const query = Object.fromEntries([...parameters.keys()].map((name) => [name, parameters.getAll(name)]));
    const request = requestOfRoute(found.route, { params, query, body });
    return this.service.handle(request, { principal: user, host: '127.0.0.1' });
  }

  /** Returns the body of a response that must be a success. */
  async ok<Body = Record<string, unknown>>(line: string, body?: unknown, user?: string): Promise<Body> {
    const response = await this.call(line, body, user);
    assert.ok(response.status < 300, `${line}: ${JSON.stringify(response.body)}`);
    return response.body as Body;
  }

  /** Returns the message of a response that must be this refusal. */
  async refused(
    reason: keyof typeof registryErrorCode,
    line: string,
    body?: unknown,
    user?: string,
  ): Promise<string> {
    const error = (await this.call(line, body, user)).body as RegistryErrorJson;
    assert.equal(error.error_code, registryErrorCode[reason], `${line}: ${JSON.stringify(error)}`);
    return error.message;
  }

  /** Returns the id. */
  async register(subject: string, body: object, user?: string): Promise<number> {
    return (await this.ok<{ id: number }>(`POST /subjects/${subject}/versions`, body, user)).id;
  }

  /** Deletes a subject or a version, first softly and then permanently. */
  async purge(path: string): Promise<void> {
    await this.ok(`DELETE /subjects/${path}`);
    await this.ok(`DELETE /subjects/${path}?permanent=true`);
  }
}

/** A log with `count` versions of Avro schemas. `versionAt` gets the numbers from 1 on. */
export function schemaLog(
  count: number,
  versionAt: (index: number) => { subject: string; version: number; id: number },
): LoggedRecord[] {
  return Array.from({ length: count }, (_, index) => {
    const { subject, version, id } = versionAt(index + 1);
    const value = JSON.stringify({ id, guid: `guid-${id}`, ...avroRecord(`R${id}`) });
    return { key: JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 }), value, offset: index };
  });
}
