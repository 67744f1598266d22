/** BrokerCluster: brokers with their volumes, and the addresses that clients connect to. */
import {
  type CelRule,
  type Field,
  fields,
  flag,
  int32,
  integerMap,
  type IntegerMap,
  keyedList,
  optional,
  quantity,
  set,
  settings,
  type Settings,
  stringMap,
  type StringMap,
  text,
  time,
  word,
} from '../schema.ts';
import { autoscaleRule, type AutoscaleSpec, autoscaleSpec } from './autoscale.ts';
import {
  type BrokerCounts,
  brokerCounts,
  resources,
  type ResourcesSpec,
  template,
  type TemplateSpec,
  zones,
} from './broker-spec.ts';
import {
  type BucketSpec,
  bucketSpec,
  cloneCloudRule,
  type CloneSpec,
  cloneSpec,
  pointPattern,
  type BackupProgressStatus,
  backupProgressStatus,
  type RestoreStatus,
  restoreStatus,
} from './bucket.ts';
import { type DeletionPolicy, deletionPolicy, observedGeneration, paused } from './common.ts';
import { type UserNamespace, userNamespaces } from './user.ts';
import { type BalanceStatus, balanceStatus, type WorkStatus, workStatus } from './work.ts';
import { type Condition, conditions, type WaitStatus, waitStatus } from './conditions.ts';
import { type ConsoleSpec, consoleSpec, type ConsoleStatus, consoleStatus } from './console.ts';
import {
  ipFamilyFields,
  ipFamilyRule,
  type IpFamilySpec,
  listener,
  type ListenerSpec,
  type ListenerStatus,
  listenerStatus,
} from './listener.ts';
import { oidcRules } from './oidc.ts';
import {
  schemaRegistryRules,
  type SchemaRegistrySpec,
  schemaRegistrySpec,
  type SchemaRegistryStatus,
  schemaRegistryStatus,
} from './schema-registry.ts';
import { type SecuritySpec, securitySpec, type SecurityStatus, securityStatus } from './security.ts';

export interface StorageSpec {
  readonly size: string | number;
  readonly maxSize?: string | number;
  readonly className?: string;
  readonly volumeAttributesClassName?: string;
  readonly labels?: StringMap;
  readonly annotations?: StringMap;
  readonly migrate: boolean;
  readonly deletionPolicy: DeletionPolicy;
}

export interface BrokerClusterSpec extends IpFamilySpec {
  readonly replicas: number;
  readonly autoscale?: AutoscaleSpec;
  readonly remove?: readonly number[];
  readonly voters?: number;
  readonly updateWindows?: readonly string[];
  readonly updateByZone?: boolean;
  readonly updateMaxUnavailable?: number;
  readonly updateApproval?: 'Automatic' | 'Manual';
  readonly featureLevels?: IntegerMap;
  readonly image?: string;
  readonly imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  readonly storage: StorageSpec;
  readonly bucket?: BucketSpec;
  readonly restoreFrom?: string;
  readonly restoreFromBucket?: string;
  readonly cloneFrom?: CloneSpec;
  readonly zones?: readonly string[];
  readonly allowedNamespaces?: readonly string[];
  readonly userNamespaces?: readonly UserNamespace[];
  readonly replaceLostAfterSeconds: number;
  readonly podDisruptionBudget?: boolean;
  readonly resources?: ResourcesSpec;
  readonly config?: Settings;
  readonly listeners: readonly ListenerSpec[];
  readonly clusterDomain?: string;
  readonly security?: SecuritySpec;
  readonly schemaRegistry?: SchemaRegistrySpec;
  readonly console?: ConsoleSpec;
  readonly template?: TemplateSpec;
  readonly terminationGracePeriodSeconds: number;
  readonly paused: boolean;
}

/**
 * - `Joining`: it is new in the cluster.
 * - `CatchingUp`: it starts, or copies what it has missed.
 * - `Restarting`: its pod ends, and another one follows.
 * - `Leaving`: its data goes to the other brokers, because the cluster shrinks.
 * - `Lost`: its volume was on a node that no longer exists.
 */
export type BrokerState = 'Joining' | 'Serving' | 'CatchingUp' | 'Restarting' | 'Leaving' | 'Lost';

export interface BrokerStatus {
  readonly id: number;
  readonly pod: string;
  readonly pool?: string;
  readonly state?: BrokerState;
  readonly node?: string;
  readonly zone?: string;
  readonly volumeClaim?: string;
  readonly volumeSize?: string;
  readonly version?: string;
  readonly ready: boolean;
  readonly diskProblem?: boolean;
  readonly voter?: boolean;
  readonly leaders?: number;
  readonly replicas?: number;
  readonly notInSync?: number;
  readonly adminUrl?: string;
}

export interface BrokerClusterStatus extends BrokerCounts {
  readonly observedGeneration?: number;
  readonly voters?: number;
  readonly notInSync?: number;
  readonly clusterId?: string;
  readonly usedAnnotations?: StringMap;
  readonly version?: string;
  readonly operatorVersion?: string;
  readonly featureLevels?: IntegerMap;
  readonly restorePointTime?: string;
  readonly oldestRestorePointTime?: string;
  readonly restore?: RestoreStatus;
  readonly backupProgress?: readonly BackupProgressStatus[];
  readonly work?: WorkStatus;
  readonly balance?: BalanceStatus;
  readonly brokers?: readonly BrokerStatus[];
  readonly listeners?: readonly ListenerStatus[];
  readonly security?: SecurityStatus;
  readonly schemaRegistry?: SchemaRegistryStatus;
  readonly console?: ConsoleStatus;
  readonly wait?: WaitStatus;
  readonly conditions?: readonly Condition[];
}

/** Settings that the operator derives from other fields of the spec, or that a broker keeps on its volume. */
const reservedSettings: CelRule = {
  rule: "self.all(k, !(k in ['listeners', 'advertised.listeners', 'listener.security.protocol.map', 'inter.broker.listener.name', 'admin.listener', 'log.dir', 'log.dirs', 'node.id', 'broker.id', 'broker.rack', 'process.roles', 'controller.listener.names', 'controller.quorum.bootstrap.servers', 'controller.quorum.voters']))",
  message:
    'listeners, addresses, folders, ids and racks of the brokers are set by the operator: see spec.listeners, spec.storage and spec.zones',
};

/** These could lock out brokers and the operator, or let a client pass as one of them. */
const reservedSecuritySettings: CelRule = {
  rule: "self.all(k, !(k in ['authorizer.class.name', 'super.users', 'security.inter.broker.protocol', 'ssl.transition', 'ssl.client.auth', 'ssl.client.certificate.ids', 'ssl.principal.mapping.rules'] || k.startsWith('ssl.keystore.') || k.startsWith('ssl.truststore.') || k.startsWith('admin.') && k != 'admin.listener'))",
  message:
    'certificates, identities and authorization are set by the operator: see spec.listeners and spec.security',
};

/** A day, a time and a duration, such as `Sat 02:00/4h`. */
export const updateWindowPattern =
  '^(Daily|Mon|Tue|Wed|Thu|Fri|Sat|Sun) ([01][0-9]|2[0-3]):[0-5][0-9]/([1-9]|1[0-9]|2[0-4])h$';

export const brokerClusterSpec: Field<BrokerClusterSpec> = fields<BrokerClusterSpec>(
  {
    replicas: int32({
      description:
        'The number of brokers outside of BrokerPools. With 3 or more, the failure of one broker loses no data. If it is 0, and there are no brokers in pools, the cluster stops and keeps its volumes.',
      default: 1,
      minimum: 0,
      maximum: 1000,
    }),
    autoscale: optional(autoscaleSpec),
    remove: optional(
      set(int32({ description: 'The id of a broker.', minimum: 1 }), {
        description:
          'Brokers that are removed first in a scale-down. If omitted, those of the fullest zones. New brokers never get these ids.',
        maxItems: 1000,
      }),
    ),
    voters: optional(
      int32({
        description:
          'Maximum number of brokers that vote in the metadata quorum (KRaft). If omitted, 5. Voters change one at a time, without a restart.',
        minimum: 1,
        maximum: 9,
      }),
    ),
    updateWindows: optional(
      set(
        text({
          description: 'Day (Mon to Sun, or Daily), start time in UTC and duration, such as Sat 02:00/4h.',
          pattern: updateWindowPattern,
          maxLength: 32,
        }),
        {
          description:
            'Maintenance windows: the times at which healthy brokers may be restarted for an update. If omitted, at any time. Repairs and kubectl rollout restart do not wait.',
          maxItems: 32,
        },
      ),
    ),
    updateByZone: optional(
      flag({
        description:
          'Whether all brokers of a zone may restart at the same time for an update, if nothing becomes unavailable. If omitted, updateMaxUnavailable decides.',
      }),
    ),
    updateMaxUnavailable: optional(
      int32({
        description:
          'Maximum number of brokers that restart at the same time in a rolling update, if no partition becomes unavailable. If omitted, one, or a whole zone with updateByZone.',
        minimum: 1,
        maximum: 1000,
      }),
    ),
    updateApproval: optional(
      word(['Automatic', 'Manual'], {
        description:
          'Manual: healthy brokers are restarted for an update only after you have approved it. The condition Ready has the annotation to set.',
      }),
    ),
    featureLevels: optional(
      integerMap(32_767, {
        description:
          'Levels of features by name, such as metadata.version. They change when all brokers run the image of the spec. Other features keep their level, so that an update can be rolled back.',
      }),
    ),
    image: optional(
      text({
        description: 'The image of the brokers. If omitted, the image of the operator.',
        maxLength: 512,
        minLength: 1,
      }),
    ),
    imagePullPolicy: optional(
      word(['Always', 'IfNotPresent', 'Never'], {
        description: 'When a node pulls the image. If omitted, Kubernetes decides by the tag.',
      }),
    ),
    storage: fields<StorageSpec>(
      {
        size: quantity({
          description: 'The size of each broker’s volume, such as 100Gi. It can be expanded.',
          default: '10Gi',
        }),
        maxSize: optional(
          quantity({
            description:
              'A volume that is more than 75 % full is expanded by at least half, up to this size. So is one that is too small for a restore from the bucket. If omitted, the condition StorageHasRoom only warns.',
          }),
        ),
        className: optional(
          text({
            description:
              'The storage class. If omitted, the default class of the Kubernetes cluster. An existing volume keeps its class, unless migrate is true.',
            minLength: 1,
          }),
        ),
        volumeAttributesClassName: optional(
          text({
            description: 'The VolumeAttributesClass, such as one with more IOPS. It can change at any time.',
            minLength: 1,
          }),
        ),
        labels: optional(stringMap({ description: 'Labels added to the PersistentVolumeClaims.' })),
        annotations: optional(stringMap({ description: 'Annotations added to the PersistentVolumeClaims.' })),
        migrate: flag({
          description:
            'True replaces brokers whose volume has another class or is larger than size and maxSize, one after the other. Each new broker first copies the data.',
          default: false,
        }),
        deletionPolicy: deletionPolicy('the volumes'),
      },
      {
        description: 'The volumes for the logs of the brokers.',
        default: {},
      },
    ),
    bucket: optional(bucketSpec),
    restoreFrom: optional(
      text({
        description:
          'A BrokerBackup of a cluster with this name. A new cluster starts with its data. It has no effect on a cluster that has started.',
        minLength: 1,
      }),
    ),
    restoreFromBucket: optional(
      text({
        description:
          'A new cluster with empty volumes starts from the newest restore point in the bucket. The value is auto, latest or the id of a cluster; CLUSTER@NUMBER names an older point. CLUSTER@timestamp:2026-11-29T10:00:00Z and CLUSTER@duration:3d choose the newest point at or before a time, and CLUSTER may be latest. The values auto and latest need a bucket with only one cluster, and auto begins empty if the bucket has none. The brokers wait for a confirmation if the writer of the point is alive, or is another BrokerCluster. The field has no effect on a cluster that has started.',
        pattern: pointPattern,
      }),
    ),
    cloneFrom: optional(cloneSpec),
    zones: optional(zones('any zone')),
    allowedNamespaces: optional(
      set(text({ description: 'A namespace, or * for all.', minLength: 1, maxLength: 63 }), {
        description:
          'Other namespaces whose Topics, ConsumerGroups and Schemas may refer to this cluster. Unless userNamespaces limits them, they can take over, change and delete any topic.',
        maxItems: 256,
      }),
    ),
    userNamespaces: optional(userNamespaces),
    replaceLostAfterSeconds: int32({
      description:
        'Seconds after which a broker gets an empty volume if its own was on a node that no longer exists. It then replicates its data from the other brokers.',
      default: 1800,
      minimum: 0,
    }),
    podDisruptionBudget: optional(
      flag({
        description:
          'With false, the cluster has no PodDisruptionBudget, so node drains may stop several brokers at once. If omitted, it has one.',
      }),
    ),
    resources: optional(resources),
    config: optional(
      settings({
        description:
          'Settings of the brokers by their Kafka names, such as log.retention.hours: strings or integers; true and false need quotes. Dynamic settings change without a restart; others restart the broker.',
        maxProperties: 256,
        rules: [reservedSettings, reservedSecuritySettings],
      }),
    ),
    listeners: keyedList(listener, {
      description:
        'The listeners for clients. In a cluster without security, brokers and the operator use the first one of type Internal.',
      default: [{ name: 'internal', type: 'Internal', port: 9092 }],
      maxItems: 8,
      minItems: 1,
      keys: ['name'],
      rules: [
        { rule: "self.exists(l, l.type == 'Internal')", message: 'one listener must be of type Internal' },
        {
          rule: 'self.all(l, self.filter(m, m.port == l.port).size() == 1)',
          message: 'two listeners have the same port',
        },
        {
          rule: 'self.all(l, !has(l.route) || self.exists_one(m, has(m.route) && (m.route.host == l.route.host || m.route.brokerHost == l.route.brokerHost)))',
          message: 'two listeners have the same route.host or route.brokerHost',
        },
        { rule: 'self.all(l, l.port != 9644)', message: 'port 9644 is that of the admin endpoint' },
        {
          rule: 'self.all(l, l.port != 9642 && l.port != 9643)',
          message: 'ports 9642 and 9643 are for the brokers themselves',
        },
      ],
    }),
    clusterDomain: optional(
      text({
        description:
          'The DNS domain of the Kubernetes cluster, such as cluster.local. With it, listeners of type Internal advertise fully qualified domain names, and their certificate has these names. If omitted, the names end in .svc.',
        maxLength: 128,
        pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$',
      }),
    ),
    ...ipFamilyFields('the Services of the brokers and the console'),
    security: optional(securitySpec),
    schemaRegistry: optional(schemaRegistrySpec),
    console: optional(consoleSpec),
    template: optional(template),
    terminationGracePeriodSeconds: int32({
      description: 'Seconds that a broker may take to shut down.',
      default: 60,
      minimum: 10,
      maximum: 3600,
    }),
    paused,
  },
  {
    description: 'The desired state of the brokers.',
    rules: [
      {
        rule: "!has(self.console) || self.listeners.all(l, l.name != 'console' || l.type == 'Internal')",
        message: 'the Service of a listener named console would have the name of the Service of spec.console',
      },
      {
        rule: '!has(self.restoreFromBucket) || has(self.bucket) && !has(self.restoreFrom)',
        message: 'restoreFromBucket needs spec.bucket, and excludes restoreFrom',
      },
      {
        rule: '!has(self.cloneFrom) || !has(self.restoreFrom) && (has(self.bucket) || self.replicas <= 1)',
        message: 'cloneFrom excludes restoreFrom, and needs spec.bucket for more than one broker',
      },
      {
        rule: '!has(self.autoscale) || !has(self.cloneFrom) || has(self.bucket)',
        message: 'a clone needs spec.bucket for autoscale',
      },
      cloneCloudRule,
      ...schemaRegistryRules,
      ...oidcRules,
      ipFamilyRule,
      autoscaleRule,
    ],
  },
);

const broker: Field<BrokerStatus> = fields<BrokerStatus>(
  {
    id: int32({ description: 'The id of the broker, stored on its volume.' }),
    pod: text({ description: 'The pod that it runs in.' }),
    pool: optional(text({ description: 'The BrokerPool that it belongs to.', maxLength: 63 })),
    state: optional(
      word<BrokerState>(['Joining', 'Serving', 'CatchingUp', 'Restarting', 'Leaving', 'Lost'], {
        description:
          'Joining: it is new. CatchingUp: it starts, or replicates what it has missed. Restarting: another pod follows, or the pod waits for a node. Leaving: its data goes to the other brokers. Lost: its volume was on a node that no longer exists.',
      }),
    ),
    node: optional(text({ description: 'The node that the pod is on.' })),
    zone: optional(text({ description: 'The zone of that node.', maxLength: 63 })),
    volumeClaim: optional(text({ description: 'The PersistentVolumeClaim with its data.' })),
    volumeSize: optional(text({ description: 'The current size of the volume.', maxLength: 32 })),
    version: optional(text({ description: 'The version that it runs.', maxLength: 63 })),
    ready: flag({ description: 'Whether the pod is ready, so that Services send clients to it.' }),
    diskProblem: optional(
      flag({ description: 'True while its disk takes no writes, because it is full or has failed.' }),
    ),
    voter: optional(flag({ description: 'Whether it votes in the metadata quorum.' })),
    leaders: optional(int32({ description: 'The number of partitions that it leads.' })),
    replicas: optional(int32({ description: 'The number of its replicas.' })),
    notInSync: optional(int32({ description: 'The number of its replicas that are not in sync.' })),
    adminUrl: optional(text({ description: 'The URL of its admin endpoint.', maxLength: 512 })),
  },
  { description: 'A broker.' },
);

export const brokerClusterStatus: Field<BrokerClusterStatus> = fields<BrokerClusterStatus>(
  {
    observedGeneration,
    ...brokerCounts,
    voters: optional(int32({ description: 'The number of brokers that vote in the metadata quorum.' })),
    notInSync: optional(int32({ description: 'The number of replicas that are not in sync.' })),
    clusterId: optional(text({ description: 'The Kafka cluster id.', maxLength: 63 })),
    usedAnnotations: optional(
      stringMap({
        description:
          'The last values of caudal.dev/begin-anew and caudal.dev/restore-from-bucket that are used up. They do not apply to a later loss.',
      }),
    ),
    version: optional(
      text({ description: 'The version that all brokers run. Empty while they differ.', maxLength: 63 }),
    ),
    operatorVersion: optional(
      text({
        description: 'The version of the operator that last reconciled the cluster completely.',
        maxLength: 63,
      }),
    ),
    featureLevels: optional(
      integerMap(32_767, {
        description: 'The level of each feature that the brokers know. A feature with level 0 is off.',
      }),
    ),
    restorePointTime: optional(time({ description: 'Time of the newest restore point in the bucket.' })),
    oldestRestorePointTime: optional(time({ description: 'The earliest time for a point-in-time restore.' })),
    restore: optional(restoreStatus),
    backupProgress: optional(backupProgressStatus),
    work: optional(workStatus),
    balance: optional(balanceStatus),
    brokers: optional(keyedList(broker, { description: 'The brokers.', maxItems: 1000, keys: ['pod'] })),
    listeners: optional(
      keyedList(listenerStatus, { description: 'Where clients connect.', maxItems: 9, keys: ['name'] }),
    ),
    security: optional(securityStatus),
    schemaRegistry: optional(schemaRegistryStatus),
    console: optional(consoleStatus),
    wait: optional(waitStatus),
    conditions: optional(conditions),
  },
  { description: 'The observed state of the brokers.' },
);
