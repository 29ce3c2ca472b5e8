// The review that brings back an earlier revision of a key. The server copies its bytes, so there is no text to edit,
// and no draft.

import { useState } from 'preact/hooks';
import { ApiError, fetchValue, type Target, toApiError, type Value } from './api';
import { ErrorPanel, Loading } from './components';
import type { Key } from './keys';
import { useRequest } from './request';
import { Review } from './review';
import { navigate, type Route } from './route';

type BringBackProps = { target: string; keyName: Key; revision: number; reveal: boolean };

export const canBringBack = (target: Target, value: Value) =>
  !target.readOnly && !value.protected && (!value.masked || target.reveals);

export const bringBackRoute = (target: string, key: Key, revision: number): Route => ({
  target,
  key,
  tab: 'bring-back',
  revision,
});

// fetchModified returns the mod revision of a key, which is 0 if the key does not exist.
async function fetchModified(target: string, key: Key, signal: AbortSignal) {
  try {
    return (await fetchValue(target, key, 0, false, signal)).modified;
  } catch (reason) {
    if (toApiError(reason).code === 'missing') return 0;
    throw reason;
  }
}

export function BringBack({ target, keyName, revision, reveal }: BringBackProps) {
  const [attempt, setAttempt] = useState(0);
  const [hasConflict, setConflict] = useState(false);
  const { result: modified, failure } = useRequest(
    (signal) => fetchModified(target, keyName, signal),
    [target, keyName, attempt],
  );
  const [hadConflict, setHadConflict] = useState(false);

  const showKey = () => navigate({ target, key: keyName }, 'replace');
  const reviewAgain = () => {
    setHadConflict(hadConflict || hasConflict);
    setConflict(false);
    setAttempt(attempt + 1);
  };

  const conflict = new ApiError('conflict', 'Somebody changed this key during your review. Nothing was saved.');
  const problem = hasConflict ? conflict : failure;
  if (problem)
    return (
      <ErrorPanel failure={problem}>
        <button onClick={showKey}>Cancel</button>
        <button onClick={reviewAgain}>Review again</button>
      </ErrorPanel>
    );
  if (modified === undefined) return <Loading subject="the current value" />;

  return (
    <Review
      {...{ target, keyName, reveal }}
      edit={{ revision, modified }}
      overwrites={hadConflict && modified > 0}
      onBack={showKey}
      onSaved={showKey}
      onConflict={() => setConflict(true)}
    />
  );
}
