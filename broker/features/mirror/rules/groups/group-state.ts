// Derives the state of a mirror's group from its members and commits in both clusters. Programs may rely on the names of the states.
//
//   copied      The group has no members in either cluster. Its offsets follow the source cluster.
//   at-source   It has members in the source cluster. Its offsets follow.
//   waiting     Members want to join here, and are held back. The message says why.
//   moved       It has members or commits here, and no members in the source cluster.
//   on-both     It has members in both clusters, so records may be processed twice.
//   moved-back  It has committed here, and now has members only in the source cluster. Its local commits stay.
//   unknown     The source cluster does not answer for the group.

export type MirrorGroupState =
  | 'copied'
  | 'at-source'
  | 'waiting'
  | 'moved'
  | 'on-both'
  | 'moved-back'
  | 'unknown';

export interface GroupFacts {
  readonly sourceMembers: number;
  /** True if members read the topics of the mirror in this cluster. */
  readonly runsHere: boolean;
  readonly hasLocalCommits: boolean;
}

export interface ExplainedGroupState {
  readonly state: MirrorGroupState;
  /** Empty if the state needs no action. */
  readonly message: string;
}

export function mirrorGroupStateOf({
  sourceMembers,
  runsHere,
  hasLocalCommits,
}: GroupFacts): ExplainedGroupState {
  if (sourceMembers === 0) return { state: runsHere || hasLocalCommits ? 'moved' : 'copied', message: '' };
  if (runsHere) {
    const message =
      'The group has members in both clusters, so records may be processed twice. Stop those of one cluster.';
    return { state: 'on-both', message };
  }
  if (!hasLocalCommits) return { state: 'at-source', message: '' };
  const message =
    'The group has committed here, and copied offsets never replace that. Delete its offsets here to follow the source cluster again.';
  return { state: 'moved-back', message };
}

export const membersAtSourceReason = (members: number): string =>
  `The group has ${members === 1 ? '1 member' : `${members} members`} in the source cluster. It starts here when the last one has left.`;
