// The settings of a mirror, as typed values. `mirror-settings-table.ts` has their names and defaults.

import { type Endpoint, isConnectable } from '../../../../common/port/network.ts';
import type { CodedAcl } from '../../../../common/protocol/acl-codes.ts';
import { isForwardingOn } from '../../../../common/protocol/mirror/forward-setting.ts';
import { type ConfigValue, parseStoredValue } from '../../../core/config/config-value.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import { isInternalTopic, metadataTopicName } from '../../../core/metadata/topic-name.ts';
import { type AclRule, matchesAclRules, parseAclRules } from './acl-rules.ts';
import { mirrorSettingDefinitions } from '../../../core/config/tables/mirror-settings-table.ts';
import { isSelected, listItems, NameList } from './name-selection.ts';

export interface MirrorSettings {
  /** `bootstrap.servers` */
  readonly bootstrapServers: readonly string[];
  /** `topics.include` and `topics.exclude` */
  readonly selectsTopic: (name: string) => boolean;
  /** Like `selectsTopic`, but undefined if the patterns need too many steps for this name. */
  readonly topicSelection: (name: string) => boolean | undefined;
  /** The selected topics that `topics.include` gives by name. */
  readonly namedTopics: readonly string[];
  /** `groups.include` and `groups.exclude` */
  readonly selectsGroup: (groupId: string) => boolean;
  /** False if `acls.include` is empty. */
  readonly copiesAcls: boolean;
  /** `acls.include` and `acls.exclude`. Undefined if the patterns need too many steps for this ACL. */
  readonly aclSelection: (acl: CodedAcl) => boolean | undefined;
  /** `caudal.forward.writes` */
  readonly forwardsWrites: boolean;
  /** `caudal.rate.bytes`: the bytes that the whole mirror copies in a second. Infinity without a limit. */
  readonly rateBytes: number;
  /** `caudal.promote.quiet.ms`: a promotion waits until the source cluster has had only forwarded writes for this time. */
  readonly promoteQuietMs: number;
  /** `caudal.groups.wait.ms`: the members of a group wait this long while the source cluster does not answer for that group. */
  readonly groupsWaitMs: number;
  /** `caudal.sync.interval.ms`: the time between two copies of topics, settings, ACLs and the offsets of groups. */
  readonly syncIntervalMs: number;
}

/** Parses `host:port` or `[address]:port`. Like Kafka's clients, it ignores a prefix such as `SASL_SSL://`. */
export function sourceEndpoint(address: string): Endpoint | undefined {
  const [, name, inBrackets, port] =
    /^(?:\w+:\/\/)?(?:([\w.-]+)|\[([\w:.%]+)\]):(\d{1,5})$/.exec(address) ?? [];
  const endpoint = { host: name ?? inBrackets ?? '', port: Number(port) };
  return isConnectable(endpoint) ? endpoint : undefined;
}

/** A value that this release rejects has the effect of the default. */
function valueOf(values: ConfigValues, name: string): ConfigValue | undefined {
  const definition = mirrorSettingDefinitions.get(name)!;
  const parse = (text: string | null | undefined): ConfigValue | undefined =>
    typeof text === 'string' ? parseStoredValue(definition, text).value : undefined;
  return parse(values.get(name)) ?? parse(definition.default);
}

const itemsOf = (values: ConfigValues, name: string): string[] =>
  listItems(String(valueOf(values, name) ?? ''));

function nameListOf(items: readonly string[]): NameList {
  const list = NameList.parse(items);
  return list.kind === 'valid' ? list.value : NameList.empty();
}

function aclRulesOf(values: ConfigValues, name: string): readonly AclRule[] {
  const rules = parseAclRules(String(valueOf(values, name)));
  return rules.kind === 'valid' ? rules.value : [];
}

/** The state of the source's brokers would be wrong here. */
const isBrokerState = (name: string): boolean =>
  isInternalTopic(name) || name === metadataTopicName || name === '__remote_log_metadata';

function topicSettings(
  values: ConfigValues,
): Pick<MirrorSettings, 'selectsTopic' | 'topicSelection' | 'namedTopics'> {
  const items = itemsOf(values, 'topics.include');
  const included = nameListOf(items);
  // Providers and tools name their own topics with two underscores, such as __amazon_msk_canary.
  const includedOnPurpose = nameListOf(items.filter((item) => item.startsWith('__')));
  const excluded = nameListOf(itemsOf(values, 'topics.exclude'));
  const topicSelection = (name: string): boolean | undefined =>
    !isBrokerState(name) && isSelected(name.startsWith('__') ? includedOnPurpose : included, excluded, name);
  const selectsTopic = (name: string): boolean => topicSelection(name) === true;
  return { selectsTopic, topicSelection, namedTopics: included.plainNames.filter(selectsTopic) };
}

function aclSettings(values: ConfigValues): Pick<MirrorSettings, 'copiesAcls' | 'aclSelection'> {
  const included = aclRulesOf(values, 'acls.include');
  const excluded = aclRulesOf(values, 'acls.exclude');
  const aclSelection = (acl: CodedAcl): boolean | undefined => {
    const isIncluded = matchesAclRules(included, acl);
    if (isIncluded !== true) return isIncluded;
    const isExcluded = matchesAclRules(excluded, acl);
    return isExcluded === undefined ? undefined : !isExcluded;
  };
  return { copiesAcls: included.length > 0, aclSelection };
}

function parseSettings(values: ConfigValues): MirrorSettings {
  const includedGroups = nameListOf(itemsOf(values, 'groups.include'));
  const excludedGroups = nameListOf(itemsOf(values, 'groups.exclude'));
  const rateBytes = Number(valueOf(values, 'caudal.rate.bytes'));
  return {
    bootstrapServers: itemsOf(values, 'bootstrap.servers'),
    ...topicSettings(values),
    selectsGroup: (groupId) => isSelected(includedGroups, excludedGroups, groupId) === true,
    ...aclSettings(values),
    forwardsWrites: isForwardingOn(values),
    rateBytes: rateBytes < 0 ? Infinity : rateBytes,
    promoteQuietMs: Number(valueOf(values, 'caudal.promote.quiet.ms')),
    groupsWaitMs: Number(valueOf(values, 'caudal.groups.wait.ms')),
    syncIntervalMs: Number(valueOf(values, 'caudal.sync.interval.ms')),
  };
}

/** The metadata never changes a map of values, and requests ask for the settings. So patterns are compiled once for each map. */
const parsedSettings = new WeakMap<ConfigValues, MirrorSettings>();

export function mirrorSettingsOf(values: ConfigValues): MirrorSettings {
  const settings = parsedSettings.get(values) ?? parseSettings(values);
  parsedSettings.set(values, settings);
  return settings;
}
