// Who has written a revision, and when.

import { getJson, type Target, targetPath } from './api';
import type { HistoryWriter as Writer, KeyspaceWriters as Writers } from './apitypes';
import { formatTime } from './archive';
import { useRequest } from './request';

// maxRevisions is history.MaxWriterRevisions.
const maxRevisions = 256;

// useWriters asks the members about revisions of a key or a prefix, in base64url. It returns nothing until they have
// answered, and for a target that records no writers.
export function useWriters(target: Target, keys: { key: string } | { prefix: string }, revisions: number[]) {
  const { result, failure } = useRequest(
    async (signal) => {
      let all: Writers | undefined;
      for (let first = 0; first < revisions.length && !target.snapshot; first += maxRevisions) {
        const query = { ...keys, revisions: revisions.slice(first, first + maxRevisions).join() };
        const part = await getJson<Writers>(targetPath(target.id, 'writers'), query, signal);
        if (!part.recorded) return undefined;
        all = { ...all, ...part, byRevision: { ...all?.byRevision, ...part.byRevision } };
      }
      return all;
    },
    [target.id, JSON.stringify(keys), revisions.join()],
  );
  return failure ? { recorded: true, byRevision: {}, problems: [failure.message] } : result;
}

export const formatWriter = (writer?: Writer) =>
  writer
    ? `${writer.user} from ${writer.address ?? 'an unknown address'}${writer.revokedLease ? ', by revoking a lease' : ''}`
    : 'an unknown writer';

export function WriterLines({ writer }: { writer?: Writer }) {
  return (
    <small class="writer">
      {writer ? formatWriter(writer) : 'writer and time unknown'}{' '}
      {writer && <time dateTime={writer.time}>{formatTime(writer.time)}</time>}
    </small>
  );
}

// UnknownWriters explains the word "unknown", if one of the revisions has it.
export function UnknownWriters({ writers, revisions }: { writers?: Writers; revisions: number[] }) {
  if (!writers || revisions.every((revision) => writers.byRevision[revision])) return null;
  return (
    <p class="quiet unknown-writers">
      A writer is unknown if a lease has expired, or if the member that took the write has restarted or forgotten it.
      {writers.problems?.map((problem) => ` No answer: ${problem}`)}
    </p>
  );
}
