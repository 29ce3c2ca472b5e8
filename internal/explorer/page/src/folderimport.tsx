// The dialog that imports a file into a folder.

import { useMemo, useRef, useState } from 'preact/hooks';
import { ApiError } from './api';
import { ErrorPanel, formatCount, formatSize } from './components';
import { exceedsLimits, type ImportFile, maxEntryBytes, readImport } from './exportfile';
import { type FolderDialogProps, KeyList } from './folderread';
import { findBrokenJson } from './format';
import { formatKey, type Key, parseKey, toBase64 } from './keys';
import { navigate } from './route';
import type { Write } from './writes';
import { WriteSetReview } from './writeset';

export function ImportFolder({ target, folder, onClose }: FolderDialogProps) {
  const [file, setFile] = useState<ImportFile>();
  const [problem, setProblem] = useState('');
  const [destination, setDestination] = useState('');
  const [skipsLeased, setSkipsLeased] = useState(false);
  const [writes, setWrites] = useState<Write[]>();
  const latestChoice = useRef<File>(undefined);

  const openFile = async (chosen?: File) => {
    latestChoice.current = chosen;
    setFile(undefined);
    setProblem('');
    if (!chosen) return;

    const result = await readImport(chosen).catch((reason: Error) => reason);
    if (latestChoice.current !== chosen) return;
    if (result instanceof Error) return setProblem(result.message);

    const isInFolder = result.entries.every(({ key }) => key.startsWith(folder));
    setDestination(formatKey(isInFolder ? result.prefix : folder));
    setFile(result);
  };

  const entries = file?.entries.filter(({ leased }) => !(leased && skipsLeased)) ?? [];
  const prefix = parseKey(destination).replace(/[^/]$/, '$&/');
  const rename = (key: Key) => prefix + key.slice(file!.prefix.length);

  if (writes) {
    const onApplied = () => {
      onClose();
      navigate({ target: target.id, folder: prefix });
    };
    const leaseNote = <LeaseNote count={entries.filter(({ leased }) => leased).length} />;
    return (
      <WriteSetReview
        {...{ target, writes, onApplied }}
        verb="Import"
        renderOptions={() => leaseNote}
        onCancel={onClose}
      />
    );
  }

  const leasedKeys = file?.entries.filter(({ leased }) => leased).map(({ key }) => key) ?? [];
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        setWrites(entries.map(({ key, value }) => ({ key: toBase64(rename(key)), bytes: toBase64(value) })));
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
            {entries.length > 0 && (
              <>
                The first is written to <code>{formatKey(rename(entries[0].key).slice(0, 1000))}</code>.
              </>
            )}
          </p>
          <FileWarnings file={file} />
          <LeaseNote count={skipsLeased ? 0 : leasedKeys.length} />
          <KeyList keys={leasedKeys} label="had a lease" />
          {leasedKeys.length > 0 && (
            <label class="choice">
              <input type="checkbox" checked={skipsLeased} onChange={() => setSkipsLeased(!skipsLeased)} /> Skip the
              keys that had a lease
            </label>
          )}
        </>
      )}
      <div class="buttons">
        <button type="button" onClick={onClose}>
          Cancel
        </button>
        <button type="submit" class="main" disabled={!entries.length}>
          Preview
        </button>
      </div>
    </form>
  );
}

// LeaseNote also appears if count is 0, because not every file tells which keys had a lease.
function LeaseNote({ count }: { count: number }) {
  return (
    <p class={count ? 'note warning' : 'quiet'}>
      {count > 0 && <strong>{formatCount(count, 'key')} may become permanent. </strong>}
      Leases are not imported: a new key never expires, and an existing key keeps the lease that it has now.
    </p>
  );
}

// A value beyond these limits is imported without a check of its syntax, which could block the tab.
const checkedJsonLimits = { depth: 100, elements: 100_000 };

const isBrokenJson = (value: Key) => !exceedsLimits(value, checkedJsonLimits) && findBrokenJson(value, false);

function FileWarnings({ file }: { file: ImportFile }) {
  const broken = useMemo(() => file.entries.filter(({ value }) => isBrokenJson(value)), [file]);

  return (
    <>
      {file.damagedLine && (
        <p class="note warning">
          <strong>Characters may be damaged,</strong> first in line {file.damagedLine}. They would be stored as �. Save
          the file as UTF-8, and choose it again.
        </p>
      )}
      {file.entries.length > 0 && file.entries.every(({ value }) => !value) && (
        <p class="note warning">
          <strong>All values are empty,</strong> as with <code>etcdctl get --keys-only</code>. An import would erase the
          values of existing keys.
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
          <code>{formatKey(broken[0].key.slice(0, 1000))}</code>.
        </p>
      )}
      {file.masked > 0 && (
        <p class="note">Skipped: {formatCount(file.masked, 'key')} whose Secret data was not exported.</p>
      )}
      <KeyList keys={file.oversized} label={`above ${formatSize(maxEntryBytes)}: skipped, use etcdctl put`} />
    </>
  );
}
