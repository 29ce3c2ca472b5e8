// The preview of a set of changes, and the button that applies it.

import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { sendJson, type Target, targetPath } from './api';
import type { WriteDiff as Values, WritePreview } from './apitypes';
import { ErrorPanel, formatCount, Loading } from './components';
import { DiffViewer } from './editor';
import { formatKey, fromBase64 } from './keys';
import { notify } from './notification';
import { useRequest } from './request';
import { detectLanguage, toDiffTexts } from './text';
import {
  applyWrites,
  type Outcome,
  type PreviewedWrite,
  previewWrites,
  toBatches,
  toRequest,
  type Write,
} from './writes';

type Props = {
  target: Target;
  // writes must keep its identity between renders: another array starts another preview.
  writes: Write[];
  // verb starts the label of the main button, as in "Import 3 keys".
  verb: string;
  // skipChanged leaves a key that changes after the preview, and writes the others.
  skipChanged?: boolean;
  // renderOptions returns the controls above the list of a preview.
  renderOptions?: (previewed: PreviewedWrite[]) => ComponentChildren;
  onApplied: () => void;
  onCancel: () => void;
};

// WriteSetReview shows what writes would do to target, and applies them unless a key has changed since.
export function WriteSetReview(props: Props) {
  const { target, writes, onCancel } = props;
  const [attempt, setAttempt] = useState(0);
  const [count, setCount] = useState(0);
  const { result, failure } = useRequest(
    (signal) => previewWrites(target.id, writes, signal, setCount),
    [target.id, writes, attempt],
  );
  const onRetry = () => setAttempt(attempt + 1);
  if (result) return <PreviewedSet {...props} previewed={result} onRetry={onRetry} />;
  return (
    <section class="write-set" aria-label="Preview">
      {failure ? <ErrorPanel failure={failure} /> : <Progress label="Comparing" count={count} total={writes.length} />}
      {failure && !attempt && <p>Nothing was changed.</p>}
      <div class="buttons">
        <button onClick={onCancel}>Cancel</button>
        {failure && <button onClick={onRetry}>Try again</button>}
      </div>
    </section>
  );
}

function Progress({ label, count, total }: { label: string; count: number; total: number }) {
  return (
    <label>
      {label}: {count.toLocaleString('en')} of {formatCount(total, 'key')} <progress value={count} max={total} />
    </label>
  );
}

const keyName = ({ write }: PreviewedWrite) => formatKey(fromBase64(write.key));

function describeSkipped(keys: string[]) {
  const names = keys.slice(0, 10).map((key) => formatKey(fromBase64(key)));
  const list = `${names.join(', ')}${keys.length > names.length ? ', …' : '.'}`;
  return `Left ${formatCount(keys.length, 'key')} that changed, or whose lease ended, after the preview: ${list}`;
}

function describeOutcome({ applied, skipped, uncertain }: Outcome, changes: PreviewedWrite[]) {
  const changed = applied - skipped.length;
  if (applied === changes.length) {
    const done = `${formatCount(changed, 'key')} ${changes.every(({ write }) => write.delete) ? 'deleted' : 'written'}.`;
    return skipped.length ? `${done} ${describeSkipped(skipped)}` : done;
  }

  if (!applied && !uncertain) return 'Nothing was changed.';
  return [
    applied &&
      `Changed ${changed.toLocaleString('en')} of ${formatCount(changes.length, 'key')}, up to ${keyName(changes[applied - 1])}.`,
    skipped.length && describeSkipped(skipped),
    uncertain && `${formatCount(uncertain, 'key')}, starting at ${keyName(changes[applied])}, may have been changed.`,
    'A new preview shows what is left.',
  ]
    .filter(Boolean)
    .join(' ');
}

const warnBeforeUnload = (event: Event) => event.preventDefault();

function PreviewedSet({
  target,
  verb,
  skipChanged,
  renderOptions,
  previewed,
  onApplied,
  onCancel,
  onRetry,
}: Props & { previewed: PreviewedWrite[]; onRetry: () => void }) {
  const changes = useMemo(
    () => previewed.filter(({ effect }) => ['create', 'update', 'delete'].includes(effect)),
    [previewed],
  );
  const transactions = useMemo(() => toBatches(changes).length, [changes]);
  const [applied, setApplied] = useState<number>();
  const [outcome, setOutcome] = useState<Outcome>();
  const controller = useRef(new AbortController()).current;
  const cancelButton = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    cancelButton.current?.focus({ preventScroll: true }); // The keyboard skips the list, and Enter changes nothing.
    return () => controller.abort();
  }, []);
  const apply = async () => {
    setApplied(0);
    cancelButton.current?.focus();
    addEventListener('beforeunload', warnBeforeUnload);
    const result = await applyWrites(target.id, changes, controller.signal, setApplied, skipChanged);
    removeEventListener('beforeunload', warnBeforeUnload);
    const isMounted = !!cancelButton.current;
    const isComplete = result.applied === changes.length && !result.skipped.length;
    if (isMounted && !isComplete) return setOutcome(result);
    notify(describeOutcome(result, changes));
    if (isMounted) onApplied();
  };
  const isApplying = applied !== undefined && !outcome;
  const hasEnded = outcome?.applied === changes.length;
  return (
    <section class="write-set" aria-label="Preview">
      {outcome?.failure && <ErrorPanel failure={outcome.failure} />}
      {outcome ? (
        <p role="alert">{describeOutcome(outcome, changes)}</p>
      ) : isApplying ? (
        <Progress label="Applying" count={applied} total={changes.length} />
      ) : (
        <>
          <StaleNote changes={changes} />
          {renderOptions?.(previewed)}
          <WriteList target={target} previewed={previewed} />
          <AtomicityNote {...{ transactions, skipChanged }} />
        </>
      )}
      <div class="buttons">
        <button ref={cancelButton} onClick={isApplying ? () => controller.abort() : hasEnded ? onApplied : onCancel}>
          {isApplying ? 'Stop' : outcome ? 'Close' : 'Cancel'}
        </button>
        {outcome && !hasEnded && (
          <button class="main" onClick={onRetry}>
            Preview again
          </button>
        )}
        {applied === undefined && changes.length > 0 && (
          <button
            class={changes.some(({ write }) => write.delete) ? 'main danger' : 'main'}
            onClick={() => void apply()}
          >
            {verb} {formatCount(changes.length, 'key')}
          </button>
        )}
      </div>
    </section>
  );
}

function StaleNote({ changes }: { changes: PreviewedWrite[] }) {
  const stale = changes.filter(({ write, modified }) => (write.modified ?? modified) !== modified);
  if (!stale.length) return null;
  return (
    <p class="note warning">
      <strong>{formatCount(stale.length, 'key')} changed since the comparison.</strong> Check the diff again:{' '}
      <code>{stale.slice(0, 10).map(keyName).join(', ')}</code>
      {stale.length > 10 && ', …'}
    </p>
  );
}

function AtomicityNote({ transactions, skipChanged }: { transactions: number; skipChanged?: boolean }) {
  if (!transactions) return <p class="note">Nothing would change.</p>;

  const skipNote = skipChanged && 'A key that changes before you confirm is left as it is.';
  return transactions === 1 ? (
    <p class="note">
      <strong>Atomic:</strong> one transaction.{' '}
      {skipNote || 'If one of its keys changes before you confirm, nothing is applied.'}
    </p>
  ) : (
    <p class="note warning">
      <strong>Not atomic:</strong> this takes {formatCount(transactions, 'transaction')}, and other clients see the
      steps. {skipNote || 'It stops if a key has changed since this preview. Earlier transactions are not undone.'}
    </p>
  );
}

// The effects that destroy data are listed first.
const effectLabels: [WritePreview['effect'], string][] = [
  ['delete', 'to delete'],
  ['update', 'to overwrite'],
  ['create', 'to create'],
  ['kept', 'written again since the comparison, and skipped'],
  ['expired', 'whose lease has ended, and skipped'],
  ['refused', 'not allowed, and skipped'],
  ['unchanged', 'unchanged'],
];

function WriteList({ target, previewed }: { target: Target; previewed: PreviewedWrite[] }) {
  const groups = effectLabels
    .map(([effect, label]) => ({ effect, label, rows: previewed.filter((row) => row.effect === effect) }))
    .filter(({ rows }) => rows.length);
  return (
    <>
      {groups.map(({ effect, label, rows }) => (
        <details key={effect} class={`effect ${effect}`} open={effect !== 'unchanged'}>
          <summary>
            {formatCount(rows.length, 'key')} {label}
          </summary>
          <WriteRows target={target} rows={rows} />
        </details>
      ))}
    </>
  );
}

function WriteRows({ target, rows }: { target: Target; rows: PreviewedWrite[] }) {
  const [limit, setLimit] = useState(200);
  const [expanded, setExpanded] = useState<PreviewedWrite>();
  return (
    <ul>
      {rows.slice(0, limit).map((row, i) => (
        <li key={row.write.key}>
          {row.reason !== rows[i - 1]?.reason && <p class="quiet">{row.reason}</p>}
          <button
            class="row"
            aria-expanded={row === expanded}
            onClick={() => setExpanded(row === expanded ? undefined : row)}
          >
            <span>
              <bdi>{keyName(row)}</bdi> {row.lease && <small>{row.lease}</small>}
            </span>
          </button>
          {row === expanded && <WriteDiff target={target} write={toRequest(row)} />}
        </li>
      ))}
      {rows.length > limit && (
        <li>
          <p>
            <button onClick={() => setLimit(4 * limit)}>Show more</button>
          </p>
        </li>
      )}
    </ul>
  );
}

// WriteDiff compares a key at the mod revision write.modified with the value that write would give it.
export function WriteDiff({ target, write }: { target: Target; write: Write & { modified: number } }) {
  const [reveal, setReveal] = useState(false);
  const { result, failure } = useRequest(
    () => sendJson<Values>('POST', targetPath(target.id, 'writes/diff'), write, { reveal }),
    [target.id, write.key, write.modified, reveal],
  );
  if (failure) return <ErrorPanel failure={failure} />;
  if (!result) return <Loading subject="the values" />;
  const { before, after } = result;
  const value = after ?? before;
  if (!value) return <p class="quiet">The key does not exist.</p>;
  const note = before?.note ?? after?.note;
  return (
    <>
      {(before?.masked || after?.masked) && (
        <p class="note">
          Values of Secrets are masked here.{' '}
          {target.reveals && <button onClick={() => setReveal(true)}>Show them</button>}
        </p>
      )}
      {note && <p class="note">{note}</p>}
      <DiffViewer {...toDiffTexts(before, after)} label="What would change" language={detectLanguage(value)} />
    </>
  );
}
