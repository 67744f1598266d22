/** The dialogs that change a compatibility level, and that delete a subject or a version. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { SubjectLevel } from '../../../api/registry.ts';
import { request } from '../../data/api.ts';
import { SelectField } from '../../ui/controls.tsx';
import { ConfirmByName, Dialog } from '../../ui/dialog.tsx';
import { Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';

const meanings: Readonly<Record<SubjectLevel, string>> = {
  BACKWARD: 'A new version must read the records of the latest one. Upgrade consumers first.',
  BACKWARD_TRANSITIVE: 'A new version must read the records of all earlier ones. Upgrade consumers first.',
  FORWARD: 'The latest version must read the records of a new one. Upgrade producers first.',
  FORWARD_TRANSITIVE: 'All earlier versions must read the records of a new one. Upgrade producers first.',
  FULL: 'A new version and the latest one must read each other’s records.',
  FULL_TRANSITIVE: 'A new version and all earlier ones must read each other’s records.',
  NONE: 'Any valid schema is accepted. A new version may break consumers.',
};

const levels = Object.keys(meanings) as SubjectLevel[];

interface LevelProps {
  /** Without a subject, the dialog changes the default level. */
  readonly subject?: string;
  readonly ownLevel: string | undefined;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

export function LevelDialog({ subject, ownLevel, onDone, onClose }: LevelProps): JSX.Element {
  const [level, setLevel] = useState<SubjectLevel | 'default'>(
    levels.find((one) => one === ownLevel) ?? (subject === undefined ? 'BACKWARD' : 'default'),
  );
  const options = [
    ...(subject === undefined ? [] : [{ value: 'default' as const, label: 'The default level' }]),
    ...levels.map((value) => ({ value, label: value })),
  ];
  const run = async (): Promise<void> => {
    if (level === 'default')
      await request('DELETE /registry/subjects/:subject/level', { params: { subject: subject! } });
    else if (subject === undefined) await request('PUT /registry/level', { body: { level } });
    else await request('PUT /registry/subjects/:subject/level', { params: { subject }, body: { level } });
    toast('Changed the level.', 'good');
    onDone();
  };
  return (
    <Dialog
      title={subject === undefined ? 'Change the default level' : 'Change the level'}
      onClose={onClose}
      submit={{ label: 'Save', run }}
    >
      <p>
        The level decides which new versions are accepted. Existing versions stay.
        {subject === undefined && ' The default level applies to all subjects that have none of their own.'}
      </p>
      <SelectField
        label="Compatibility level"
        value={level}
        options={options}
        hint={
          level === 'default' ? 'The subject follows its context, or else the registry.' : meanings[level]
        }
        onChange={setLevel}
      />
    </Dialog>
  );
}

interface DeletionProps {
  readonly subject: string;
  /** Without a version, the dialog deletes the whole subject. */
  readonly version?: number;
  readonly permanent: boolean;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

export function SchemaDeleteDialog({
  subject,
  version,
  permanent,
  onDone,
  onClose,
}: DeletionProps): JSX.Element {
  const target = version === undefined ? 'the subject' : `version ${version}`;
  const run = async (): Promise<void> => {
    const query = { permanent };
    if (version === undefined)
      await request('DELETE /registry/subjects/:subject', { params: { subject }, query });
    else {
      const params = { subject, version: String(version) };
      await request('DELETE /registry/subjects/:subject/versions/:version', { params, query });
    }
    toast(`Deleted ${target}${permanent ? ' permanently' : ''}.`, 'good');
    onDone();
  };
  return (
    <ConfirmByName
      title={`Delete ${target}${permanent ? ' permanently' : ''}`}
      name={subject}
      label={permanent ? 'Delete permanently' : `Delete ${version === undefined ? 'subject' : 'version'}`}
      run={run}
      onClose={onClose}
    >
      {permanent ? (
        <Notice tone="warn">
          This cannot be undone. Consumers can no longer decode records with{' '}
          {version === undefined ? 'its schemas' : 'this schema'}, unless another subject has the same id.
        </Notice>
      ) : (
        <p>
          Producers no longer find {version === undefined ? 'its versions' : 'this version'}, and new versions
          are not compared with {version === undefined ? 'them' : 'it'}. Consumers can still decode old
          records.
        </p>
      )}
    </ConfirmByName>
  );
}
