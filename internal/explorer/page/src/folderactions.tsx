// The dialogs that export, import and delete a folder.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { ApiError, type FolderLine, streamLines, type Target, targetPath } from './api';
import { Dialog, ErrorPanel, formatCount, formatSize } from './components';
import { encodeEntry, encodeExport, type ImportFile, maxFileBytes, maxFolderKeys, parseImport } from './exportfile';
import { findBrokenJson } from './format';
import { formatKey, fromBase64, type Key, parentFolder, parseKey, toBase64 } from './keys';
import { type RequestState, useRequest } from './request';
import { navigate } from './route';
import type { Write } from './writes';
import { WriteSetReview } from './writeset';

type Props = { target: Target; folder: Key; onClose: () => void };

const dialogs = { Export: ExportFolder, Import: ImportFolder, Delete: DeleteFolder };

export function FolderActions({ target, folder }: Omit<Props, 'onClose'>) {
  const [action, setAction] = useState<keyof typeof dialogs>();
  const Content = action && dialogs[action];
  const onClose = () => setAction(undefined);
  return (
    <>
      <button onClick={() => setAction('Export')}>Export…</button>
      {!target.readOnly && <button onClick={() => setAction('Import')}>Import…</button>}
      {!target.readOnly && folder && <button onClick={() => setAction('Delete')}>Delete folder…</button>}
      {Content && (
        <Dialog
          title={action === 'Import' ? 'Import keys' : `${action} ${formatKey(folder) || 'all keys'}`}
          onClose={onClose}
        >
          <div class="write-set">
            <Content {...{ target, folder, onClose }} />
          </div>
        </Dialog>
      )}
    </>
  );
}

const tooLarge = (limit: string) =>
  new ApiError(
    'refused',
    `This folder has more than ${limit}. Choose a folder below it, or use etcdctl with --prefix.`,
  );

type FolderKey = NonNullable<FolderLine['keys']>[number];

// readFolder calls visit for each key of a folder at one revision, and returns that revision.
async function readFolder(
  { target, folder }: Props,
  endpoint: 'keys' | 'export',
  signal: AbortSignal,
  visit: (key: FolderKey) => void,
) {
  let count = 0;
  for await (const { keys = [], revision } of streamLines<FolderLine>(
    targetPath(target.id, endpoint),
    { prefix: toBase64(folder) },
    signal,
  )) {
    count += keys.length;
    if (count > maxFolderKeys) throw tooLarge(formatCount(maxFolderKeys, 'key'));
    for (const key of keys) visit(key);
    if (revision) return revision;
  }
  throw new ApiError('unavailable', 'The connection ended before the last key. Try again.');
}

function Reading({
  request: { failure },
  count,
  onClose,
}: {
  request: RequestState<unknown>;
  count: number;
  onClose: () => void;
}) {
  return (
    <>
      {failure && <ErrorPanel failure={failure} />}
      <p role="status">{failure ? 'Nothing was saved or changed.' : `${formatCount(count, 'key')} read…`}</p>
      <div class="buttons">
        <button onClick={onClose}>{failure ? 'Close' : 'Cancel'}</button>
      </div>
    </>
  );
}

const maxListedKeys = 200;

// buildExport assembles the file before it is offered, so that a failure never leaves a partial file.
async function buildExport(props: Props, signal: AbortSignal, onProgress: (count: number) => void) {
  const lines: string[] = [];
  const exported: string[] = [];
  const omitted: string[] = [];
  let length = 0;
  let leases = 0;
  const revision = await readFolder(props, 'export', signal, ({ key, bytes = '', masked, leased }) => {
    const line = encodeEntry(fromBase64(key), masked ? undefined : fromBase64(bytes));
    length += line.length;
    if (length > maxFileBytes) throw tooLarge(formatSize(maxFileBytes));
    if (leased && !masked) leases++;
    (masked ? omitted : exported).push(key);
    onProgress(lines.push(line));
  });
  const file = new Blob([encodeExport(props.folder, revision, lines)], { type: 'application/json' });
  if (file.size > maxFileBytes) throw tooLarge(formatSize(maxFileBytes));
  return { file, revision, exported, omitted, leases };
}

function ExportFolder(props: Props) {
  const { target, folder, onClose } = props;
  const [count, setCount] = useState(0);
  const request = useRequest((signal) => buildExport(props, signal, setCount), []);
  const { result } = request;
  const url = useMemo(() => (result ? URL.createObjectURL(result.file) : ''), [result]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  if (!result) return <Reading {...{ request, count, onClose }} />;
  const { file, revision, exported, omitted, leases } = result;
  const name = `${`${target.id}-${folder.slice(0, 100)}-${revision}`.replace(/[^\w.]+/g, '-')}.json`;
  return (
    <>
      <KeyList keys={exported} label={`at revision ${revision}`} />
      {omitted.length > 0 && <KeyList keys={omitted} label="with Secret data: the values are left out" />}
      {leases > 0 && (
        <p class="note">
          Leases are not exported: {formatCount(leases, 'key')} would not expire if an import creates{' '}
          {leases > 1 ? 'them' : 'it'}.
        </p>
      )}
      <div class="buttons">
        <button onClick={onClose}>Close</button>
        <a class="button main" href={url} download={name}>
          Download {formatSize(file.size)}
        </a>
      </div>
    </>
  );
}

function KeyList({ keys, label }: { keys: string[]; label: string }) {
  return (
    <details class="effect" open>
      <summary>
        {formatCount(keys.length, 'key')} {label}
      </summary>
      <ul tabIndex={0}>
        {keys.slice(0, maxListedKeys).map((key) => (
          <li key={key}>
            <p>
              <code>{formatKey(fromBase64(key))}</code>
            </p>
          </li>
        ))}
        {keys.length > maxListedKeys && (
          <li>
            <p class="quiet">and {(keys.length - maxListedKeys).toLocaleString('en')} more</p>
          </li>
        )}
      </ul>
    </details>
  );
}

function DeleteFolder(props: Props) {
  const { target, folder, onClose } = props;
  const [count, setCount] = useState(0);
  const request = useRequest(async (signal) => {
    const writes: Write[] = [];
    await readFolder(props, 'keys', signal, ({ key }) => setCount(writes.push({ key, delete: true })));
    return writes;
  }, []);
  if (!request.result) return <Reading {...{ request, count, onClose }} />;
  return (
    <>
      <p class="quiet">Only the listed keys are deleted. Keys that are created in the meantime stay.</p>
      <WriteSetReview
        target={target}
        writes={request.result}
        verb="Delete"
        onCancel={onClose}
        onApplied={() => navigate({ target: target.id, folder: parentFolder(folder) })}
      />
    </>
  );
}

function ImportFolder({ target, folder, onClose }: Props) {
  const [file, setFile] = useState<ImportFile>();
  const [problem, setProblem] = useState('');
  const [destination, setDestination] = useState('');
  const [writes, setWrites] = useState<Write[]>();
  const openFile = async (chosen?: File) => {
    setFile(undefined);
    setProblem('');
    if (!chosen) return;
    try {
      if (chosen.size > maxFileBytes) throw new Error(`The file is larger than ${formatSize(maxFileBytes)}.`);
      const parsed = parseImport(new Uint8Array(await chosen.arrayBuffer()));
      const isInFolder = parsed.entries.every(({ key }) => key.startsWith(folder));
      setDestination(formatKey(isInFolder ? parsed.prefix : folder));
      setFile(parsed);
    } catch (reason) {
      setProblem((reason as Error).message);
    }
  };
  const broken = useMemo(() => file?.entries.filter(({ value }) => findBrokenJson(value, false)) ?? [], [file]);
  const prefix = parseKey(destination).replace(/[^/]$/, '$&/');
  const rename = (key: Key) => prefix + key.slice(file!.prefix.length);
  if (writes) {
    const onApplied = () => {
      onClose();
      navigate({ target: target.id, folder: prefix });
    };
    return <WriteSetReview {...{ target, writes, onApplied }} verb="Import" onCancel={onClose} />;
  }
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        setWrites(file?.entries.map(({ key, value }) => ({ key: toBase64(rename(key)), bytes: toBase64(value) })));
      }}
    >
      <label>
        An export of the explorer, or the output of etcdctl get --prefix -w json{' '}
        <input
          type="file"
          onClick={({ currentTarget: input }) => {
            input.value = ''; // Otherwise the browser ignores a corrected file with the same name.
            void openFile();
          }}
          onChange={(event) => void openFile(event.currentTarget.files?.[0])}
        />
      </label>
      {problem && (
        <ErrorPanel
          failure={new ApiError('refused', `${problem} Nothing was written. Correct the file, or choose another.`)}
        />
      )}
      {file && (
        <>
          <label>
            Into the folder{' '}
            <input
              value={destination}
              onInput={(event) => setDestination(event.currentTarget.value)}
              autocomplete="off"
              spellcheck={false}
            />
          </label>
          <p>
            The file has {formatCount(file.entries.length, 'key')}.{' '}
            {file.entries.length > 0 && (
              <>
                The first is written to <code>{formatKey(rename(file.entries[0].key))}</code>.
              </>
            )}
          </p>
          {file.entries.length > 0 && file.entries.every(({ value }) => !value) && (
            <p class="note warning">
              <strong>All values are empty,</strong> as with <code>etcdctl get --keys-only</code>. An import would erase
              the values of existing keys.
            </p>
          )}
          {file.isPartial && (
            <p class="note warning">
              <strong>Keys are missing:</strong> etcdctl stopped at its <code>--limit</code>.
            </p>
          )}
          {broken.length > 0 && (
            <p class="note warning">
              <strong>Not valid JSON:</strong> {formatCount(broken.length, 'value')}, starting at{' '}
              <code>{formatKey(broken[0].key)}</code>.
            </p>
          )}
          {file.masked > 0 && (
            <p class="note">Skipped: {formatCount(file.masked, 'key')} whose Secret data was not exported.</p>
          )}
        </>
      )}
      <div class="buttons">
        <button type="button" onClick={onClose}>
          Cancel
        </button>
        <button type="submit" class="main" disabled={!file?.entries.length}>
          Preview
        </button>
      </div>
    </form>
  );
}
