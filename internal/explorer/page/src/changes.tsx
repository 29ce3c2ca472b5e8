// The History screen: the changes that etcd has not compacted, along an axis of revisions.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { type ApiError, pastID, streamLines, type Target, targetPath, toApiError } from './api';
import { type Bin, type Change, findLargestDeletions, toBins } from './changebins';
import { ErrorPanel, formatCount, PrefixForm } from './components';
import { formatKey, fromBase64, type Key, toBase64 } from './keys';
import { href, navigate, type Route } from './route';

type ChangesLine = { changes?: Change[]; first: number; last: number; oldest?: number; error?: ApiError };
// Search holds all changes in the revisions from first to last.
type Search = { changes: Change[]; first?: number; last?: number; oldest?: number; failure?: ApiError };
type Scope = { target: Target; prefix: Key };

export function ChangesScreen({ target, route }: { target: Target; route: Route }) {
  const prefix = route.folder ?? '';
  const [attempt, setAttempt] = useState(0);
  return (
    <section class="pane wide timeline" aria-label="History">
      <h1 tabIndex={-1}>History</h1>
      <PrefixForm route={route} label="Show" onRepeat={() => setAttempt(attempt + 1)} />
      <Changes key={`${attempt} ${prefix}`} {...{ target, prefix }} />
    </section>
  );
}

function useSearch({ target, prefix }: Scope) {
  const [search, setSearch] = useState<Search>({ changes: [] });
  // request.revision is where the running search starts. There is no request between searches.
  const [request, setRequest] = useState<{ revision?: number } | undefined>({});
  useEffect(() => {
    if (!request) return;
    const controller = new AbortController();
    const query = { prefix: toBase64(prefix), revision: request.revision };
    const read = async () => {
      for await (const line of streamLines<ChangesLine>(targetPath(target.id, 'changes'), query, controller.signal))
        setSearch((old) => ({
          changes: old.changes.concat(line.changes ?? []),
          first: line.first,
          last: old.last ?? line.last,
          oldest: line.oldest,
        }));
    };
    read()
      .catch((reason) => controller.signal.aborted || setSearch((old) => ({ ...old, failure: toApiError(reason) })))
      .then(() => setRequest(undefined));
    return () => controller.abort();
  }, [request]);
  return { ...search, isRunning: !!request, resume: () => setRequest({ revision: search.first && search.first - 1 }) };
}

function Changes(scope: Scope) {
  const { changes, first = 1, last = 0, oldest = 0, failure, isRunning, resume } = useSearch(scope);
  const isComplete = oldest > 0 && first - 1 <= oldest;
  const deletions = useMemo(() => findLargestDeletions(changes), [changes]);
  return (
    <>
      <div class="bar">
        <p class="quiet" role="status">
          {first <= last && `Searched the revisions ${first} to ${last}${isRunning ? '…' : '.'} `}
          {isComplete && (oldest > 1 ? 'etcd has compacted older changes.' : 'There are no older changes.')}
        </p>
        {!isRunning && !isComplete && failure?.code !== 'refused' && (
          <button onClick={resume}>{failure ? 'Try again' : 'Search older revisions'}</button>
        )}
        <RevisionForm {...scope} />
      </div>
      {failure &&
        !isRunning &&
        (failure.code === 'refused' ? <p class="note">{failure.message}</p> : <ErrorPanel failure={failure} />)}
      {changes.length > 0 && <Axis {...scope} {...{ changes, first, last }} />}
      {deletions.length > 0 && <ChangeTable {...scope} title="Largest deletions" changes={deletions} />}
      {changes.length > 0 ? (
        <ChangeTable {...scope} title="All changes" changes={changes} />
      ) : (
        !isRunning && !failure && <p class="state">No key with this prefix has changed in these revisions.</p>
      )}
    </>
  );
}

// pastRoute opens the keys at a revision: compared with the cluster if there is one, and otherwise in the tree.
const pastRoute = ({ target, prefix }: Scope, revision: number, compare = !target.snapshot): Route =>
  compare
    ? { target: pastID(target, revision), screen: 'compare', folder: prefix }
    : { target: pastID(target, revision), folder: prefix.slice(0, prefix.lastIndexOf('/') + 1) };

function RevisionForm(scope: Scope) {
  return (
    <form
      class="buttons"
      onSubmit={(event) => {
        event.preventDefault();
        navigate(pastRoute(scope, Number(new FormData(event.currentTarget).get('revision')), false));
      }}
    >
      <input name="revision" aria-label="Revision" placeholder="Revision" required pattern="[1-9][0-9]*" size={12} />
      <button type="submit">Browse keys</button>
    </form>
  );
}

const binCount = 96;

// Axis repeats the tables as a picture, so it is hidden from screen readers and from the keyboard.
function Axis({ changes, first, last, ...scope }: Scope & { changes: Change[]; first: number; last: number }) {
  const bins = useMemo(() => toBins(changes, first, last, binCount), [changes, first, last]);
  const mostPuts = Math.max(...bins.map(({ puts }) => puts));
  const mostDeletes = Math.max(...bins.map(({ deletes }) => deletes));
  // The bars share a scale, but a single key stays visible.
  const height = (keys: number) => (keys ? `max(2px, ${(100 * keys) / Math.max(mostPuts, mostDeletes)}%)` : 0);
  const describe = (bin: Bin) =>
    `Revisions ${bin.first} to ${bin.last}: ${formatCount(bin.puts, 'key')} written, ${bin.deletes.toLocaleString('en')} deleted`;
  return (
    <figure class="axis" aria-hidden="true">
      <figcaption>
        <span class="puts">keys written</span>
        <span class="deletes">keys deleted</span>
        <small>Click a bar to open the moment before it.</small>
      </figcaption>
      <div class="bins">
        {bins.map((bin) => (
          <a key={bin.first} href={href(pastRoute(scope, bin.before))} title={describe(bin)} tabIndex={-1}>
            <span>
              <i class="puts" style={{ height: height(bin.puts) }} />
            </span>
            <span>
              <i class="deletes" style={{ height: height(bin.deletes) }} />
            </span>
          </a>
        ))}
      </div>
      <div class="bar">
        <small>revision {first}</small>
        <small>{last}</small>
      </div>
    </figure>
  );
}

function ChangeTable({ title, changes, ...scope }: Scope & { title: string; changes: Change[] }) {
  const [limit, setLimit] = useState(50);
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <table>
        <thead>
          <tr>
            <th>Revision</th>
            <th>Change</th>
            <th>Keys</th>
            <th>The moment before</th>
          </tr>
        </thead>
        <tbody>
          {changes.slice(0, limit).map(({ revision, deleted, keys, firstKey, lastKey }) => (
            <tr key={`${revision} ${deleted}`}>
              <th>{revision}</th>
              <td class={deleted ? 'bad' : undefined}>
                {formatCount(keys, 'key')} {deleted ? 'deleted' : 'written'}
              </td>
              <td>
                <KeyName encoded={firstKey} />
                {lastKey && (
                  <>
                    {' to '}
                    <KeyName encoded={lastKey} />
                  </>
                )}
              </td>
              <td>
                <a href={href(pastRoute(scope, revision - 1, false))}>Browse</a>{' '}
                {!scope.target.snapshot && <a href={href(pastRoute(scope, revision - 1))}>Compare</a>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {changes.length > limit && <button onClick={() => setLimit(4 * limit)}>Show more</button>}
    </section>
  );
}

function KeyName({ encoded }: { encoded: string }) {
  return (
    <code>
      <bdi>{formatKey(fromBase64(encoded))}</bdi>
    </code>
  );
}
