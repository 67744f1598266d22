/** The requests of the Schema controller to the brokers. `operator/kafka/schema-admin.ts` sends them. */
import type { ConfigUpdateJson, SchemaRequestJson } from '../../common/admin-api/schema-registry.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';

/** The operations of Confluent's API that the controller uses, in the form in which brokers forward them to each other. */
export type SubjectRequest = { readonly subject: string } & (
  | { readonly operation: 'listVersions' | 'deleteSubject' | 'getConfig' | 'deleteConfig' }
  | { readonly operation: 'setConfig'; readonly body: ConfigUpdateJson }
  | {
      readonly operation: 'lookUp' | 'register' | 'checkCompatibility';
      readonly body: SchemaRequestJson;
      readonly query?: { readonly verbose: boolean };
    }
);

export interface SubjectResponse {
  /** As in HTTP. */
  readonly status: number;
  readonly body: unknown;
}

/** Methods reject with BrokersUnavailableError or BrokerRefusal. */
export interface SchemaAdmin {
  send(cluster: ObjectKey, request: SubjectRequest): Promise<SubjectResponse>;
  /** Returns the namespace of the Topic resource that manages the topic. The brokers know it even if Kubernetes has lost the resource. */
  namespaceOfTopic(cluster: ObjectKey, topic: string): Promise<string | undefined>;
  /** Returns the namespace whose Schema manages the subject, or has retained it. */
  namespaceOfSubject(cluster: ObjectKey, subject: string): Promise<string | undefined>;
  setNamespaceOfSubject(cluster: ObjectKey, subject: string, namespace: string | undefined): Promise<void>;
  /** Returns `NAMESPACE/NAME` of the Schema that has managed the subject while another one named it too. */
  holderOfSubject(cluster: ObjectKey, subject: string): Promise<string | undefined>;
  setHolderOfSubject(cluster: ObjectKey, subject: string, holder: string | undefined): Promise<void>;
}
