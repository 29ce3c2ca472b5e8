// The Edit tab: the user edits the text, reviews the diff, and saves. A concurrent write leads to a merge.

import { useState } from 'preact/hooks';
import type { Value } from './api';
import { ConflictView } from './conflict';
import { type EditDraft, editDrafts } from './drafts';
import { Editor } from './editor';
import { FormatButton } from './formatted';
import type { Key } from './keys';
import { Review } from './review';
import { navigate, type Route } from './route';
import { detectLanguage } from './text';

type EditTabProps = { route: Route; keyName: Key; value: Value; reload: () => void };

// The step "offer" asks whether to use a draft, and "recreate" is the review for a key that was deleted meanwhile.
type Step = 'offer' | 'write' | 'review' | 'conflict' | 'recreate';

export function EditTab({ route, keyName, value, reload }: EditTabProps) {
  const { target } = route;
  const emptyDraft: EditDraft = { original: value, text: value.text ?? '' };
  const [draft, setDraft] = useState(() => editDrafts.get(target, keyName) ?? emptyDraft);
  const [step, setStep] = useState<Step>(draft.original.created === value.created ? 'write' : 'offer');
  const { original, text } = draft;

  const updateDraft = (next: EditDraft) => {
    setDraft(next);
    editDrafts.set(target, keyName, next.text === next.original.text ? undefined : next);
  };
  const closeEditor = () => {
    editDrafts.set(target, keyName);
    reload();
    navigate({ target, key: keyName });
  };

  if (step === 'offer') {
    const editCurrent = () => {
      updateDraft(emptyDraft);
      setStep('write');
    };
    return (
      <p class="note">
        You have an unsaved text for this key. The key was deleted and created again since.{' '}
        <span class="buttons">
          <button onClick={() => setStep('write')}>Open my text</button>
          <button onClick={editCurrent}>Discard it and edit the current value</button>
        </span>
      </p>
    );
  }

  if (step === 'review' || step === 'recreate') {
    return (
      <Review
        key={step}
        {...{ target, keyName }}
        edit={{ text, modified: step === 'review' ? original.modified : undefined }}
        reveal={original.revealed}
        overwrites={step === 'review' && draft.overwrites}
        onSaved={closeEditor}
        onConflict={() => setStep('conflict')}
        onBack={() => setStep('write')}
      />
    );
  }

  if (step === 'conflict') {
    return (
      <ConflictView
        {...{ target, keyName, draft }}
        onDiscard={closeEditor}
        onBack={() => setStep('write')}
        onRecreate={() => setStep('recreate')}
        onMerged={(next) => {
          updateDraft(next);
          setStep('review');
        }}
      />
    );
  }

  const isStale = !!value.lastRevision || value.modified !== original.modified;
  const review = () => setStep(isStale ? 'conflict' : 'review');
  return (
    <section class="edit" aria-label="Edit">
      <div class="bar">
        <p>
          {isStale ? (
            <>
              The key {value.lastRevision ? 'was deleted' : 'has changed'} since you started editing.{' '}
              <button onClick={() => setStep('conflict')}>Compare</button>
            </>
          ) : (
            'You will see what changes before it is saved.'
          )}
        </p>
        <span class="buttons">
          {!original.kind && <FormatButton text={text} onChange={(text) => updateDraft({ ...draft, text })} />}
          <button onClick={closeEditor}>Discard</button>
          <button class="main" aria-keyshortcuts="Control+Enter" onClick={review}>
            Review
          </button>
        </span>
      </div>
      <Editor
        autoFocus
        text={text}
        label="Text of the value"
        language={detectLanguage({ ...original, text })}
        onChange={(text) => updateDraft({ ...draft, text })}
        onSubmit={review}
      />
    </section>
  );
}
