// The screen that creates a key.

import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, type Lease, streamLines, targetPath, type Value } from './api';
import { ErrorPanel } from './components';
import { getDraft, storeDraft } from './drafts';
import { Editor } from './editor';
import { guessLanguage } from './format';
import { FormatButton } from './formatted';
import { formatKey, type Key, parseKey } from './keys';
import { useRequest } from './request';
import { type PendingEdit, Review } from './review';
import { href, navigate, type Route } from './route';

async function fetchLeases(target: string, signal: AbortSignal) {
  const leases: Lease[] = [];
  for await (const lease of streamLines<Lease>(targetPath(target, 'leases'), {}, signal)) leases.push(lease);
  return leases;
}

export function NewKeyScreen({ route }: { route: Route }) {
  const { target, folder = '' } = route;
  const savedDraft = getDraft(target, route.key ?? '');
  const [name, setName] = useState(formatKey(route.key ?? folder));
  const [text, setText] = useState(savedDraft?.text ?? '');
  const [lease, setLease] = useState('');
  const [seconds, setSeconds] = useState(600);
  const [change, setChange] = useState<PendingEdit>();
  const [existing, setExisting] = useState<{ key: Key; present?: Value }>();
  const { result: leases = [] } = useRequest((signal) => fetchLeases(target, signal), [target]);
  const key = parseKey(name);
  const nameInput = useRef<HTMLInputElement>(null);
  useEffect(() => nameInput.current?.focus(), [!change]);
  const onSaved = () => {
    storeDraft(target, route.key ?? '');
    navigate({ target, key });
  };
  const startReview = () => {
    setExisting(undefined);
    setChange({
      target,
      key,
      draft: { text, bytes: text === savedDraft?.text ? savedDraft.bytes : undefined },
      ...(lease === 'new' ? { seconds } : { lease: lease || undefined }),
    });
  };
  return (
    <section class="pane" aria-label="New key">
      <h1>New key</h1>
      {existing && (
        <ErrorPanel
          failure={
            new ApiError(
              'conflict',
              `${formatKey(existing.key)} already exists. Nothing was changed. Choose another name, or edit that key.`,
            )
          }
        >
          <a class="button" href={href({ target, key: existing.key })}>
            Show that key
          </a>
        </ErrorPanel>
      )}
      {change ? (
        <Review
          change={change}
          onBack={() => setChange(undefined)}
          onSaved={onSaved}
          onConflict={(present) => {
            setChange(undefined);
            setExisting({ key, present });
          }}
        />
      ) : (
        <form
          class="new"
          onSubmit={(event) => {
            event.preventDefault();
            startReview();
          }}
        >
          <label>
            Key{' '}
            <input
              required
              value={name}
              onInput={(event) => setName(event.currentTarget.value)}
              autocomplete="off"
              spellcheck={false}
              ref={nameInput}
            />
          </label>
          <label>
            Lease{' '}
            <select value={lease} onChange={(event) => setLease(event.currentTarget.value)}>
              <option value="">None: the key stays until it is deleted</option>
              <option value="new">New lease: the key expires after a set time</option>
              {leases.map(({ id, seconds }) => (
                <option key={id} value={id}>
                  {id}, expires in {seconds} s unless kept alive
                </option>
              ))}
            </select>
          </label>
          {lease === 'new' && (
            <label>
              Seconds{' '}
              <input
                type="number"
                required
                min={1}
                max={9e9}
                value={seconds}
                onInput={(event) => setSeconds(event.currentTarget.valueAsNumber)}
              />
            </label>
          )}
          <Editor
            text={text}
            label="Text of the value"
            language={guessLanguage(text)}
            onChange={setText}
            onSubmit={startReview}
          />
          <div class="buttons">
            <button type="submit" class="main">
              Review
            </button>
            <FormatButton text={text} onChange={setText} />
          </div>
        </form>
      )}
    </section>
  );
}
