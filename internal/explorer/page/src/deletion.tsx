// Finds the beginning of a deletion that took several revisions (internal/explorer/deletion_start.go).

import { getJson, pastID, type Target, targetPath } from './api';
import type { DeletionStart } from './apitypes';
import { formatCount, Message } from './components';
import { type Key, toBase64 } from './keys';
import { useRequest } from './request';
import { href } from './route';

const fetchDeletionStart = (target: Target, prefix: Key, revision: number, signal?: AbortSignal) =>
  getJson<DeletionStart>(targetPath(target.id, 'deletion'), { prefix: toBase64(prefix), revision }, signal);

// findMomentBefore returns the revision before the whole deletion that continues after revision. If the search fails,
// it returns revision, and the comparison with that reports the failure.
export const findMomentBefore = (target: Target, prefix: Key, revision: number, signal?: AbortSignal) =>
  fetchDeletionStart(target, prefix, revision, signal).then(
    ({ best }) => best,
    () => revision,
  );

// EarlierDeletions keeps a user from taking the middle of a deletion for the moment before it.
export function EarlierDeletions({ cluster, prefix, revision }: { cluster: Target; prefix: Key; revision: number }) {
  const { result, failure } = useRequest(
    (signal) => fetchDeletionStart(cluster, prefix, revision, signal),
    [cluster.id, prefix, revision],
  );

  if (failure)
    return (
      <p class="note warning">
        It is not known whether keys were already being deleted at revision {revision}.{' '}
        <Message text={failure.message} />
      </p>
    );
  if (!result) return <p class="quiet">Checking for deletions just before this revision…</p>;
  if (!result.keys) return null;

  return (
    <p class="note warning">
      <strong>Keys were already being deleted at this moment.</strong> This comparison lacks{' '}
      {formatCount(result.keys, 'key')} deleted in the revisions {result.earliest + 1} to {revision}.{' '}
      <a class="button" href={href({ target: pastID(cluster, result.earliest), screen: 'compare', folder: prefix })}>
        Compare with revision {result.earliest}
      </a>
    </p>
  );
}
