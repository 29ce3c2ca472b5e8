// The Edit tab: the user edits the text, reviews the diff, and saves. After a concurrent write, the tab shows the
// original, current and edited values, so that the user cannot overwrite that write unknowingly.

import { useState } from 'preact/hooks';
import { fetchValue, type Value } from './api';
import { ErrorPanel, Loading } from './components';
import { type Draft, getDraft, storeDraft } from './drafts';
import { DiffViewer, Editor, TextViewer } from './editor';
import { FormatButton } from './formatted';
import type { Key } from './keys';
import { useRequest } from './request';
import { type PendingEdit, Review } from './review';
import { navigate, type Route } from './route';
import { detectLanguage, displayText, mergeThreeWay } from './text';

type EditTabProps = { route: Route; keyName: Key; value: Value; reload: () => void };

type Step = { name: 'write' } | { name: 'review'; change: PendingEdit } | { name: 'conflict' };

export function EditTab({ route, keyName, value, reload }: EditTabProps) {
  const { target } = route;
  const [draft, setDraft] = useState<Draft>(
    () => getDraft(target, keyName) ?? { original: value, text: value.text ?? '' },
  );
  const reviewStep = (draft: Draft): Step => ({ name: 'review', change: { target, key: keyName, draft } });
  const [step, setStep] = useState<Step>(() => (draft.bytes ? reviewStep(draft) : { name: 'write' }));
  const updateDraft = (next: Draft) => {
    setDraft(next);
    storeDraft(target, keyName, next.text === next.original?.text && !next.bytes ? undefined : next);
  };
  const closeEditor = () => {
    storeDraft(target, keyName);
    reload();
    navigate({ target, key: keyName });
  };
  if (step.name === 'review') {
    return (
      <Review
        change={step.change}
        onSaved={closeEditor}
        onConflict={() => setStep({ name: 'conflict' })}
        onBack={() => {
          updateDraft({ ...draft, bytes: undefined });
          setStep({ name: 'write' });
        }}
      />
    );
  }
  if (step.name === 'conflict') {
    return (
      <ConflictView
        {...{ target, keyName, draft }}
        onDiscard={closeEditor}
        onProceed={(next) => {
          updateDraft(next);
          setStep(reviewStep(next));
        }}
      />
    );
  }
  const isStale = draft.original && (value.lastRevision || value.modified !== draft.original.modified);
  return (
    <section class="edit" aria-label="Edit">
      <div class="bar">
        <p>
          {isStale ? (
            <>
              The key {value.lastRevision ? 'was deleted' : 'has changed'} since you started editing.{' '}
              <button onClick={() => setStep({ name: 'conflict' })}>Compare</button>
            </>
          ) : (
            'You will see what changes before it is saved.'
          )}
        </p>
        <span class="buttons">
          {!value.kind && <FormatButton text={draft.text} onChange={(text) => updateDraft({ ...draft, text })} />}
          <button onClick={closeEditor}>Discard</button>
          <button class="main" aria-keyshortcuts="Control+Enter" onClick={() => setStep(reviewStep(draft))}>
            Review
          </button>
        </span>
      </div>
      <Editor
        autoFocus
        text={draft.text}
        label="Text of the value"
        language={detectLanguage({ ...(draft.original ?? value), text: draft.text })}
        onChange={(text) => updateDraft({ ...draft, text })}
        onSubmit={() => setStep(reviewStep(draft))}
      />
    </section>
  );
}

function ConflictView({
  target,
  keyName,
  draft,
  onDiscard,
  onProceed,
}: {
  target: string;
  keyName: string;
  draft: Draft;
  onDiscard: () => void;
  onProceed: (draft: Draft) => void;
}) {
  // Reveal the current Secret data if the original was revealed.
  const {
    result: current,
    failure,
    reload,
  } = useRequest((signal) => fetchValue(target, keyName, 0, draft.original?.revealed, signal), [target, keyName]);
  if (failure?.code === 'missing') {
    return (
      <ErrorPanel failure={failure}>
        <button onClick={onDiscard}>Discard my text</button>
        <button onClick={() => onProceed({ ...draft, original: undefined })}>Create it again with my text</button>
      </ErrorPanel>
    );
  }
  if (failure)
    return (
      <ErrorPanel failure={failure}>
        <button onClick={reload}>Try again</button>
      </ErrorPanel>
    );
  if (!current) return <Loading subject="the current value" />;

  const baseText = draft.original ? displayText(draft.original) : '';
  const currentText = displayText(current);
  const language = detectLanguage(current);
  const mergedText = draft.bytes ? undefined : mergeThreeWay(baseText, currentText, draft.text);
  return (
    <section class="conflict" aria-labelledby="conflict">
      <div class="bar">
        <p role="alert" id="conflict">
          <strong>Somebody changed this key since you read it.</strong> Nothing was saved.{' '}
          {mergedText === undefined
            ? 'Both of you changed the same lines.'
            : 'You changed different lines: both changes can be kept.'}
        </p>
        <span class="buttons">
          <button onClick={onDiscard}>Discard mine</button>
          <button
            class={mergedText === undefined ? 'main' : ''}
            onClick={() => onProceed({ ...draft, original: current })}
          >
            Compare mine with current
          </button>
          {mergedText !== undefined && (
            <button class="main" onClick={() => onProceed({ original: current, text: mergedText })}>
              Keep both
            </button>
          )}
        </span>
      </div>
      <div class="three-way">
        <div>
          <h2>
            What you read <small>revision {draft.original?.modified ?? 'none'}</small>
          </h2>
          <TextViewer text={baseText} label="What you read" language={language} />
        </div>
        <div>
          <h2>
            What is there now <small>revision {current.modified}</small>
          </h2>
          <DiffViewer before={baseText} after={currentText} label="What is there now" language={language} />
        </div>
        <div>
          <h2>What you want</h2>
          <DiffViewer before={baseText} after={draft.text} label="What you want" language={language} />
        </div>
      </div>
    </section>
  );
}
