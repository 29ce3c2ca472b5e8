// The History screen: the changes in etcd's history and in the archive. Without an archive, its axis has revisions.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { type ApiError, pastID, streamLines, type Target, targetPath, toApiError } from './api';
import type { HistoryChange, QueryChanges } from './apitypes';
import { formatChangeTime, useTimes } from './archive';
import { Bars, findScale, Legend } from './axis';
import { type Bin, findLargestDeletions, toBins } from './changebins';
import { ErrorPanel, formatCount, Loading, Message, PrefixForm } from './components';
import { findMomentBefore } from './deletion';
import { formatKey, fromBase64, type Key, toBase64 } from './keys';
import { interruption } from './monitor';
import { position } from './position';
import { href, navigate, type Route } from './route';
import { TimeAxis } from './timeaxis';
import { formatWriter, UnknownWriters, useWriters } from './writers';

// Search holds all changes in the revisions from first to last, except for those that the notes name. The revisions up
// to archivedUntil come from the archive.
type Search = {
  changes: HistoryChange[];
  notes: string[];
  first?: number;
  last?: number;
  oldest?: number;
  archivedUntil?: number;
  failure?: ApiError;
};
type Scope = { target: Target; prefix: Key };

export function ChangesScreen({ target, route }: { target: Target; route: Route }) {
  const prefix = route.folder ?? '';
  const [attempt, setAttempt] = useState(0);
  // The members serve a new timeline a moment before the cluster's status has it, and the archive goes by the status.
  const isReplacingData = !!interruption.value?.kind;
  return (
    <section class="pane wide timeline" aria-label="History">
      <div class="bar">
        <h1 tabIndex={-1}>History</h1>
        {!target.snapshot && <CurrentTimeline />}
      </div>
      <PrefixForm route={route} label="Show" onRepeat={() => setAttempt(attempt + 1)} />
      <Changes
        key={`${attempt} ${isReplacingData} ${prefix}`}
        {...{ target, prefix }}
        onRetry={() => setAttempt(attempt + 1)}
      />
    </section>
  );
}

function CurrentTimeline() {
  return position.value ? <span class="quiet">Timeline {position.value.timeline}</span> : null;
}

const discardedNote =
  'A restore has discarded the marked changes. To bring back what one of them wrote, use Compare after.';

const isComplete = ({ first = 1, oldest = 0 }: Search) => oldest > 0 && first - 1 <= oldest;

function addLine(old: Search, { changes = [], first, last, oldest, beforeFork }: QueryChanges): Search {
  const requested = old.first ? old.first - 1 : last;
  const note = beforeFork
    ? `The cluster was restored between the revisions ${last} and ${requested}. The archive has no changes between them.`
    : `The archive lacks the revisions ${last + 1} to ${requested}, so their changes are not listed.`;
  const notes = last < requested ? [...old.notes, note] : old.notes;
  return { ...old, changes: old.changes.concat(changes), notes, first, last: old.last ?? last, oldest };
}

// useSearch goes backwards through etcd's history, and then through the archive. The server limits each request.
function useSearch({ target, prefix }: Scope) {
  const [search, setSearch] = useState<Search>({ changes: [], notes: [] });
  const [isRunning, setRunning] = useState(true);
  useEffect(() => {
    if (!isRunning) return;
    const controller = new AbortController();
    let found: Search = { ...search, failure: undefined };
    const read = async (endpoint: string) => {
      const query = { prefix: toBase64(prefix), revision: found.first && found.first - 1 };
      for await (const line of streamLines<QueryChanges>(targetPath(target.id, endpoint), query, controller.signal)) {
        found = addLine(found, line);
        setSearch(found);
      }
    };
    const readSources = async () => {
      if (!found.archivedUntil) {
        await read('changes');
        if (!target.archive || !isComplete(found) || found.oldest === 1) return;
        found = { ...found, archivedUntil: found.first! - 1, oldest: 0 };
        setSearch(found);
      }
      await read('archive/changes');
    };
    readSources()
      .catch((reason) => controller.signal.aborted || setSearch({ ...found, failure: toApiError(reason) }))
      .then(() => setRunning(false));
    return () => controller.abort();
  }, [isRunning]);
  return { search, isRunning, resume: () => setRunning(true) };
}

function describeSearch(search: Search, isRunning: boolean) {
  const { first = 1, last = 0, oldest = 0, archivedUntil = 0 } = search;
  const source = archivedUntil < first ? '' : `, up to ${archivedUntil} in the archive`;
  const searched = first <= last ? `Searched the revisions ${first} to ${last}${source}${isRunning ? '…' : '.'} ` : '';
  if (!isComplete(search)) return searched;
  if (oldest <= 1) return `${searched}There are no older changes.`;
  return searched + (archivedUntil ? 'The archive has no older changes.' : 'etcd has compacted older changes.');
}

function Changes({ onRetry, ...scope }: Scope & { onRetry: () => void }) {
  const { search, isRunning, resume } = useSearch(scope);
  const { changes, notes, first = 1, last = 0, failure } = search;
  const deletions = useMemo(() => findLargestDeletions(changes.filter(({ discarded }) => !discarded)), [changes]);
  const allNotes = changes.some(({ discarded }) => discarded) ? [...notes, discardedNote] : notes;
  const axis = changes.length > 0 && <Axis {...scope} {...{ changes, first, last }} />;
  return (
    <>
      {scope.target.archive && (
        <TimeAxis
          {...scope}
          fallback={axis}
          onRetry={onRetry}
          onOpen={(revision) => navigate(pastRoute(scope, revision))}
        />
      )}
      <div class="bar">
        <p class="quiet" role="status">
          {describeSearch(search, isRunning)}
        </p>
        {!isRunning && !isComplete(search) && failure?.code !== 'refused' && (
          <button onClick={resume}>{failure ? 'Try again' : 'Search older revisions'}</button>
        )}
        <RevisionForm {...scope} />
      </div>
      {allNotes.length > 0 && <p class="note">{allNotes.join(' ')}</p>}
      {failure &&
        !isRunning &&
        (failure.code === 'refused' ? (
          <p class="note">
            <Message text={failure.message} />
          </p>
        ) : (
          <ErrorPanel failure={failure} />
        ))}
      {!scope.target.archive && axis}
      {deletions.length > 0 && <ChangeTable {...scope} title="Largest deletions" changes={deletions} />}
      {changes.length > 0 ? (
        <ChangeTable {...scope} title="All changes" changes={changes} />
      ) : isRunning ? (
        <Loading subject="the changes" />
      ) : (
        !failure && <p class="state">No key with this prefix has changed in these revisions.</p>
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
function Axis({ changes, first, last, ...scope }: Scope & { changes: HistoryChange[]; first: number; last: number }) {
  const bins = useMemo(() => toBins(changes, first, last, binCount), [changes, first, last]);
  const scale = findScale(bins);
  const describe = (bin: Bin) =>
    `Revisions ${bin.first} to ${bin.last}: ${formatCount(bin.puts, 'key')} written, ${bin.deletes.toLocaleString('en')} deleted`;
  const open = async ({ deletes, before }: Bin) =>
    navigate(pastRoute(scope, deletes ? await findMomentBefore(scope.target, scope.prefix, before) : before));
  return (
    <figure class="axis" aria-hidden="true">
      <figcaption>
        <Legend scale={scale} />
        <small>Click a bar to open the moment before it.</small>
      </figcaption>
      <div class="bins">
        {bins.map((bin) => (
          <button key={bin.first} title={describe(bin)} tabIndex={-1} onClick={() => void open(bin)}>
            <Bars {...{ bin, scale }} />
          </button>
        ))}
      </div>
      <div class="bar">
        <small>revision {first}</small>
        <small>{last}</small>
      </div>
    </figure>
  );
}

function ChangeTable({ title, changes, ...scope }: Scope & { title: string; changes: HistoryChange[] }) {
  const [limit, setLimit] = useState(50);
  const rows = changes.slice(0, limit);
  const revisions = rows.map(({ revision }) => revision);
  const times = useTimes(scope.target, revisions);
  const writers = useWriters(scope.target, { prefix: toBase64(scope.prefix) }, revisions);
  const hasTimes = scope.target.archive || writers;
  // The archive's time comes first if it is exact, because the axis goes by it.
  const formatRowTime = (i: number) => {
    const archived = times.result?.[i];
    const isExact = archived?.time && !archived.precision;
    const time = formatChangeTime(isExact ? archived : (writers?.byRevision[revisions[i]] ?? archived));
    return time || (times.result || times.failure ? 'unknown' : '');
  };
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <table>
        <thead>
          <tr>
            <th>Revision</th>
            {hasTimes && <th class="time">{writers ? 'Time and writer' : 'Time'}</th>}
            <th>Change</th>
            <th class="changed-keys">Keys</th>
            <th>The moment before</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ revision, deleted, discarded, keys, firstKey, lastKey }, i) => (
            <tr key={`${revision} ${deleted}`} class={discarded ? 'discarded' : undefined}>
              <th>{revision}</th>
              {hasTimes && (
                <td title={times.failure?.message}>
                  {formatRowTime(i)}
                  {writers && <div>by {formatWriter(writers.byRevision[revision])}</div>}
                </td>
              )}
              <td class={deleted ? 'bad' : undefined}>
                {formatCount(keys, 'key')} {deleted ? 'deleted' : 'written'}
                {discarded && <mark>discarded</mark>}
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
                {discarded && !deleted && (
                  <div>
                    <a href={href(pastRoute(scope, revision))}>Compare after</a>
                  </div>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <UnknownWriters {...{ writers, revisions }} />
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
