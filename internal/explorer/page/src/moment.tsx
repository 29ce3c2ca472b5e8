// Opens a past revision of a cluster that has an archive, and says which moment it is.

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError, streamLines, type Target, targetPath } from './api';
import type { OpenLine } from './apitypes';
import { formatChangeTime, useTimes } from './archive';
import { ErrorPanel, Loading } from './components';
import { useRequest } from './request';

type Past = NonNullable<Target['past']>;

// Moment shows its children once the revision can be read. For a compacted one, that takes a merge.
export function Moment({ id, past, children }: { id: string; past: Past; children: ComponentChildren }) {
  const [progress, setProgress] = useState('');
  const [attempt, setAttempt] = useState(0);
  const { result: source, failure } = useRequest(
    async (signal) => {
      setProgress('');
      for await (const line of streamLines<OpenLine>(targetPath(id, 'archive/open'), {}, signal)) {
        if (line.source) return line.source;
        setProgress(line.progress ?? '');
      }
      throw new ApiError('unavailable', 'The explorer stopped before the revision was open.');
    },
    [id, attempt],
  );
  if (source)
    return (
      <>
        <MomentBanner {...past} source={source} />
        {children}
      </>
    );
  return (
    <section class="pane wide" aria-label="Past revision">
      <h1 tabIndex={-1}>Revision {past.revision}</h1>
      {failure ? (
        <ErrorPanel failure={failure}>
          <button onClick={() => setAttempt(attempt + 1)}>Try again</button>
        </ErrorPanel>
      ) : (
        <Loading subject="the revision" detail={progress && `This revision comes from the archive. ${progress}`} />
      )}
    </section>
  );
}

function MomentBanner({ of, revision, source }: Past & { source: string }) {
  const [written, next] = useTimes(of, [revision, revision + 1]).result ?? [];
  return (
    <p class="moment">
      <strong>Revision {revision}</strong>, from {source === 'etcd' ? "etcd's history" : 'the archive'}.
      {written?.time && ` Written ${formatChangeTime(written)}.`}
      {next?.time && !next.precision && ` The next change was on ${formatChangeTime(next)}.`}
    </p>
  );
}
