// Editing: the text, then the diff, then the change. Where the key moved on meanwhile, all three are shown:
// nothing of others is overwritten unseen.
import {useState} from 'preact/hooks';
import {useAnswer} from './ask';
import {valueOf} from './api';
import {Difference, Editor, Text} from './code';
import {type Draft, draftOf, keep} from './drafts';
import {Loading, Problem} from './parts';
import {go} from './place';
import {type Change, Review} from './review';
import {combine, languageOf, readable} from './text';
import type {OfKey} from './value';

type Step = {name: 'write'} | {name: 'review'; change: Change} | {name: 'conflict'};

export function EditValue({place, keyName, value, again}: OfKey & {again: () => void}) {
  const {target} = place;
  const [draft, setDraft] = useState<Draft>(() => draftOf(target, keyName) ?? {read: value, text: value.text ?? ''});
  const review = (draft: Draft): Step => ({name: 'review', change: {target, key: keyName, draft}});
  const [step, to] = useState<Step>(() => draft.bytes ? review(draft) : {name: 'write'});
  const write = (next: Draft) => {
    setDraft(next);
    keep(target, keyName, next.text === next.read?.text && !next.bytes ? undefined : next);
  };
  const leave = () => {
    keep(target, keyName);
    again();
    go({target, key: keyName});
  };
  if (step.name === 'review') {
    return <Review change={step.change} saved={leave} conflict={() => to({name: 'conflict'})}
      back={() => { write({...draft, bytes: undefined}); to({name: 'write'}); }}/>;
  }
  if (step.name === 'conflict') {
    return <Conflict {...{target, keyName, draft}} discard={leave} proceed={next => { write(next); to(review(next)); }}/>;
  }
  const movedOn = draft.read && (value.until || value.modified !== draft.read.modified);
  return <section class="edit" aria-label="Edit">
    <div class="bar">
      <p>{movedOn ? <>The key {value.until ? 'was deleted' : 'has changed'} since you started editing. <button onClick={() => to({name: 'conflict'})}>Compare</button></>
        : 'You will see what changes before it is saved.'}</p>
      <span class="buttons"><button onClick={leave}>Discard</button>
        <button class="main" aria-keyshortcuts="Control+Enter" onClick={() => to(review(draft))}>Review</button></span>
    </div>
    <Editor isFirst text={draft.text} label="Text of the value" language={languageOf(draft.read ?? value)}
      change={text => write({...draft, text})} done={() => to(review(draft))}/>
  </section>;
}

function Conflict({target, keyName, draft, discard, proceed}: {
  target: string; keyName: string; draft: Draft; discard: () => void; proceed: (draft: Draft) => void;
}) {
  // What was read of a Secret was shown: so is what it is now.
  const {answer: now, failure, again} = useAnswer(signal => valueOf(target, keyName, 0, draft.read?.revealed, signal), [target, keyName]);
  if (failure?.code === 'missing') {
    return <Problem failure={failure}>
      <button onClick={discard}>Discard my text</button><button onClick={() => proceed({...draft, read: undefined})}>Create it again with my text</button>
    </Problem>;
  }
  if (failure) return <Problem failure={failure}><button onClick={again}>Try again</button></Problem>;
  if (!now) return <Loading what="the current value"/>;

  const read = draft.read ? readable(draft.read) : '', theirs = readable(now), language = languageOf(now);
  const both = draft.bytes ? undefined : combine(read, theirs, draft.text);
  return <section class="conflict" aria-labelledby="conflict">
    <div class="bar">
      <p role="alert" id="conflict"><strong>Somebody changed this key since you read it.</strong> Nothing was saved. {both === undefined
        ? 'Both of you changed the same lines.' : 'You changed different lines: both changes can be kept.'}</p>
      <span class="buttons"><button onClick={discard}>Discard mine</button>
        <button class={both === undefined ? 'main' : ''} onClick={() => proceed({...draft, read: now})}>Compare mine with current</button>
        {both !== undefined && <button class="main" onClick={() => proceed({read: now, text: both})}>Keep both</button>}</span>
    </div>
    <div class="three">
      <div><h2>What you read <small>revision {draft.read?.modified ?? 'none'}</small></h2><Text text={read} label="What you read" language={language}/></div>
      <div><h2>What is there now <small>revision {now.modified}</small></h2>
        <Difference before={read} after={theirs} label="What is there now" language={language}/></div>
      <div><h2>What you want</h2><Difference before={read} after={draft.text} label="What you want" language={language}/></div>
    </div>
  </section>;
}
