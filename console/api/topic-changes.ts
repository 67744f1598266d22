/** Creating and deleting topics, their settings, and their number of partitions. */
import { Type } from 'typebox';

import { closed, epochMs, epochMsInput, schema, type Schema } from './schema.ts';
import { shownTopicId } from './writing/shown-history.ts';

const force = Type.Optional(
  Type.Boolean({
    description: 'Also change a topic that a Kubernetes resource owns. Without it, that gets 409.',
  }),
);
const partitionCount = (description: string): Type.TInteger =>
  Type.Integer({ minimum: 1, maximum: 100_000, description });
const settings = Type.Record(Type.String(), Type.String({ maxLength: 32_000 }), {
  propertyNames: { maxLength: 249 },
  description: 'Values by their Kafka names, such as retention.ms.',
});

export interface TopicCreation {
  readonly name: string;
  readonly partitionCount?: number;
  readonly replicationFactor?: number;
  readonly settings?: Record<string, string>;
}

export const topicCreationSchema: Schema<TopicCreation> = schema(
  Type.Object(
    {
      name: Type.String({ minLength: 1, maxLength: 249 }),
      partitionCount: Type.Optional(partitionCount('By default, num.partitions of the brokers.')),
      replicationFactor: Type.Optional(
        Type.Integer({ minimum: 1, maximum: 32_767, description: 'By default, that of the brokers.' }),
      ),
      settings: Type.Optional(settings),
    },
    closed,
  ),
);

export interface TopicIdentity {
  readonly name: string;
  readonly topicId: string;
}

export const topicIdentitySchema: Schema<TopicIdentity> = schema(
  Type.Object({ name: Type.String(), topicId: Type.String() }),
);

export interface TopicDeletion {
  readonly force?: boolean;
  readonly topicId?: string;
}

export const topicDeletionSchema: Schema<TopicDeletion> = schema(
  Type.Object({ force, topicId: shownTopicId }, closed),
);

export interface TopicDefaults {
  readonly partitionCount?: number | undefined;
  readonly replicationFactor?: number | undefined;
}

export const topicDefaultsSchema: Schema<TopicDefaults> = schema(
  Type.Object({
    partitionCount: Type.Optional(Type.Integer()),
    replicationFactor: Type.Optional(Type.Integer()),
  }),
);

/** The settings of topics, groups and brokers all have these fields. */
export interface SettingHelp {
  readonly description?: string | undefined;
  readonly choices?: string[] | undefined;
}

export const settingHelpFields: {
  readonly description: Type.TOptional<Type.TString>;
  readonly choices: Type.TOptional<Type.TArray<Type.TString>>;
} = {
  description: Type.Optional(
    Type.String({ description: 'The description that the broker gives, as plain text.' }),
  ),
  choices: Type.Optional(
    Type.Array(Type.String(), { description: 'The valid values, if they are a few words.' }),
  ),
};

export interface TopicSetting extends SettingHelp {
  readonly name: string;
  readonly value?: string;
  readonly defaultValue?: string;
  readonly isOverridden: boolean;
  readonly isMirrored?: boolean;
}

export interface TopicSettings {
  readonly settings: TopicSetting[];
}

export const topicSettingsSchema: Schema<TopicSettings> = schema(
  Type.Object({
    settings: Type.Array(
      Type.Object({
        name: Type.String(),
        value: Type.Optional(Type.String({ description: 'Missing if it has none, or is secret.' })),
        defaultValue: Type.Optional(
          Type.String({ description: 'What applies without an override, if that is known.' }),
        ),
        ...settingHelpFields,
        isOverridden: Type.Boolean({ description: 'The topic has a value of its own.' }),
        isMirrored: Type.Optional(
          Type.Boolean({ description: 'True if only the mirror of the topic may change it.' }),
        ),
      }),
      { description: 'Sorted by name.' },
    ),
  }),
);

export interface TopicSettingsChange {
  readonly set?: Record<string, string>;
  readonly reset?: string[];
  readonly force?: boolean;
}

export const topicSettingsChangeSchema: Schema<TopicSettingsChange> = schema(
  Type.Object(
    {
      set: Type.Optional(settings),
      reset: Type.Optional(
        Type.Array(Type.String({ maxLength: 249 }), {
          description: 'Settings that get their default again.',
        }),
      ),
      force,
    },
    closed,
  ),
);

export interface PartitionWish {
  readonly count: number;
  readonly drainUntilMs?: number | undefined;
}

const wish = {
  count: partitionCount('A higher number grows the topic. A divisor folds it. The old number undoes a fold.'),
  drainUntilMs: Type.Optional(
    epochMsInput('For a fold: when the records that are left in closed partitions are deleted.'),
  ),
};

export const partitionWishSchema: Schema<PartitionWish> = schema(Type.Object(wish, closed));

export interface PartitionCountChange extends PartitionWish {
  readonly approvedGroups?: string[];
  readonly force?: boolean;
  readonly topicId?: string;
}

export const partitionCountChangeSchema: Schema<PartitionCountChange> = schema(
  Type.Object(
    {
      ...wish,
      approvedGroups: Type.Optional(
        Type.Array(Type.String({ maxLength: 32_767 }), {
          description:
            'A fold begins only if this names each Kafka Streams application that reads the topic.',
        }),
      ),
      force,
      topicId: shownTopicId,
    },
    closed,
  ),
);

export interface PartitionCountPlan {
  readonly kind: 'grow' | 'fold' | 'undo';
  readonly from: number;
  readonly to: number;
  readonly isFinal: boolean;
  readonly effects: string[];
  readonly obstacles: string[];
  readonly groups: { readonly groupId: string; readonly needsApproval: boolean }[];
  readonly goneAtMs?: number;
  readonly readersWithoutGroup?: { readonly clientId: string; readonly user: string }[];
  readonly hasAllReaders?: boolean;
}

export const partitionPlanSchema: Schema<PartitionCountPlan> = schema(
  Type.Object({
    kind: Type.Enum(['grow', 'fold', 'undo']),
    from: Type.Integer(),
    to: Type.Integer(),
    isFinal: Type.Boolean({ description: 'The change cannot be undone, or deletes records early.' }),
    effects: Type.Array(Type.String(), { description: 'Sentences about the consequences.' }),
    obstacles: Type.Array(Type.String(), { description: 'Why the change would be refused.' }),
    groups: Type.Array(Type.Object({ groupId: Type.String(), needsApproval: Type.Boolean() }), {
      description: 'The groups that a fold affects.',
    }),
    goneAtMs: Type.Optional(epochMs('When the partitions that a fold closes are empty.')),
    readersWithoutGroup: Type.Optional(
      Type.Array(Type.Object({ clientId: Type.String(), user: Type.String() }), {
        description: 'Clients such as Spark jobs. It is missing if the change is no risk to them.',
      }),
    ),
    hasAllReaders: Type.Optional(Type.Boolean({ description: 'False if some of them may be missing.' })),
  }),
);
