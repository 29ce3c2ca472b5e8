// The review step. It shows the name, the lease and the value that the server has computed for a change, and saves it.

import { useEffect, useRef, useState } from 'preact/hooks';
import { type ApiError, sendJson, targetPath, toApiError, type Value } from './api';
import type { Edit, Preview, WriteResult } from './apitypes';
import { ErrorPanel, formatCount, formatSize, Loading } from './components';
import { DiffViewer } from './editor';
import { findBrokenJson } from './format';
import { formatKey, type Key, toBase64 } from './keys';
import { notify } from './notification';
import { useRequest } from './request';
import { detectLanguage, toExactDiffTexts, toStoredTexts } from './text';

type ReviewProps = {
  target: string;
  keyName: Key;
  edit: Omit<Edit, 'key'>;
  reveal?: boolean;
  // overwrites is true if the change undoes a write that has caused a conflict.
  overwrites?: boolean;
  onBack: () => void;
  onSaved: (preview: Preview) => void;
  onConflict: () => void;
};

export function Review({ target, keyName, edit, reveal, overwrites, onBack, onSaved, onConflict }: ReviewProps) {
  const request: Edit = { ...edit, key: toBase64(keyName) };
  const { result: preview, failure } = useRequest(
    () => sendJson<Preview>('POST', targetPath(target, 'preview'), request, { reveal }),
    [target, JSON.stringify(request), reveal],
  );
  const [saveError, setSaveError] = useState<ApiError>();
  const [isSaving, setSaving] = useState(false);
  const saveButton = useRef<HTMLButtonElement>(null);
  const backButton = useRef<HTMLButtonElement>(null);

  const problem = saveError ?? failure;
  const backLabel = edit.revision ? 'Cancel' : 'Back to the text';
  const jsonError = preview && findJsonMistake(edit, preview);
  const mayOverwrite = overwrites || preview?.unreadable;
  useEffect(() => (jsonError || mayOverwrite ? backButton : saveButton).current?.focus(), [preview]);
  useEffect(() => {
    if (problem?.code === 'conflict') onConflict();
  }, [problem]);

  if (problem)
    return (
      <ErrorPanel failure={problem}>
        <button onClick={onBack}>{backLabel}</button>
      </ErrorPanel>
    );
  if (!preview) return <Loading subject="what would change" />;

  const save = async () => {
    setSaving(true);
    try {
      const reviewed: Edit = { ...request, lease: preview.after.lease, unconditional: preview.unreadable };
      const method = preview.before ? 'PUT' : 'POST';
      const { revision } = await sendJson<WriteResult>(method, targetPath(target, 'value'), reviewed);
      notify(`Saved as revision ${revision}.`);
      onSaved(preview);
    } catch (reason) {
      setSaveError(toApiError(reason));
    }
  };
  const verb = preview.unreadable
    ? 'Create or overwrite'
    : overwrites
      ? 'Overwrite'
      : preview.before
        ? 'Save'
        : 'Create';

  return (
    <section class="review" aria-label="Review">
      <div class="bar">
        <p>{describeEffect(preview)}</p>
        <span class="buttons">
          <button onClick={onBack} ref={backButton}>
            {backLabel}
          </button>
          {!preview.unchanged && (
            <button class={mayOverwrite ? '' : 'main'} disabled={isSaving} onClick={() => void save()} ref={saveButton}>
              {verb}
              {jsonError && ' anyway'}
            </button>
          )}
        </span>
      </div>
      <ReviewFacts {...{ keyName, preview }} />
      {overwrites && (
        <p class="note warning" role="alert">
          <strong>This overwrites a change that somebody else has just made.</strong>
        </p>
      )}
      {preview.unreadable && (
        <p class="note warning" role="alert">
          <strong>This etcd user may not read the key.</strong> If it exists, its value is replaced without a check.
        </p>
      )}
      {jsonError && (
        <p class="note warning" role="alert">
          <strong>This is not valid JSON.</strong> {jsonError}. Programs that read this key may fail.
        </p>
      )}
      <ReviewDiff {...preview} />
    </section>
  );
}

// findJsonMistake checks a typed text. The server validates Kubernetes objects, which are edited as YAML.
function findJsonMistake({ text }: Omit<Edit, 'key'>, { before }: Preview) {
  return text === undefined || before?.kind ? undefined : findBrokenJson(text, before?.format === 'json');
}

function describeEffect({ unchanged, unreadable, before }: Preview) {
  if (unchanged) return 'Nothing would change.';
  if (unreadable) return 'This key will be written.';
  return before ? `This changes revision ${before.modified}.` : 'This key will be created.';
}

function describeLease({ before, after, seconds, endedLease }: Preview) {
  if (seconds) return `New: the key expires after ${formatCount(seconds, 'second')}`;

  const lease = after.lease ? `${after.lease}: the key expires with it` : 'None: the key stays until it is deleted';
  if (endedLease) return `${lease}. Its lease ${endedLease} has ended.`;
  return before && before.lease !== after.lease ? `${lease}. Now it has ${before.lease ?? 'none'}.` : lease;
}

function ReviewFacts({ keyName, preview }: { keyName: Key; preview: Preview }) {
  const { before, after } = preview;
  return (
    <dl class="facts">
      <div>
        <dt>Key</dt>
        <dd>
          <code>{formatKey(keyName)}</code>
        </dd>
      </div>
      <div>
        <dt>Lease</dt>
        <dd>{describeLease(preview)}</dd>
      </div>
      <div>
        <dt>Size</dt>
        <dd>
          {before && `${formatSize(before.size)} → `}
          {formatSize(after.size)}
        </dd>
      </div>
    </dl>
  );
}

function ReviewDiff({ before, after }: { before?: Value; after: Value }) {
  const [showsStored, setShowsStored] = useState(false);
  const sides = before ? [before, after] : [after];
  const hasStoredForm = sides.some(({ kind }) => kind) && sides.every(({ bytes }) => bytes);
  return (
    <>
      {sides.some(({ masked }) => masked) && <p class="note">Secret data is masked, so the diff may lack changes.</p>}
      {hasStoredForm && (
        <p class="note quiet">
          {showsStored ? 'These are the bytes that will be stored.' : 'Decoded from the bytes that will be stored.'}{' '}
          <button onClick={() => setShowsStored(!showsStored)}>
            {showsStored ? 'Show decoded' : 'Show as stored'}
          </button>
        </p>
      )}
      <DiffViewer
        {...(showsStored ? toStoredTexts : toExactDiffTexts)(before, after)}
        label="What would change"
        language={showsStored ? 'plain' : detectLanguage(after)}
      />
    </>
  );
}
