// A new key.
import {useEffect, useRef, useState} from 'preact/hooks';
import {useAnswer} from './ask';
import {at, Failure, type Lease, lines, type Value} from './api';
import {Editor} from './code';
import {draftOf, keep} from './drafts';
import {type Key, show, typed} from './keys';
import {Problem} from './parts';
import {go, href, type Place} from './place';
import {type Change, Review} from './review';

async function leasesOf(target: string, signal: AbortSignal) {
  const all: Lease[] = [];
  for await (const lease of lines<Lease>(at(target, 'leases'), {}, signal)) all.push(lease);
  return all;
}

export function NewKey({place}: {place: Place}) {
  const {target, folder = ''} = place, kept = draftOf(target, place.key ?? '');
  const [name, setName] = useState(show(place.key ?? folder)), [text, setText] = useState(kept?.text ?? '');
  const [lease, setLease] = useState(''), [seconds, setSeconds] = useState(600), [change, review] = useState<Change>(), [taken, take] = useState<{key: Key; present?: Value}>();
  const {answer: leases = []} = useAnswer(signal => leasesOf(target, signal), [target]);
  const key = typed(name), first = useRef<HTMLInputElement>(null);
  useEffect(() => first.current?.focus(), [!change]);
  const done = () => { keep(target, place.key ?? ''); go({target, key}); };
  const next = () => {
    take(undefined);
    review({target, key, draft: {text, bytes: text === kept?.text ? kept.bytes : undefined}, ...(lease === 'new' ? {seconds} : {lease: lease || undefined})});
  };
  return <section class="pane" aria-label="New key">
    <h1>New key</h1>
    {taken && <Problem failure={new Failure('conflict', `${show(taken.key)} already exists. Nothing was changed. Choose another name, or edit that key.`)}>
      <a class="button" href={href({target, key: taken.key})}>Show that key</a></Problem>}
    {change ? <Review change={change} back={() => review(undefined)} saved={done} conflict={present => { review(undefined); take({key, present}); }}/>
      : <form class="new" onSubmit={event => { event.preventDefault(); next(); }}>
        <label>Key <input required value={name} onInput={event => setName(event.currentTarget.value)} autocomplete="off" spellcheck={false}
          ref={first}/></label>
        <label>Lease <select value={lease} onChange={event => setLease(event.currentTarget.value)}>
          <option value="">None: the key stays until it is deleted</option>
          <option value="new">New lease: the key expires after a set time</option>
          {leases.map(({id, seconds}) => <option key={id} value={id}>{id}, expires in {seconds} s unless kept alive</option>)}
        </select></label>
        {lease === 'new' && <label>Seconds <input type="number" required min={1} max={9e9} value={seconds}
          onInput={event => setSeconds(event.currentTarget.valueAsNumber)}/></label>}
        <Editor text={text} label="Text of the value" language="plain" change={setText} done={next}/>
        <div class="buttons"><button type="submit" class="main">Review</button></div>
      </form>}
  </section>;
}
