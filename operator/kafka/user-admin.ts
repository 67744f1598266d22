/** Sends the requests of the User controller. It reads first, so an unchanged User adds nothing to the metadata log or the audit log. */
import { certificateIdsConfig } from '../../common/base/certificate-id.ts';
import { userOwnerConfigPrefix } from '../../common/protocol/operator-memory.ts';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { describeAcls } from '../../client/admin/acls.ts';
import type { Cluster } from '../../client/cluster.ts';
import { alterConfigs, type ConfigEntry, describeConfigs } from '../../client/admin/configs.ts';
import { ApiError } from '../../client/errors.ts';
import { alterQuotas, describeQuotas } from '../../client/admin/quotas.ts';
import {
  deleteScramCredential,
  describeScramCredentials,
  setScramCredential,
} from '../../client/admin/scram-credentials.ts';
import type { AccessRule, UserQuotas } from '../api/v1alpha1/user.ts';
import { aclsOf } from '../runtime/access/acls.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';
import type { UserAdmin } from '../user/admin.ts';
import { ownerText, parseOwner, type UserOwner } from '../user/owner.ts';
import { replaceAcls } from './acl-replacement.ts';
import type { BrokerAccess } from './broker-access.ts';
import { withBrokerErrors } from './failures.ts';

const allBrokers = { type: 'broker', name: '' } as const;

export class KafkaUserAdmin implements UserAdmin {
  readonly #access: Pick<BrokerAccess, 'of'>;

  constructor(access: Pick<BrokerAccess, 'of'>) {
    this.#access = access;
  }

  owner(cluster: ObjectKey, user: string): Promise<UserOwner | undefined> {
    return this.#ask(cluster, async (kafka) =>
      parseOwner((await settingOf(kafka, userOwnerConfigPrefix + user))?.value ?? ''),
    );
  }

  setOwner(cluster: ObjectKey, user: string, owner: UserOwner | undefined): Promise<void> {
    const name = userOwnerConfigPrefix + user;
    const change =
      owner === undefined
        ? { set: new Map(), remove: [name] }
        : { set: new Map([[name, ownerText(owner)]]), remove: [] };
    return this.#ask(cluster, async (kafka) => {
      // Some older brokers store an unknown name, and hide its value. Each reconciliation would write it again.
      if (owner !== undefined && (await settingOf(kafka, name))?.value === null) return;
      try {
        await alterConfigs(kafka, allBrokers, change);
      } catch (error) {
        // Other older brokers refuse the name. The User works with its status until they are upgraded.
        if (!(error instanceof ApiError && error.code === errorCode.INVALID_CONFIG)) throw error;
      }
    });
  }

  hasPassword(cluster: ObjectKey, user: string): Promise<boolean> {
    return this.#ask(cluster, async (kafka) => (await describeScramCredentials(kafka, [user])).length > 0);
  }

  setPassword(cluster: ObjectKey, user: string, password: string | undefined): Promise<void> {
    return this.#ask(cluster, async (kafka) => {
      const mechanism = 'SCRAM-SHA-512';
      await (password === undefined
        ? deleteScramCredential(kafka, { user, mechanism })
        : setScramCredential(kafka, nodeCryptography, { user, mechanism, password }));
      // An adopted user may have a second password, which nobody manages.
      await deleteScramCredential(kafka, { user, mechanism: 'SCRAM-SHA-256' });
    });
  }

  setCertificateId(cluster: ObjectKey, id: string, isValid: boolean): Promise<void> {
    const change = {
      set: new Map(),
      remove: [],
      [isValid ? 'append' : 'subtract']: new Map([[certificateIdsConfig, id]]),
    };
    return this.#ask(cluster, async (kafka) => {
      // A revocation is always sent: no later reconciliation would correct a stale read.
      if (isValid && (await settingOf(kafka, certificateIdsConfig))?.value?.split(',').includes(id)) return;
      await alterConfigs(kafka, allBrokers, change);
    });
  }

  setAccess(cluster: ObjectKey, principal: string, rules: readonly AccessRule[]): Promise<boolean> {
    return this.#ask(cluster, async (kafka) => {
      try {
        const wanted = rules.flatMap((rule) => aclsOf(principal, rule));
        await replaceAcls(kafka, await describeAcls(kafka, { principal }), wanted);
        return true;
      } catch (error) {
        if (error instanceof ApiError && error.code === errorCode.SECURITY_DISABLED) return false;
        throw error;
      }
    });
  }

  setQuotas(cluster: ObjectKey, user: string, quotas: UserQuotas): Promise<void> {
    const wanted = {
      producer_byte_rate: quotas.producerByteRate,
      consumer_byte_rate: quotas.consumerByteRate,
      request_percentage: quotas.requestPercentage,
      controller_mutation_rate: quotas.controllerMutationRate,
    };
    return this.#ask(cluster, async (kafka) => {
      const present = await describeQuotas(kafka, { user });
      if (Object.entries(wanted).some(([key, value]) => present.get(key) !== value))
        await alterQuotas(kafka, { user }, wanted);
    });
  }

  #ask<T>(cluster: ObjectKey, work: (kafka: Cluster) => Promise<T>): Promise<T> {
    return withBrokerErrors(() => work(this.#access.of(cluster).kafka));
  }
}

async function settingOf(kafka: Cluster, name: string): Promise<ConfigEntry | undefined> {
  const described = await describeConfigs(kafka, allBrokers.type, [allBrokers.name], {
    keys: [name],
    rejectsErrors: true,
  });
  return described.get(allBrokers.name)?.find((entry) => entry.name === name);
}
