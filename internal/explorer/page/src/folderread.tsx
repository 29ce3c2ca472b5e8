// Reads and lists all keys of a folder, for the dialogs that export, import and delete it.

import { useState } from 'preact/hooks';
import { ApiError, streamLines, type Target, targetPath } from './api';
import type { FolderKey, FolderLine } from './apitypes';
import { ErrorPanel, formatCount } from './components';
import { maxFolderKeys } from './exportfile';
import { formatKey, type Key, toBase64 } from './keys';
import type { RequestState } from './request';

export type FolderDialogProps = { target: Target; folder: Key; onClose: () => void };

export const tooLarge = (limit: string) =>
  new ApiError(
    'refused',
    `This folder has more than ${limit}. Choose a folder below it, or use etcdctl with --prefix.`,
  );

// readFolder calls visit for each key of a folder at one revision, and returns that revision.
export async function readFolder(
  { target, folder }: FolderDialogProps,
  { endpoint, secrets }: { endpoint: 'keys' | 'export'; secrets?: boolean },
  signal: AbortSignal,
  visit: (key: FolderKey) => void,
) {
  let count = 0;
  for await (const { keys = [], revision } of streamLines<FolderLine>(
    targetPath(target.id, endpoint),
    { prefix: toBase64(folder), secrets },
    signal,
  )) {
    count += keys.length;
    if (count > maxFolderKeys) throw tooLarge(formatCount(maxFolderKeys, 'key'));
    for (const key of keys) visit(key);
    if (revision) return revision;
  }
  throw new ApiError('unavailable', 'The connection ended before the last key. Try again.');
}

export function Reading({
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
const maxShownKeyBytes = 1000;

// KeyList shows nothing if there are no keys. label continues "3 keys".
export function KeyList({ keys, label }: { keys: Key[]; label: string }) {
  const [limit, setLimit] = useState(maxListedKeys);
  if (!keys.length) return null;

  return (
    <details class="effect" open>
      <summary>
        {formatCount(keys.length, 'key')} {label}
      </summary>
      <ul tabIndex={0}>
        {keys.slice(0, limit).map((key) => (
          <li key={key}>
            <p>
              <code>{formatKey(key.slice(0, maxShownKeyBytes))}</code>
              {key.length > maxShownKeyBytes && '…'}
            </p>
          </li>
        ))}
        {keys.length > limit && (
          <li>
            <p>
              <button type="button" onClick={() => setLimit(4 * limit)}>
                Show more
              </button>
            </p>
          </li>
        )}
      </ul>
    </details>
  );
}
