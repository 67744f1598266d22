/** The dialogs that download, write again and destroy the kept records of one topic. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { KeptPlaceGap, TopicKeptRecords } from '../../../api/kept/kept-records.ts';
import { apiUrl, request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Checkbox } from '../../ui/controls.tsx';
import { ConfirmByName, Dialog } from '../../ui/dialog.tsx';
import { plural } from '../../ui/format.ts';
import { Loading, Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';

export interface KeptDialogProps {
  readonly topic: TopicKeptRecords;
  readonly onClose: () => void;
  /** The action has done only a part. The page shows that until the next action. */
  readonly onPartial: (title: string, gaps: readonly KeptPlaceGap[]) => void;
}

export const KeptGaps = ({ title, gaps }: { title: string; gaps: readonly KeptPlaceGap[] }): JSX.Element => (
  <Notice tone="warn" title={title}>
    {gaps.map(({ place, problem }) => (
      <div key={place + problem}>
        {place}: {problem}
      </div>
    ))}
  </Notice>
);

interface ReadingProps extends Omit<KeptDialogProps, 'onPartial'> {
  readonly title: string;
  readonly label: string;
  /** The command that goes on although records are missing, without its topic. */
  readonly command: string;
  readonly toProduce?: boolean;
  readonly run: (includeUndecided: boolean) => Promise<void>;
  readonly children: ComponentChildren;
}

/** Reads all records first. So missing rights and unreadable records show before the action begins. */
function ReadingDialog(props: ReadingProps): JSX.Element {
  const { topic, title, label, command, toProduce = false, run, onClose, children } = props;
  const [includeUndecided, setIncludeUndecided] = useState(false);
  const { data, error } = usePoll('GET /topics/:topic/kept-records/count', {
    params: { topic: topic.name },
    query: { topicId: topic.topicId, toProduce },
    everyMs: 0,
  });
  const count = data ? data.committed + (includeUndecided ? data.undecided : 0) : 0;
  const disabled = count === 0 || data?.gaps.length !== 0;
  // Several topics may have had this name, and a name may begin like a flag.
  const flags = `--id=${topic.topicId}${includeUndecided ? ' --include-undecided' : ''}`;
  const line = `${command} ${flags} ${topic.name.startsWith('-') ? '-- ' : ''}${topic.name}`;
  const submit = {
    label: data ? `${label} ${plural(count, 'record')}` : label,
    run: () => run(includeUndecided),
    disabled,
  };
  return (
    <Dialog title={title} onClose={onClose} submit={submit}>
      {children}
      {error && <Notice tone="bad">{error.message}</Notice>}
      {!error && !data && <Loading label="Reading the records" />}
      {data && data.aborted > 0 && <p>Left out: {plural(data.aborted, 'record')} of aborted transactions.</p>}
      {data && data.undecided > 0 && (
        <Checkbox
          label={`Include ${plural(data.undecided, 'record')} of transactions whose outcome is unknown`}
          value={includeUndecided}
          onChange={setIncludeUndecided}
        />
      )}
      {data && data.gaps.length > 0 && (
        <>
          <KeptGaps title="Records may be missing" gaps={data.gaps} />
          <p>
            Try again later. To go on without them, run <code>{line}</code>.
          </p>
        </>
      )}
    </Dialog>
  );
}

export function KeptDownloadDialog({ topic, onClose }: KeptDialogProps): JSX.Element {
  const { name, topicId } = topic;
  const run = async (includeUndecided: boolean): Promise<void> => {
    const href = apiUrl('GET /topics/:topic/kept-records/export', {
      params: { topic: name },
      query: { topicId, includeUndecided },
    });
    Object.assign(document.createElement('a'), { href, download: '' }).click();
  };
  return (
    <ReadingDialog
      {...{ topic, run, onClose }}
      title="Download the kept records"
      label="Download"
      command="caudal kept export --format json"
    >
      <p>
        The file has each record once, as a line of JSON.{' '}
        <code>caudal produce --format json --keep-partition</code> reads it.
      </p>
    </ReadingDialog>
  );
}

export function KeptProduceDialog({ topic, onClose, onPartial }: KeptDialogProps): JSX.Element {
  const { name, topicId, fingerprint } = topic;
  const run = async (includeUndecided: boolean): Promise<void> => {
    const { produced, gaps, failure } = await request('POST /topics/:topic/kept-records/produce', {
      params: { topic: name },
      body: { topicId, fingerprint, includeUndecided },
    });
    const all = failure === undefined ? gaps : [...gaps, { place: name, problem: failure }];
    if (all.length === 0) toast(`Wrote ${plural(produced, 'record')} to ${name}.`, 'good');
    else onPartial(`Wrote ${plural(produced, 'record')} to ${name}, but perhaps not all`, all);
  };
  return (
    <ReadingDialog
      {...{ topic, run, onClose }}
      title="Produce the kept records again"
      label="Produce"
      toProduce
      command="caudal kept produce --allow-missing"
    >
      <p>
        Each lost record goes to the end of its own partition of {name}, and consumers get it again. In a
        compacted topic, it is left out if its key may have a newer value or a tombstone.{' '}
        <code>caudal kept produce --dry-run</code> shows what is left out.
      </p>
      <p>The records stay kept. If you repeat this, they can be written a second time.</p>
    </ReadingDialog>
  );
}

export function KeptDestroyDialog({ topic, onClose, onPartial }: KeptDialogProps): JSX.Element {
  const { name, topicId, fingerprint, ranges } = topic;
  const run = async (): Promise<void> => {
    const { gaps } = await request('POST /topics/:topic/kept-records/destroy', {
      params: { topic: name },
      body: { topicId, fingerprint },
    });
    if (gaps.length === 0) toast(`Destroyed the kept records of ${name}.`, 'good');
    else onPartial(`Records of ${name} may still be kept`, gaps);
  };
  return (
    <ConfirmByName
      title="Destroy the kept records"
      name={name}
      label="Destroy records"
      run={run}
      onClose={onClose}
    >
      <p>
        This destroys {plural(ranges.length, 'range')} of records now. They may be the last copy. The log
        stays as it is. A download has the records of transactions whose outcome is unknown only if you have
        included them.
      </p>
      {ranges.some(({ isInBucket }) => isInBucket) && (
        <p>Older restore points that have them can then no longer bring back this topic.</p>
      )}
      <p>
        The same records may still be in the cluster of a mirror, in restore points, in exported files, in
        snapshots, and in old versions of a bucket with versioning.
      </p>
    </ConfirmByName>
  );
}
