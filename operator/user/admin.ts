/** The requests of the User controller to the brokers. Each may be repeated, and rejects with BrokerRefusal or BrokersUnavailableError. */
import type { AccessRule, UserQuotas } from '../api/v1alpha1/user.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';
import type { UserOwner } from './owner.ts';

export interface UserAdmin {
  /** Returns undefined if no owner is stored. */
  owner(cluster: ObjectKey, user: string): Promise<UserOwner | undefined>;
  /** `undefined` deletes the owner. Brokers of an older release do not keep it. */
  setOwner(cluster: ObjectKey, user: string, owner: UserOwner | undefined): Promise<void>;
  hasPassword(cluster: ObjectKey, user: string): Promise<boolean>;
  /** `undefined` deletes the password, which closes the connections that have used it. */
  setPassword(cluster: ObjectKey, user: string, password: string | undefined): Promise<void>;
  /** Certificates with an invalid id are refused, and their connections are closed. */
  setCertificateId(cluster: ObjectKey, id: string, isValid: boolean): Promise<void>;
  /** Replaces all rules of the principal. Returns false if the cluster has no authorizer. */
  setAccess(cluster: ObjectKey, principal: string, rules: readonly AccessRule[]): Promise<boolean>;
  /** Replaces all quotas of the user. */
  setQuotas(cluster: ObjectKey, user: string, quotas: UserQuotas): Promise<void>;
}
