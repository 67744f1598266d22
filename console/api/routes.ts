/**
 * Every route of the HTTP API, with the types of its request and its answer. Paths are below /api/v1.
 *
 * The compiler checks both sides against this table: the schemas and handlers of the server, and the calls of the page. The table has
 * only types, so the page loads no schema.
 */
import type {
  AccessDecision,
  AccessQuestion,
  AccessRule,
  AccessRules,
  CallerLogin,
  NewAccessRules,
  OwnRights,
  OwnRightsQuery,
} from './access.ts';
import type { ClientListing, TopicClients } from '../../common/admin-api/client-description.ts';
import type { BrokerDetail, BrokerSettingValues, ClusterBrokers } from './brokers.ts';
import type { ClientQuery, ClientSummaries } from './clients.ts';
import type { ClusterSummary } from './cluster.ts';
import type { KeptTopics, Undeletion } from './deleted-topics.ts';
import type { GroupDetail, GroupList } from './groups.ts';
import type {
  KeptChoice,
  KeptCountQuery,
  KeptDestroyBody,
  KeptDestroyed,
  KeptHint,
  KeptProduceBody,
  KeptProduced,
  KeptRecordCount,
  KeptRecordList,
  KeptTopicQuery,
} from './kept/kept-records.ts';
import type {
  MirrorDetail,
  MirrorPlanQuestion,
  MirrorStepPlan,
  MirrorStepResult,
  MirrorSummaries,
  MirrorTopicChoice,
} from './mirrors.ts';
import type { ClusterOverview } from './overview.ts';
import type {
  ContentCheck,
  ContentVerdict,
  Deliveries,
  ProduceBody,
  ResendBody,
  SampleQuery,
  SubjectList,
  SubjectSchema,
} from './writing/produce.ts';
import type {
  DeadLetterList,
  DeadLetterQuery,
  QueueSettingList,
  QueueSettingsChange,
  SendBackBody,
  SentBack,
} from './queues.ts';
import type { ClientQuota, ClientQuotas } from './quotas.ts';
import type { DeletionPreview, DeletionQuestion, RecordDeletion } from './writing/record-deletion.ts';
import type {
  ExportQuery,
  ExportResult,
  PageQuery,
  PreviewQuery,
  RecordPage,
  ScanLine,
  SearchQuery,
  TopicRecord,
} from './records.ts';
import type {
  DraftVerdict,
  IdentifiedSchema,
  LevelChange,
  RegistrySubjects,
  RegistrySummary,
  SavedSchema,
  SchemaDeletion,
  SchemaDraft,
  SchemaIdQuery,
  SubjectDetail,
  SubjectVersionDetail,
  TopicSchemas,
  VersionDifference,
  VersionPair,
} from './registry.ts';
import type { ChangedOffsets, OffsetsChange, ResetPreview, ResetQuery } from './resets.ts';
import type { Credentials, Session, SignOnRequest, SignOnStart } from './session.ts';
import type { Timeline, TimelineQuery } from './timeline.ts';
import type {
  PartitionCountChange,
  PartitionCountPlan,
  PartitionWish,
  TopicCreation,
  TopicDefaults,
  TopicDeletion,
  TopicIdentity,
  TopicSettings,
  TopicSettingsChange,
} from './topic-changes.ts';
import type { TopicDetail, TopicList } from './topics.ts';
import type { NewPassword, NewUser, UserList } from './users.ts';

/**
 * The name of a route is its method and its path. The path gives the path parameters. A route may take a `query` and a `body`, and has
 * one of three kinds of answer:
 *
 * - `response`: one JSON value. `void` means status 204.
 * - `line`: a stream with one JSON value in each line.
 * - `file`: bytes that the browser saves or shows, and that the page does not read.
 */
export interface ApiRoutes {
  'GET /openapi.json': { file: true };
  'GET /export-results/:receipt': { response: ExportResult };

  'GET /session': { response: Session };
  'POST /session': { body: Credentials; response: Session };
  'DELETE /session': { response: void };
  'POST /session/oidc': { body: SignOnRequest; response: SignOnStart };

  'GET /cluster': { response: ClusterSummary };
  'GET /overview': { response: ClusterOverview };
  'GET /brokers': { response: ClusterBrokers };
  'GET /brokers/:broker': { response: BrokerDetail };
  'GET /brokers/:broker/settings': { response: BrokerSettingValues };

  'GET /topics': { response: TopicList };
  'POST /topics': { body: TopicCreation; response: TopicIdentity };
  'GET /topics/:topic': { response: TopicDetail };
  'DELETE /topics/:topic': { query: TopicDeletion; response: void };
  'GET /topics/:topic/settings': { response: TopicSettings };
  'PATCH /topics/:topic/settings': { body: TopicSettingsChange; response: void };
  'GET /topics/:topic/partition-plan': { query: PartitionWish; response: PartitionCountPlan };
  'PUT /topics/:topic/partition-count': { body: PartitionCountChange; response: PartitionCountPlan };
  'GET /topics/:topic/timeline': { query: TimelineQuery; response: Timeline };

  'GET /topic-defaults': { response: TopicDefaults };
  'GET /deleted-topics': { response: KeptTopics };
  'POST /deleted-topics/:topicId/undelete': { body: Undeletion; response: TopicIdentity };
  'DELETE /deleted-topics/:topicId': { response: void };

  'GET /kept-records': { query: KeptTopicQuery; response: KeptRecordList };
  'GET /kept-records/hint': { query: KeptTopicQuery; response: KeptHint };
  'GET /topics/:topic/kept-records/count': { query: KeptCountQuery; response: KeptRecordCount };
  'GET /topics/:topic/kept-records/export': { query: KeptChoice; file: true };
  'POST /topics/:topic/kept-records/produce': { body: KeptProduceBody; response: KeptProduced };
  'POST /topics/:topic/kept-records/destroy': { body: KeptDestroyBody; response: KeptDestroyed };

  'GET /topics/:topic/records': { query: PageQuery; response: RecordPage };
  'POST /topics/:topic/records': { body: ProduceBody; response: Deliveries };
  'POST /topics/:topic/records/check': { body: ContentCheck; response: ContentVerdict };
  'POST /topics/:topic/records/resend': { body: ResendBody; response: Deliveries };
  'GET /topics/:topic/records/deletion-preview': { query: DeletionQuestion; response: DeletionPreview };
  'POST /topics/:topic/records/delete': { body: RecordDeletion; response: void };
  'GET /topics/:topic/records/search': { query: SearchQuery; line: ScanLine };
  'GET /topics/:topic/records/tail': { query: SearchQuery; line: ScanLine };
  'GET /topics/:topic/records/export': { query: ExportQuery; file: true };
  'GET /topics/:topic/partitions/:partition/records/:offset': { query: PreviewQuery; response: TopicRecord };
  'GET /topics/:topic/partitions/:partition/records/:offset/key': { file: true };
  'GET /topics/:topic/partitions/:partition/records/:offset/value': { file: true };

  'GET /subjects': { response: SubjectList };
  'GET /subjects/:subject': { query: SampleQuery; response: SubjectSchema };

  'GET /registry': { response: RegistrySummary };
  'PUT /registry/level': { body: LevelChange; response: void };
  'GET /registry/subjects': { response: RegistrySubjects };
  'GET /registry/subjects/:subject': { response: SubjectDetail };
  'DELETE /registry/subjects/:subject': { query: SchemaDeletion; response: void };
  'PUT /registry/subjects/:subject/level': { body: LevelChange; response: void };
  'DELETE /registry/subjects/:subject/level': { response: void };
  'GET /registry/subjects/:subject/difference': { query: VersionPair; response: VersionDifference };
  'POST /registry/subjects/:subject/check': { body: SchemaDraft; response: DraftVerdict };
  'POST /registry/subjects/:subject/versions': { body: SchemaDraft; response: SavedSchema };
  'GET /registry/subjects/:subject/versions/:version': { response: SubjectVersionDetail };
  'DELETE /registry/subjects/:subject/versions/:version': { query: SchemaDeletion; response: void };
  'GET /registry/schemas/:id/subjects': { query: SchemaIdQuery; response: IdentifiedSchema };
  'GET /topics/:topic/schemas': { response: TopicSchemas };

  'GET /groups': { response: GroupList };
  'GET /groups/:group': { response: GroupDetail };
  'DELETE /groups/:group': { response: void };
  'GET /groups/:group/reset-preview': { query: ResetQuery; response: ResetPreview };
  'PATCH /groups/:group/offsets': { body: OffsetsChange; response: ChangedOffsets };
  'DELETE /groups/:group/offsets/:topic': { response: void };
  'GET /groups/:group/settings': { response: QueueSettingList };
  'PATCH /groups/:group/settings': { body: QueueSettingsChange; response: void };
  'GET /groups/:group/dead-letters': { query: DeadLetterQuery; response: DeadLetterList };
  'POST /groups/:group/dead-letters/send-back': { body: SendBackBody; response: SentBack };

  'GET /clients': { query: ClientQuery; response: ClientSummaries };
  'GET /clients/:client': { response: ClientListing };
  'GET /topics/:topic/clients': { response: TopicClients };

  'GET /mirrors': { response: MirrorSummaries };
  'GET /mirrors/:mirror': { response: MirrorDetail };
  'POST /mirrors/:mirror/plan': { body: MirrorPlanQuestion; response: MirrorStepPlan };
  'POST /mirrors/:mirror/pause': { body: MirrorTopicChoice; response: MirrorStepResult };
  'POST /mirrors/:mirror/resume': { body: MirrorTopicChoice; response: MirrorStepResult };
  'POST /mirrors/:mirror/promote': { body: MirrorTopicChoice; response: MirrorStepResult };
  'POST /mirrors/:mirror/stop': { body: MirrorTopicChoice; response: MirrorStepResult };

  'GET /access/rules': { response: AccessRules };
  'POST /access/rules': { body: NewAccessRules; response: void };
  'DELETE /access/rules': { query: AccessRule; response: void };
  'GET /access/decision': { query: AccessQuestion; response: AccessDecision };
  'GET /access/own-rights': { query: OwnRightsQuery; response: OwnRights };
  'GET /access/login': { response: CallerLogin };
  'GET /access/users': { response: UserList };
  'POST /access/users': { body: NewUser; response: void };
  'PUT /access/users/:user/password': { body: NewPassword; response: void };
  'DELETE /access/users/:user': { response: void };
  'GET /access/quotas': { response: ClientQuotas };
  'PUT /access/quotas': { body: ClientQuota; response: void };
}
