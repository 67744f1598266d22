// The actions of AlterMirror that change a mirror itself: create, alter, start and delete.
//
// The first mirror of a cluster finalizes `caudal.mirror.version`. So every node must support mirrors, and a node without this support
// cannot join later. A deletion removes all state of the mirror, so that the level can return to 0.

import type { AlterMirrorRequest } from '../../../../../common/protocol/generated/alter-mirror.ts';
import { sourceFileSetting } from '../../../../../common/protocol/mirror/source-connection.ts';
import type { ConfigValues } from '../../../../core/metadata/configs.ts';
import { deletionOf, isDeleted } from '../../../../core/metadata/deleted-topics.ts';
import { levelRecord, mirrorVersion } from '../../../../core/metadata/features.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import {
  haltNote,
  type MirrorImage,
  mirrorNoteRecord,
  mirrorSettingRecord,
  mirrorsIn,
  missingSecretNote,
  missingSecretsOf,
  releasedTopicNote,
  wasReleased,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { isMirrored } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { isInternalTopic } from '../../../../core/metadata/topic-name.ts';
import { storedTopics } from '../../../../core/metadata/topics.ts';
import { missingSecretsMessage } from '../control/mirror-remarks.ts';
import { type TopicOfMirror, topicsOfMirror } from '../control/mirror-reports.ts';
import { compiledPattern, isTopicName } from '../control/topic-selection.ts';
import { mirrorSettingsProblem, settingsLimitsOf } from '../mirror-settings-check.ts';
import { isSecretMirrorSetting } from '../../../../core/config/tables/mirror-settings-table.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';
import { listItems } from '../name-selection.ts';
import { fileSupportProblem } from '../source-file.ts';
import { supportProblem } from '../../../../core/controller/feature-update.ts';
import {
  accepted,
  haltRecords,
  type MirrorDecision,
  type MirrorOrder,
  refused,
  stateRecord,
} from './mirror-decision.ts';

/** Each mirror has connections and a survey of its own. */
const mirrorsMax = 100;

/** These settings decide which servers get the secrets of a mirror, and who can read them on the way. */
const recipientSettings = [
  'bootstrap.servers',
  'sasl.oauthbearer.token.endpoint.url',
  'security.protocol',
  'sasl.mechanism',
  'ssl.truststore.certificates',
  'ssl.endpoint.identification.algorithm',
  'ssl.server.name',
];

export function settingsAfter(before: ConfigValues, { configs }: AlterMirrorRequest): ConfigValues {
  const after = new Map(before);
  for (const { name, value } of configs) {
    if (value === null) after.delete(name);
    else after.set(name, value);
  }
  return after;
}

export const changedSettings = (before: ConfigValues, after: ConfigValues): string[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));

const settingRecords = (mirror: string, before: ConfigValues, after: ConfigValues): MetadataRecord[] =>
  changedSettings(before, after).map((name) => mirrorSettingRecord(mirror, name, after.get(name) ?? null));

export const namesSourceFile = ({ configs }: AlterMirrorRequest): boolean =>
  configs.some(({ name, value }) => name === sourceFileSetting && value !== null);

function settingsRefusal(order: MirrorOrder, after: ConfigValues): MirrorDecision | undefined {
  const { configs } = order.request;
  if (new Set(configs.map(({ name }) => name)).size < configs.length)
    return refused('INVALID_REQUEST', 'Each setting must appear at most once.');
  const problem =
    mirrorSettingsProblem(after, settingsLimitsOf(order.configs.brokerConfig(order.image))) ??
    (namesSourceFile(order.request) ? fileSupportProblem(order.image) : undefined);
  return problem === undefined ? undefined : refused('INVALID_CONFIG', problem);
}

export function decideCreation(order: MirrorOrder, existing: MirrorImage | undefined): MirrorDecision {
  const { image, request, voterIds } = order;
  const settings = settingsAfter(new Map(), request);
  const refusal = settingsRefusal(order, settings);
  if (refusal !== undefined) return refusal;
  if (existing !== undefined) {
    if (changedSettings(existing.settings, settings).length === 0) return accepted([]);
    const advice = 'Change it with `caudal mirror alter`.';
    return refused('DUPLICATE_RESOURCE', `The mirror ${request.name} exists with other settings. ${advice}`);
  }
  const problem = supportProblem(image, { feature: mirrorVersion, maxVersionLevel: 1 }, voterIds);
  if (problem !== undefined)
    return refused('UNSUPPORTED_VERSION', `A mirror needs ${mirrorVersion} on all nodes. ${problem}`);
  if (mirrorsIn(image).length >= mirrorsMax)
    return refused('POLICY_VIOLATION', `A cluster may have at most ${mirrorsMax} mirrors.`);
  const feature = image.features.has(mirrorVersion) ? [] : [levelRecord(mirrorVersion, 1)];
  return accepted([...feature, ...settingRecords(request.name, new Map(), settings)]);
}

export function decideAlteration(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const { request } = order;
  const before = mirror.settings;
  const after = settingsAfter(before, request);
  const refusal = settingsRefusal(order, after);
  if (refusal !== undefined) return refusal;
  const given = new Set(request.configs.map(({ name }) => name));
  // Otherwise a person who does not know a stored password could have it sent to a server of their own.
  const recipient = recipientSettings.find((name) => after.get(name) !== before.get(name));
  const kept = [...after.keys()].filter((name) => isSecretMirrorSetting(name) && !given.has(name));
  if (recipient !== undefined && kept.length > 0)
    return refused(
      'INVALID_CONFIG',
      `A change of ${recipient} must also set these again: ${kept.join(', ')}.`,
    );
  const supplied = missingSecretsOf(mirror).filter((name) => given.has(name) || after.has(sourceFileSetting));
  return accepted([
    ...settingRecords(mirror.name, before, after),
    ...supplied.map((name) => mirrorNoteRecord(mirror.name, missingSecretNote(name), null)),
  ]);
}

/** Adds names and patterns to `topics.include`. The mirror creates the topics when it finds them in the source cluster. */
export function decideStart(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const items = [...new Set(order.request.topics)];
  if (items.length === 0)
    return refused('INVALID_REQUEST', 'start needs the topics that the mirror should add.');
  const names = items.filter(isTopicName);
  for (const item of items) {
    const refusal = isTopicName(item) ? startRefusal(order, mirror, item) : patternRefusal(item);
    if (refusal !== undefined) return refusal;
  }
  const missing = missingSecretsOf(mirror);
  if (missing.length > 0) return refused('INVALID_CONFIG', missingSecretsMessage(missing));
  const settings = withIncluded(mirror.settings, items);
  const refusal = settingsRefusal(order, settings);
  if (refusal !== undefined) return refusal;
  const { selectsTopic } = mirrorSettingsOf(settings);
  const excluded = names.find((name) => !selectsTopic(name));
  if (excluded !== undefined)
    return refused(
      'INVALID_CONFIG',
      `topics.exclude matches ${excluded}. Change it with \`caudal mirror alter\`.`,
    );
  // A released topic has left the mirror, and was then deleted here. Only its name, and no pattern, lets the mirror create it again.
  const released = names.filter((name) => wasReleased(mirror, name));
  const records = [
    ...settingRecords(mirror.name, mirror.settings, settings),
    ...released.map((name) => mirrorNoteRecord(mirror.name, releasedTopicNote(name), null)),
    // A person who moves one application at a time adds the next topics after the last promotion. A pause stays.
    ...(mirror.notes.get(haltNote) === 'ended' ? haltRecords(mirror, null) : []),
  ];
  return accepted(records, { topics: names });
}

function startRefusal({ image }: MirrorOrder, mirror: MirrorImage, name: string): MirrorDecision | undefined {
  if (isInternalTopic(name)) return refused('INVALID_TOPIC_EXCEPTION', `${name} is an internal topic.`);
  const topic = image.topics.visibleByName.get(name);
  if (topic === undefined) return undefined;
  if (!isMirrored(topic)) {
    const advice =
      'Clients may have written it. Fail back with `caudal mirror start`, which shows the records that it would remove.';
    return refused('TOPIC_ALREADY_EXISTS', `The topic ${name} exists in this cluster. ${advice}`);
  }
  const owner = topic.mirror!.mirror;
  return owner === mirror.name
    ? undefined
    : refused('TOPIC_ALREADY_EXISTS', `The mirror ${owner} copies the topic ${name}.`);
}

function patternRefusal(item: string): MirrorDecision | undefined {
  const pattern = compiledPattern(item);
  if (pattern.kind === 'invalid') return refused('INVALID_REQUEST', pattern.problem);
  // The pattern must come out of a list unchanged: it has no comma that splits it, and does not swallow the next item.
  const isOneItem = listItems(`${item},next`)[0] === item;
  return isOneItem
    ? undefined
    : refused('INVALID_REQUEST', 'Give each topic or pattern by itself, not in a list with commas.');
}

function withIncluded(settings: ConfigValues, items: readonly string[]): ConfigValues {
  const text = settings.get('topics.include');
  // The default includes all topics.
  if (text === undefined) return settings;
  const included = new Set([...listItems(text), ...items]);
  const isSame = included.size === new Set(listItems(text)).size;
  return isSame ? settings : new Map([...settings, ['topics.include', [...included].join(',')]]);
}

/**
 * A replica that is in sync has applied all cuts, and has the reset marker. Any other one may lack both, or may still have the log of a purged
 * topic with the same id. Only the state of the mirror repairs that if it is elected.
 */
function absentReplicas(topic: TopicOfMirror): string[] {
  const name = isDeleted(topic) ? deletionOf(topic).name : topic.name;
  return topic.partitions.flatMap(({ replicas, isr, eligibleLeaderReplicas }, index) =>
    replicas
      .filter((id) => replicas.length > 1 && !isr.includes(id) && !eligibleLeaderReplicas.includes(id))
      .map((id) => `The replica of ${name}-${index} on broker ${id}`),
  );
}

export function decideDeletion({ image }: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const { name, settings, notes } = mirror;
  const topics = topicsOfMirror(storedTopics(image.topics), name);
  const mirrored = topics.filter(isMirrored);
  const visible = mirrored.filter((topic) => !isDeleted(topic)).map((topic) => topic.name);
  if (visible.length > 0) {
    const advice = `Run \`caudal mirror promote ${name}\` or \`caudal mirror stop ${name}\` first, and wait for its end.`;
    const message = `The mirror still has ${visible.length} mirrored topic(s), such as ${visible[0]}. ${advice}`;
    return refused('POLICY_VIOLATION', message, { topics: visible });
  }
  // An undelete would otherwise open a partition to clients that has no reset marker.
  if (mirrored.length > 0) {
    const topic = deletionOf(mirrored[0]!).name;
    return refused(
      'POLICY_VIOLATION',
      `The topic ${topic} was deleted before its failover had ended. Purge or undelete it first.`,
    );
  }
  const absent = topics.flatMap(absentReplicas);
  if (absent.length > 0) {
    const advice = 'Start that broker and wait until it is in sync, or move its replicas to other brokers.';
    const message = `${absent[0]} is not in sync, and may still need the state of the mirror. ${advice}`;
    return refused('POLICY_VIOLATION', message);
  }
  return accepted([
    ...topics.map((topic) => stateRecord(topic)),
    ...[...notes.keys()].map((note) => mirrorNoteRecord(name, note, null)),
    ...settingRecords(name, settings, new Map()),
  ]);
}
