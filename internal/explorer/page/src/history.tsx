// The Revisions tab of a key: the past values of a key, and the diff of each write.

import type { Target, Value } from './api';
import { bringBackRoute, canBringBack } from './bringback';
import { ErrorPanel, formatSize, Loading } from './components';
import { DiffViewer } from './editor';
import { type Key, toBase64 } from './keys';
import { useRevisions } from './revisions';
import { href, navigate, type Route } from './route';
import { detectLanguage, toDiffTexts } from './text';
import { UnknownWriters, useWriters, WriterLines } from './writers';

type HistoryTabProps = { target: Target; route: Route; keyName: Key; value: Value; reveal: boolean };

export function HistoryTab({ target, route, keyName, value, reveal }: HistoryTabProps) {
  const { result, failure, reload, loadOlder } = useRevisions(route, keyName, value, reveal);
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
  const presentLabel = target.past || target.snapshot ? 'latest at that time' : 'current';
  const newestLabel = value.lastRevision ? lastLabel : presentLabel;
  // etcd may have compacted the revision of the write itself, but not the last one at which the value was current.
  const successor = values[values.indexOf(selected) - 1];
  const lastSeenAt = successor ? successor.modified - 1 : value.lastRevision;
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
                <span>{i === 0 ? newestLabel : version.writes === 1 ? 'created' : `write ${version.writes}`}</span>{' '}
                <small>{formatSize(version.size)}</small>
                {writers && <WriterLines writer={writers.byRevision[version.modified]} />}
              </a>
            </li>
          ))}
        </ol>
        <p class="state">
          {more ? (
            <button onClick={loadOlder}>Show older revisions</button>
          ) : compacted ? (
            'etcd has compacted earlier revisions.'
          ) : (
            'This is the full history since the key was created.'
          )}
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
          {lastSeenAt && !value.protected && canBringBack(target, selected) && (
            <a class="button" href={href(bringBackRoute(route.target, keyName, lastSeenAt))}>
              Bring {selected.modified} back…
            </a>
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
