// The rights of the caller of one request. A subject has the access rules of its topic. A refusal repeats only names that the caller
// has sent, and is the same for a subject that exists and for one that does not.

import type { RegistryCaller } from '../rules/api.ts';
import { quoted, RegistryRefusal } from '../rules/refusal.ts';
import type { RegistryState } from '../rules/registry-state.ts';
import { aliasTarget } from '../rules/api/scopes.ts';
import { topicOfSubject } from '../rules/subject-names.ts';
import type { RegistryRights, SubjectRight } from './service-ports.ts';
import { type ClientKey, clientKey } from '../../../budget/client-key.ts';

export class CallerAccess {
  readonly #rights: RegistryRights;
  readonly #caller: RegistryCaller;

  constructor(rights: RegistryRights, caller: RegistryCaller) {
    this.#rights = rights;
    this.#caller = caller;
  }

  get client(): ClientKey {
    return clientKey(this.#caller.host, this.#caller.principal.replace(/^User:/, ''));
  }

  may(right: SubjectRight, subject: string): boolean {
    return this.#rights.onTopic(this.#caller, right, topicOfSubject(subject));
  }

  mayDescribeTopic(topic: string): boolean {
    return this.#rights.onTopic(this.#caller, 'Describe', topic);
  }

  get isAdministrator(): boolean {
    return this.#rights.mayAlterClusterConfigs(this.#caller);
  }

  refusal(needed: string): RegistryRefusal {
    return new RegistryRefusal(
      'forbidden',
      `${quoted(this.#caller.principal)} needs the right ${needed}. Ask an administrator for that access rule.`,
    );
  }

  refusalOn(right: SubjectRight, subject: string): RegistryRefusal {
    return this.refusal(
      `${right} on the topic ${quoted(topicOfSubject(subject))} for the subject ${quoted(subject)}`,
    );
  }

  require(right: SubjectRight, subject: string): void {
    if (!this.may(right, subject)) throw this.refusalOn(right, subject);
  }

  requireAdministrator(): void {
    if (!this.isAdministrator) throw this.refusal('AlterConfigs on the cluster');
  }

  /** Follows an alias. The caller needs the right on both subjects, so an alias gives no access to its target. */
  target(state: RegistryState, right: SubjectRight, subject: string): string {
    this.require(right, subject);
    const target = aliasTarget(state, subject);
    if (target === subject || this.may(right, target)) return target;
    throw this.refusal(`${right} on the subject for which ${quoted(subject)} is an alias`);
  }
}
