// The screen that creates a key.

import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ApiError, streamLines, targetPath } from './api';
import type { Lease, Preview } from './apitypes';
import { ErrorPanel } from './components';
import { type NewKeyDraft, newKeyDrafts } from './drafts';
import { Editor } from './editor';
import { guessLanguage } from './format';
import { FormatButton } from './formatted';
import { formatKey, type Key, parseKey } from './keys';
import { useRequest } from './request';
import { Review } from './review';
import { href, navigate, type Route } from './route';

async function fetchLeases(target: string, signal: AbortSignal) {
  const leases: Lease[] = [];
  for await (const lease of streamLines<Lease>(targetPath(target, 'leases'), {}, signal)) leases.push(lease);
  return leases;
}

export function NewKeyScreen({ route: { target, folder = '' } }: { route: Route }) {
  return <NewKey key={folder} {...{ target, folder }} />;
}

function NewKey({ target, folder }: { target: string; folder: Key }) {
  const emptyDraft: NewKeyDraft = { name: formatKey(folder), text: '', lease: '', seconds: '600' };
  const [draft, setDraft] = useState(() => newKeyDrafts.get(target, folder) ?? emptyDraft);
  const [isResumed, setResumed] = useState(() => !!newKeyDrafts.get(target, folder));
  const [isReviewing, setReviewing] = useState(false);
  const [takenName, setTakenName] = useState<Key>();
  const key = parseKey(draft.name);

  const updateDraft = (next: NewKeyDraft) => {
    setDraft(next);
    newKeyDrafts.set(target, folder, next.text || next.name !== emptyDraft.name ? next : undefined);
  };
  const discardDraft = () => {
    updateDraft(emptyDraft);
    setResumed(false);
  };
  const showKey = ({ unreadable }: Preview) => {
    newKeyDrafts.set(target, folder);
    navigate(unreadable ? { target, folder } : { target, key });
  };

  const lease = draft.lease === 'new' ? { seconds: Number(draft.seconds) } : { lease: draft.lease || undefined };
  return (
    <section class="pane" aria-label="New key">
      <h1>New key</h1>
      {isResumed && !isReviewing && (
        <p class="note">
          This is your unsaved draft. <button onClick={discardDraft}>Discard</button>
        </p>
      )}
      {takenName && (
        <ErrorPanel
          failure={
            new ApiError(
              'refused',
              `${formatKey(takenName)} already exists. Nothing was changed. Choose another name, or edit that key.`,
            )
          }
        >
          <a class="button" href={href({ target, key: takenName })}>
            Show that key
          </a>
        </ErrorPanel>
      )}
      {isReviewing ? (
        <Review
          target={target}
          keyName={key}
          edit={{ text: draft.text, ...lease }}
          onBack={() => setReviewing(false)}
          onSaved={showKey}
          onConflict={() => {
            setReviewing(false);
            setTakenName(key);
          }}
        />
      ) : (
        <NewKeyForm
          {...{ target, folder, draft }}
          onChange={updateDraft}
          onSubmit={() => {
            setTakenName(undefined);
            setReviewing(true);
          }}
        />
      )}
    </section>
  );
}

type FormProps = {
  target: string;
  folder: Key;
  draft: NewKeyDraft;
  onChange: (draft: NewKeyDraft) => void;
  // onSubmit is called only if all fields are valid.
  onSubmit: () => void;
};

function NewKeyForm({ target, folder, draft, onChange, onSubmit }: FormProps) {
  const { result: leases = [] } = useRequest((signal) => fetchLeases(target, signal), [target]);
  const form = useRef<HTMLFormElement>(null);
  const nameInput = useRef<HTMLInputElement>(null);
  useEffect(() => nameInput.current!.focus(), []);

  const lacksName = folder.endsWith('/') && parseKey(draft.name) === folder;
  useLayoutEffect(
    () => nameInput.current!.setCustomValidity(lacksName ? 'Add the name of the key after its folder.' : ''),
    [lacksName],
  );

  const isUnlistedLease = !['', 'new', ...leases.map(({ id }) => id)].includes(draft.lease);
  return (
    <form
      class="new"
      ref={form}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      <label>
        Key{' '}
        <input
          required
          value={draft.name}
          onInput={(event) => onChange({ ...draft, name: event.currentTarget.value })}
          autocomplete="off"
          spellcheck={false}
          ref={nameInput}
        />
      </label>
      <label>
        Lease{' '}
        <select value={draft.lease} onChange={(event) => onChange({ ...draft, lease: event.currentTarget.value })}>
          <option value="">None: the key stays until it is deleted</option>
          <option value="new">New lease: the key expires after a set time</option>
          {isUnlistedLease && <option value={draft.lease}>{draft.lease}</option>}
          {leases.map(({ id, seconds }) => (
            <option key={id} value={id}>
              {id}, expires in {seconds} s unless kept alive
            </option>
          ))}
        </select>
      </label>
      {draft.lease === 'new' && (
        <label>
          Seconds{' '}
          <input
            type="number"
            required
            min={1}
            max={9e9}
            value={draft.seconds}
            onInput={(event) => onChange({ ...draft, seconds: event.currentTarget.value })}
          />
        </label>
      )}
      <Editor
        text={draft.text}
        label="Text of the value"
        language={guessLanguage(draft.text)}
        onChange={(text) => onChange({ ...draft, text })}
        onSubmit={() => form.current!.requestSubmit()}
      />
      <div class="buttons">
        <button type="submit" class="main">
          Review
        </button>
        <FormatButton text={draft.text} onChange={(text) => onChange({ ...draft, text })} />
      </div>
    </form>
  );
}
