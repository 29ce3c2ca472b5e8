// The screen that compares a prefix of a snapshot, or of a past revision, with a cluster, and brings keys back.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { type ApiError, findComparedCluster, streamLines, type Target, targetPath, toApiError } from './api';
import type { CompareLine, Difference } from './apitypes';
import { formatTime, useActivity } from './archive';
import { Dialog, ErrorPanel, formatCount, Message, PrefixForm } from './components';
import { EarlierDeletions } from './deletion';
import { formatKey, fromBase64, type Key, toBase64 } from './keys';
import { href, type Route } from './route';
import type { PreviewedWrite } from './writes';
import { WriteDiff, WriteSetReview } from './writeset';

type State = Exclude<Difference['state'], 'unchanged'>;
type Progress = CompareLine & { differences: Difference[]; hasEnded?: boolean; failure?: ApiError };
type Sides = { snapshot: Target; cluster: Target };

export function CompareScreen({ target: snapshot, route }: { target: Target; route: Route }) {
  const cluster = findComparedCluster(snapshot);
  const prefix = route.folder ?? '';
  const [attempt, setAttempt] = useState(0);
  const compareAgain = () => setAttempt(attempt + 1);
  if (!cluster)
    return (
      <section class="pane wide" aria-label="Compare">
        <h1 tabIndex={-1}>Compare with a cluster</h1>
        <p class="state">
          The explorer was started without a cluster. To compare and bring keys back, add the name of an EtcdCluster or{' '}
          <code>--endpoints</code> to the command: <code>kubectl quorate ui NAME --snapshot FILE</code>
        </p>
      </section>
    );
  return (
    <section class="pane wide comparison" aria-label="Compare">
      <h1 tabIndex={-1}>
        Compare with <a href={href({ target: cluster.id, folder: '' })}>{cluster.title}</a>
      </h1>
      <PrefixForm route={route} label="Compare" onRepeat={compareAgain} />
      {snapshot.past && <EarlierDeletions {...{ cluster, prefix }} revision={snapshot.past.revision} />}
      <Comparison key={`${attempt} ${prefix}`} {...{ snapshot, cluster, prefix }} onApplied={compareAgain} />
    </section>
  );
}

function useComparison({ snapshot, cluster }: Sides, prefix: Key) {
  const [progress, setProgress] = useState<Progress>({ differences: [], counts: {} });
  const [controller] = useState(() => new AbortController());
  useEffect(() => {
    const query = { snapshot: snapshot.id, prefix: toBase64(prefix) };
    const read = async () => {
      for await (const { differences = [], ...line } of streamLines<CompareLine>(
        targetPath(cluster.id, 'compare'),
        query,
        controller.signal,
      ))
        setProgress((old) => ({ ...line, differences: old.differences.concat(differences) }));
    };
    const end = (failure?: ApiError) => setProgress((old) => ({ ...old, hasEnded: true, failure }));
    read().then(
      () => end(),
      (reason) => end(controller.signal.aborted ? undefined : toApiError(reason)),
    );
    return () => controller.abort();
  }, []);
  return { ...progress, stop: () => controller.abort() };
}

function Comparison({ prefix, onApplied, ...sides }: Sides & { prefix: Key; onApplied: () => void }) {
  const { differences, counts, revision, historyFrom, otherCluster, hasEnded, failure, stop } = useComparison(
    sides,
    prefix,
  );
  const [selected, setSelected] = useState(new Set<Difference>());
  const [reviewed, setReviewed] = useState<Difference[]>();
  const select = (rows: Difference[], isSelected: boolean) =>
    setSelected((old) => {
      const next = new Set(old);
      for (const row of rows) next[isSelected ? 'add' : 'delete'](row);
      return next;
    });
  const total = formatCount(
    Object.values(counts).reduce((sum, count) => sum + count, 0),
    'key',
  );
  return (
    <>
      {failure && <ErrorPanel failure={failure} />}
      <div class="bar">
        <p class="quiet" role="status">
          {revision
            ? `Compared ${total}: revision ${sides.snapshot.past?.revision ?? `${sides.snapshot.snapshot?.revision} of the snapshot`} with ${revision} of the cluster. ${(counts.unchanged ?? 0).toLocaleString('en')} unchanged.`
            : hasEnded
              ? `Incomplete: stopped after ${total}.`
              : `Comparing: ${total} so far…`}
        </p>
        {!hasEnded && <button onClick={stop}>Stop</button>}
      </div>
      {otherCluster && (
        <p class="note warning">
          <strong>This snapshot may be of another cluster.</strong> None of its members is a member of{' '}
          {sides.cluster.title}. The same is true of a cluster's own snapshot after a restore, or after all members were
          replaced. Check the source before you bring keys back.
        </p>
      )}
      {revision && sides.snapshot.snapshot && <NewerSources {...sides} {...{ prefix, historyFrom }} />}
      {revision && !differences.length && (
        <p class="note">
          {counts.unchanged
            ? `There are no differences from ${nameSource(sides.snapshot)}.`
            : 'Neither side has a key with this prefix.'}
        </p>
      )}
      {(['deleted', 'changed', 'created'] as const).map(
        (state) =>
          counts[state] && (
            <Group
              key={state}
              {...sides}
              {...{ state, selected, select }}
              count={counts[state]}
              rows={differences.filter((row) => row.state === state)}
            />
          ),
      )}
      {(counts.deleted || counts.changed) && (
        <div class="bar selection">
          <p>
            {sides.cluster.readOnly ??
              (selected.size ? `${formatCount(selected.size, 'key')} selected` : 'Select the keys to bring back.')}
          </p>
          <button
            class="main"
            disabled={!selected.size}
            onClick={() => setReviewed(differences.filter((row) => selected.has(row)))}
          >
            Preview…
          </button>
        </div>
      )}
      {reviewed && (
        <RecoveryDialog {...sides} rows={reviewed} onApplied={onApplied} onCancel={() => setReviewed(undefined)} />
      )}
    </>
  );
}

const nameSource = ({ past }: Target) => (past ? `revision ${past.revision}` : 'the snapshot');

// NewerSources keeps a user from taking the last backup for the state just before a mistake.
function NewerSources({ snapshot, cluster, prefix, historyFrom }: Sides & { prefix: Key; historyFrom?: number }) {
  const backup = snapshot.snapshot?.newerBackup;
  const { result: archive, failure } = useActivity(cluster);
  const archiveEnd = archive && archive.lastRevision > (snapshot.snapshot?.revision ?? 0) && archive.end;
  if (!historyFrom && !backup && !archiveEnd) {
    if (failure)
      return (
        <p class="note warning">
          An archive may be newer than this snapshot. <Message text={failure.message} />
        </p>
      );
    return cluster.archive && !archive ? <p class="note">Checking whether the archive is newer…</p> : null;
  }
  return (
    <p class="note warning">
      <strong>A newer source exists.</strong> This snapshot cannot bring back what was written after it.{' '}
      {archiveEnd && `The archive continues until ${formatTime(archiveEnd)}. `}
      {historyFrom && `etcd still has every state from revision ${historyFrom} on. `}
      {(historyFrom || archiveEnd) && (
        <>
          <a class="button" href={href({ target: cluster.id, screen: 'history', folder: prefix })}>
            Open its history
          </a>{' '}
        </>
      )}
      {backup && (
        <>
          The newest backup is <code>{backup}</code>.
        </>
      )}
    </p>
  );
}

type GroupProps = Sides & {
  state: State;
  count: number;
  rows: Difference[];
  selected: Set<Difference>;
  select: (rows: Difference[], isSelected: boolean) => void;
};

const effectClasses = { deleted: 'delete', changed: 'update', created: 'create' };

function Group({ snapshot, cluster, state, count, rows, selected, select }: GroupProps) {
  const [limit, setLimit] = useState(200);
  const [expanded, setExpanded] = useState<Difference>();
  const canSelect = state !== 'created' && !cluster.readOnly;
  return (
    <details class={`effect ${effectClasses[state]}`} open>
      <summary>
        {formatCount(count, 'key')} {state} since {nameSource(snapshot)}
      </summary>
      {canSelect && rows.length > 1 && (
        <label class="choice">
          <input
            type="checkbox"
            checked={rows.every((row) => selected.has(row))}
            onChange={({ currentTarget: { checked } }) => select(rows, checked)}
          />
          Select {formatCount(rows.length, 'key')}
        </label>
      )}
      <ul>
        {rows.slice(0, limit).map((row) => {
          const key = fromBase64(row.key);
          if (state === 'created')
            return (
              <li key={key}>
                <p>
                  <a href={href({ target: cluster.id, key })}>
                    <code>
                      <bdi>{formatKey(key)}</bdi>
                    </code>
                  </a>
                </p>
              </li>
            );
          return (
            <li key={key}>
              <div class="choice">
                {canSelect && (
                  <input
                    type="checkbox"
                    aria-label={formatKey(key)}
                    checked={selected.has(row)}
                    onChange={(event) => select([row], event.currentTarget.checked)}
                  />
                )}
                <button
                  class="row"
                  aria-expanded={row === expanded}
                  onClick={() => setExpanded(row === expanded ? undefined : row)}
                >
                  <span>
                    <bdi>{formatKey(key)}</bdi> {row.leased && <small>lease</small>}
                  </span>
                </button>
              </div>
              {row === expanded && (
                <>
                  <p>
                    <small>From the cluster (removed lines) back to {nameSource(snapshot)} (added lines):</small>
                  </p>
                  <WriteDiff target={cluster} write={{ key: row.key, source: snapshot.id, modified: row.modified }} />
                </>
              )}
            </li>
          );
        })}
        {rows.length > limit && (
          <li>
            <p>
              <button onClick={() => setLimit(4 * limit)}>Show more</button>
            </p>
          </li>
        )}
      </ul>
      {count > rows.length && (
        <p class="note">
          Only the first {formatCount(rows.length, 'key')} are listed. Compare a longer prefix to see the others, or use{' '}
          <code>kubectl quorate revert</code>.
        </p>
      )}
    </details>
  );
}

function RecoveryDialog({
  snapshot,
  cluster,
  rows,
  onApplied,
  onCancel,
}: Sides & { rows: Difference[]; onApplied: () => void; onCancel: () => void }) {
  const [includeExpired, setIncludeExpired] = useState(false);
  const writes = useMemo(
    () => rows.map(({ key, modified }) => ({ key, modified, source: snapshot.id, includeExpired })),
    [rows, includeExpired],
  );

  const renderOptions = (previewed: PreviewedWrite[]) =>
    (includeExpired || previewed.some(({ effect }) => effect === 'expired')) && (
      <label class="choice">
        <input type="checkbox" checked={includeExpired} onChange={() => setIncludeExpired(!includeExpired)} />
        Also write the keys whose lease has ended. A deleted one then never expires, so take care with locks.
      </label>
    );

  return (
    <Dialog title={`Bring keys back to ${cluster.title}`} onClose={onCancel}>
      <WriteSetReview
        target={cluster}
        verb="Bring back"
        skipChanged
        {...{ writes, renderOptions, onApplied, onCancel }}
      />
    </Dialog>
  );
}
