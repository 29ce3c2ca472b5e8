// The Revisions tab of a key: the past values of a key, and the diff of each write.

import { fetchHistory, type Target, type Value } from './api';
import { ErrorPanel, formatSize, Loading } from './components';
import { DiffViewer } from './editor';
import { type Key, toBase64 } from './keys';
import { useRequest } from './request';
import { startRestore } from './restore';
import { href, navigate, type Route } from './route';
import { detectLanguage, toDiffTexts } from './text';
import { UnknownWriters, useWriters, WriterLines } from './writers';

type HistoryTabProps = { target: Target; route: Route; keyName: Key; value: Value; reveal: boolean };

export function HistoryTab({ target, route, keyName, value, reveal }: HistoryTabProps) {
  const { result, failure, reload } = useRequest(
    (signal) => fetchHistory(route.target, keyName, value.lastRevision, reveal, signal),
    [route.target, keyName, value.lastRevision, reveal, value.modified],
  );
  const deletion = value.lastRevision ? [value.lastRevision + 1] : [];
  const revisions = result ? [...deletion, ...result.values.map(({ modified }) => modified)] : [];
  const writers = useWriters(target, { key: toBase64(keyName) }, revisions);
  if (failure)
    return (
      <ErrorPanel failure={failure}>
        <button onClick={reload}>Try again</button>
      </ErrorPanel>
    );
  if (!result) return <Loading subject="the history" />;

  const { values, compacted, more } = result;
  const selected = values.find(({ modified }) => modified === route.revision) ?? values[0];
  const olderValues = values.filter(({ modified }) => modified < selected.modified);
  const baseline = olderValues.find(({ modified }) => modified === route.before) ?? olderValues.at(0);
  // Above a writer, "deleted since" would seem to name who has deleted the key.
  const lastLabel = writers ? 'last value' : 'deleted since';
  const revisionRoute = (revision: number, before?: number) => ({
    target: route.target,
    key: keyName,
    tab: 'history' as const,
    revision,
    before,
  });
  return (
    <section class="history" aria-label="Revisions">
      <div class="revisions">
        {writers &&
          deletion.map((revision) => (
            <p key={revision} class="deletion">
              <strong>{revision}</strong> deleted <WriterLines writer={writers.byRevision[revision]} />
            </p>
          ))}
        <ol aria-label="Revisions, the newest first">
          {values.map((version, i) => (
            <li key={version.modified}>
              <a href={href(revisionRoute(version.modified))} aria-current={version === selected ? 'true' : undefined}>
                <strong>{version.modified}</strong>{' '}
                <span>
                  {i === 0
                    ? value.lastRevision
                      ? lastLabel
                      : 'current'
                    : version.writes === 1
                      ? 'created'
                      : `write ${version.writes}`}
                </span>{' '}
                <small>{formatSize(version.size)}</small>
                {writers && <WriterLines writer={writers.byRevision[version.modified]} />}
              </a>
            </li>
          ))}
        </ol>
        <p class="state">
          {compacted
            ? 'etcd has compacted earlier revisions.'
            : more
              ? 'Older ones are not shown.'
              : 'This is the full history since the key was created.'}
        </p>
        <UnknownWriters {...{ writers, revisions }} />
      </div>
      <div class="compared">
        <div class="bar">
          {baseline ? (
            <label>
              Revision {selected.modified}, compared with{' '}
              <select
                value={baseline.modified}
                onChange={(event) => navigate(revisionRoute(selected.modified, Number(event.currentTarget.value)))}
              >
                {olderValues.map(({ modified }) => (
                  <option key={modified} value={modified}>
                    {modified}
                  </option>
                ))}
              </select>
            </label>
          ) : (
            <p>
              Revision {selected.modified}
              {compacted || more ? ': the previous revision is not available to compare.' : ' created the key.'}
            </p>
          )}
          {canRestore(target.readOnly, selected, values[0], !!value.lastRevision) && (
            <button onClick={() => void startRestore(route.target, keyName, selected)}>
              Bring {selected.modified} back…
            </button>
          )}
        </div>
        <DiffViewer
          {...toDiffTexts(baseline ?? (compacted || more ? selected : undefined), selected)}
          label={`What revision ${selected.modified} changed`}
          language={detectLanguage(selected)}
        />
      </div>
    </section>
  );
}

const canRestore = (readOnly: string | undefined, version: Value, latest: Value, isDeleted: boolean) =>
  !readOnly && !latest.refusal && (isDeleted || version !== latest) && version.bytes !== undefined;
