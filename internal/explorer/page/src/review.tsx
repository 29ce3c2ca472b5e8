// The review step, which shows an edit as a diff before it is saved.

import { useEffect, useRef, useState } from 'preact/hooks';
import {
  type ApiError,
  type Edit,
  type Preview,
  sendJson,
  targetPath,
  toApiError,
  type Value,
  type WriteResult,
} from './api';
import { ErrorPanel, Loading } from './components';
import type { Draft } from './drafts';
import { DiffViewer } from './editor';
import { findBrokenJson, guessLanguage } from './format';
import { fromBase64, type Key, toBase64 } from './keys';
import { notify } from './notification';
import { useRequest } from './request';
import { detectLanguage, hexDump } from './text';

export type PendingEdit = { target: string; key: Key; draft: Draft; lease?: string; seconds?: number };

const toEditRequest = ({ key, draft, lease, seconds }: PendingEdit): Edit => ({
  key: toBase64(key),
  modified: draft.original?.modified,
  ...(draft.bytes ? { bytes: draft.bytes } : { text: draft.text }),
  lease,
  seconds,
});

export function Review({
  change,
  onBack,
  onSaved,
  onConflict,
}: {
  change: PendingEdit;
  onBack: () => void;
  onSaved: () => void;
  onConflict: (present?: Value) => void;
}) {
  const { draft, target } = change;
  const { result: preview, failure } = useRequest(
    () => sendJson<Preview>('POST', targetPath(target, 'preview'), toEditRequest(change)),
    [change],
  );
  const [saveError, setSaveError] = useState<ApiError>();
  const [isSaving, setSaving] = useState(false);
  const problem = saveError ?? failure;
  const saveButton = useRef<HTMLButtonElement>(null);
  const backButton = useRef<HTMLButtonElement>(null);
  // The server validates Kubernetes objects, which are edited as YAML.
  const jsonError =
    !draft.bytes && !draft.original?.kind && findBrokenJson(draft.text, draft.original?.format === 'json');
  useEffect(() => (jsonError ? backButton : saveButton).current?.focus(), [preview]);
  useEffect(() => {
    if (problem?.code === 'conflict') onConflict(problem.present);
  }, [problem]);
  if (problem)
    return (
      <ErrorPanel failure={problem}>
        <button onClick={onBack}>Back to the text</button>
      </ErrorPanel>
    );
  if (!preview) return <Loading subject="what would change" />;

  const [before, after] =
    preview.before || preview.after
      ? [preview.before, preview.after]
      : [draft.original?.bytes, draft.bytes].map((bytes) => (bytes ? hexDump(fromBase64(bytes)) : ''));
  const isUnchanged = !!draft.original && before === after;
  const save = async () => {
    setSaving(true);
    try {
      const { revision } = await sendJson<WriteResult>(
        draft.original ? 'PUT' : 'POST',
        targetPath(target, 'value'),
        toEditRequest(change),
      );
      notify(`Saved as revision ${revision}.`);
      onSaved();
    } catch (reason) {
      setSaveError(toApiError(reason));
    }
  };
  return (
    <section class="review" aria-label="Review">
      <div class="bar">
        <p>
          {isUnchanged ? (
            'Nothing would change.'
          ) : draft.original ? (
            <>This changes revision {draft.original.modified}.</>
          ) : (
            'This key will be created.'
          )}
        </p>
        <span class="buttons">
          <button onClick={onBack} ref={backButton}>
            Back to the text
          </button>
          {!isUnchanged && (
            <button class="main" disabled={isSaving} onClick={() => void save()} ref={saveButton}>
              {draft.original ? 'Save' : 'Create'}
              {jsonError && ' anyway'}
            </button>
          )}
        </span>
      </div>
      {jsonError && (
        <p class="note warning" role="alert">
          <strong>This is not valid JSON.</strong> {jsonError}. Programs that read this key may fail.
        </p>
      )}
      <DiffViewer
        before={before}
        after={after}
        label="What would change"
        language={draft.original ? detectLanguage(draft.original) : guessLanguage(after)}
      />
    </section>
  );
}
