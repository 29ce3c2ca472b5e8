// The values that a key had, and what each write changed.
import {useAnswer} from './ask';
import {historyOf, type Value} from './api';
import {Difference} from './code';
import {Loading, Problem, size} from './parts';
import {go, href} from './place';
import {languageOf, readable} from './text';
import {bringBack, type OfKey} from './value';

export function HistoryOf({target, place, keyName, value, reveal}: OfKey) {
  const {answer, failure, again} = useAnswer(signal =>
    historyOf(place.target, keyName, value.until, reveal, signal), [place.target, keyName, value.until, reveal, value.modified]);
  if (failure) return <Problem failure={failure}><button onClick={again}>Try again</button></Problem>;
  if (!answer) return <Loading what="the history"/>;

  const {values, compacted, more} = answer;
  const chosen = values.find(({modified}) => modified === place.revision) ?? values[0];
  const older = values.filter(({modified}) => modified < chosen.modified);
  const before = older.find(({modified}) => modified === place.before) ?? older.at(0);
  const to = (revision: number, before?: number) => ({target: place.target, key: keyName, tab: 'history' as const, revision, before});
  return <section class="history" aria-label="History">
    <div class="revisions">
      <ol aria-label="Revisions, the newest first">{values.map((old, i) => <li key={old.modified}>
        <a href={href(to(old.modified))} aria-current={old === chosen ? 'true' : undefined}>
          <strong>{old.modified}</strong> <span>{i === 0 ? value.until ? 'deleted since' : 'current' : old.writes === 1 ? 'created' : `write ${old.writes}`}</span>
          {' '}<small>{size(old.size)}</small></a>
      </li>)}</ol>
      <p class="state">{compacted ? 'etcd has compacted earlier revisions.' : more ? 'Older ones are not shown.' : 'This is the full history since the key was created.'}</p>
    </div>
    <div class="compared">
      <div class="bar">
        {before ? <label>Revision {chosen.modified}, compared with <select value={before.modified}
          onChange={event => go(to(chosen.modified, Number(event.currentTarget.value)))}>
          {older.map(({modified}) => <option key={modified} value={modified}>{modified}</option>)}</select></label>
          : <p>Revision {chosen.modified}{compacted || more ? ': the previous revision is not available to compare.' : ' created the key.'}</p>}
        {canReturn(target.readOnly, chosen, values[0], !!value.until) &&
          <button onClick={() => void bringBack(place.target, keyName, chosen)}>Bring {chosen.modified} back…</button>}
      </div>
      <Difference before={before ? readable(before) : compacted || more ? readable(chosen) : ''} after={readable(chosen)}
        label={`What revision ${chosen.modified} changed`} language={languageOf(chosen)}/>
    </div>
  </section>;
}

const canReturn = (readOnly: string | undefined, old: Value, last: Value, isDeleted: boolean) =>
  !readOnly && !last.refusal && (isDeleted || old !== last) && old.bytes !== undefined;
