/** The subjects in the registry of one cluster, for one reconciliation. It turns the responses of the registry into values and errors. */
import {
  type CompatibilityJson,
  type ConfigUpdateJson,
  type RegistryConfigJson,
  registryErrorCode,
  type RegistryErrorJson,
  type SchemaRequestJson,
  type SchemaVersionJson,
} from '../../common/admin-api/schema-registry.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../runtime/brokers.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';
import type { SchemaAdmin, SubjectRequest } from './admin.ts';

export type SubjectVersion = Pick<SchemaVersionJson, 'id' | 'version'>;

/** The registry refuses a request. The same request is refused again until something changes. */
export class RegistryRefusal extends BrokerRefusal {
  /** The `error_code` of Confluent's API. */
  readonly errorCode: number;

  constructor({ error_code: errorCode, message }: RegistryErrorJson) {
    super(String(errorCode), message);
    this.errorCode = errorCode;
  }
}

/** Methods reject with BrokersUnavailableError or BrokerRefusal. */
export class RegistrySubjects {
  readonly #admin: SchemaAdmin;
  readonly #cluster: ObjectKey;
  readonly #signal: AbortSignal;

  constructor(admin: SchemaAdmin, cluster: ObjectKey, signal: AbortSignal) {
    this.#admin = admin;
    this.#cluster = cluster;
    this.#signal = signal;
  }

  /** Returns the versions that are not deleted, in ascending order. */
  async versions(subject: string): Promise<readonly number[]> {
    return (await this.#find<number[]>({ operation: 'listVersions', subject })) ?? [];
  }

  lookUp(subject: string, body: SchemaRequestJson): Promise<SubjectVersion | undefined> {
    return this.#find({ operation: 'lookUp', subject, body });
  }

  register(subject: string, body: SchemaRequestJson): Promise<SubjectVersion> {
    return this.#ask({ operation: 'register', subject, body });
  }

  /** Returns each violation of the subject's level as a text of its own. The refusal of a registration joins them into one. */
  async violations(subject: string, body: SchemaRequestJson): Promise<readonly string[]> {
    const request = { operation: 'checkCompatibility', subject, body, query: { verbose: true } } as const;
    return (await this.#find<CompatibilityJson>(request))?.messages ?? [];
  }

  /** Returns the subject's own settings, without the defaults of the registry. */
  async config(subject: string): Promise<RegistryConfigJson> {
    return (await this.#find<RegistryConfigJson>({ operation: 'getConfig', subject })) ?? {};
  }

  async setConfig(subject: string, body: ConfigUpdateJson): Promise<void> {
    await this.#ask({ operation: 'setConfig', subject, body });
  }

  /** The API can only delete all settings of a subject. So the others are written again. */
  async resetSetting(subject: string, name: 'compatibilityLevel' | 'compatibilityPolicy'): Promise<void> {
    const { [name]: value, ...kept } = await this.config(subject);
    if (value === undefined) return;
    await this.#find({ operation: 'deleteConfig', subject });
    if (Object.keys(kept).length === 0) return;
    const { compatibilityLevel: compatibility, ...others }: RegistryConfigJson = kept;
    await this.setConfig(subject, { ...others, ...(compatibility && { compatibility }) });
  }

  /** The deletion is soft: consumers still get the schemas of old records by their ids. Returns false if nothing was left to delete. */
  async delete(subject: string): Promise<boolean> {
    return (await this.#find({ operation: 'deleteSubject', subject })) !== undefined;
  }

  /** Stores the namespace that owns the subject, or removes it. */
  async keepOwner(subject: string, namespace: string | undefined): Promise<void> {
    if ((await this.#admin.namespaceOfSubject(this.#cluster, subject)) === namespace) return;
    this.#signal.throwIfAborted();
    await this.#admin.setNamespaceOfSubject(this.#cluster, subject, namespace);
  }

  holder(subject: string): Promise<string | undefined> {
    return this.#admin.holderOfSubject(this.#cluster, subject);
  }

  /** Stores the resource that manages the subject, or removes it. */
  async keepHolder(subject: string, holder: string | undefined): Promise<void> {
    if ((await this.holder(subject)) === holder) return;
    this.#signal.throwIfAborted();
    await this.#admin.setHolderOfSubject(this.#cluster, subject, holder);
  }

  /** Returns undefined if the registry does not have what the request names. */
  async #find<T>(request: SubjectRequest): Promise<T | undefined> {
    try {
      return await this.#ask<T>(request);
    } catch (error) {
      if (error instanceof RegistryRefusal && isNotFound(error.errorCode)) return undefined;
      throw error;
    }
  }

  async #ask<T>(request: SubjectRequest): Promise<T> {
    // The brokers have no fence: an operator that has lost its lease must not ask them.
    this.#signal.throwIfAborted();
    const { status, body } = await this.#admin.send(this.#cluster, request);
    if (status < 400) return body as T;
    const error = body as RegistryErrorJson;
    throw status >= 500 ? new BrokersUnavailableError(error.message) : new RegistryRefusal(error);
  }
}

const isNotFound = (errorCode: number): boolean =>
  Math.floor(errorCode / 100) === registryErrorCode.pathNotFound;
