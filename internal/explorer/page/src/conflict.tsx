// The view after a concurrent write. It shows the original, current and edited values, and offers to merge them. Its
// main button always keeps the whole of the other write.

import { useMemo } from 'preact/hooks';
import { fetchValue, type Value } from './api';
import { ErrorPanel, formatCount, Loading } from './components';
import type { EditDraft } from './drafts';
import { DiffViewer, TextViewer } from './editor';
import type { Key } from './keys';
import { mergeThreeWay } from './merge';
import { useRequest } from './request';
import { detectLanguage, displayText } from './text';

type ConflictProps = {
  target: string;
  keyName: Key;
  draft: EditDraft;
  onDiscard: () => void;
  onBack: () => void;
  onRecreate: () => void;
  onMerged: (draft: EditDraft) => void;
};

export function ConflictView(props: ConflictProps) {
  const { target, keyName, draft, onDiscard, onBack, onRecreate } = props;
  // Reveal the current Secret data if the original was revealed.
  const {
    result: current,
    failure,
    reload,
  } = useRequest((signal) => fetchValue(target, keyName, 0, draft.original.revealed, signal), [target, keyName]);

  if (failure) {
    const isDeleted = failure.code === 'missing';
    // The text of a decoded object is not its value.
    const canRecreate = isDeleted && !draft.original.kind;
    return (
      <ErrorPanel failure={failure}>
        <button onClick={onBack}>Back to the text</button>
        {isDeleted ? <button onClick={onDiscard}>Discard my text</button> : <button onClick={reload}>Try again</button>}
        {canRecreate && <button onClick={onRecreate}>Create it again with my text</button>}
      </ErrorPanel>
    );
  }
  if (!current) return <Loading subject="the current value" />;

  const baseText = displayText(draft.original);
  const language = detectLanguage(current);
  return (
    <section class="conflict" aria-labelledby="conflict">
      <MergeBar {...props} current={current} />
      <div class="three-way">
        <div>
          <h2>
            What you read <small>revision {draft.original.modified}</small>
          </h2>
          <TextViewer text={baseText} label="What you read" language={language} />
        </div>
        <div>
          <h2>
            What is there now <small>revision {current.modified}</small>
          </h2>
          <DiffViewer before={baseText} after={displayText(current)} label="What is there now" language={language} />
        </div>
        <div>
          <h2>What you want</h2>
          <DiffViewer before={baseText} after={draft.text} label="What you want" language={language} />
        </div>
      </div>
    </section>
  );
}

function MergeBar({ draft, current, onDiscard, onBack, onMerged }: ConflictProps & { current: Value }) {
  const hasOtherForm = current.kind !== draft.original.kind;
  const obstacle = current.refusal ?? (hasOtherForm ? 'It now has another kind of value.' : undefined);
  const merge = (winner: 'remote' | 'local') =>
    mergeThreeWay(draft.original.text ?? '', current.text ?? '', draft.text, winner);
  const merged = useMemo(() => (obstacle ? undefined : merge('remote')), [draft, current]);

  return (
    <div class="bar">
      <p role="alert" id="conflict">
        <strong>Somebody changed this key since you read it.</strong> Nothing was saved.{' '}
        {!merged
          ? obstacle
          : merged.conflicts
            ? `Both of you changed the same field or line in ${formatCount(merged.conflicts, 'place')}. All other changes are kept.`
            : 'You changed different parts: both changes can be kept.'}
      </p>
      <span class="buttons">
        <button onClick={onDiscard}>Discard mine</button>
        <button onClick={onBack}>Back to the text</button>
        {!!merged?.conflicts && (
          <button onClick={() => onMerged({ original: current, text: merge('local').text, overwrites: true })}>
            Use mine there
          </button>
        )}
        {merged && (
          <button class="main" onClick={() => onMerged({ ...draft, original: current, text: merged.text })}>
            {merged.conflicts ? 'Use theirs there' : 'Keep both'}
          </button>
        )}
      </span>
    </div>
  );
}
