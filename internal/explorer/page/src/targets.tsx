// The clusters that one may look at, and how their members are.
import {useAnswer} from './ask';
import {at, get, type Member, type Target} from './api';
import {Loading, Problem, size} from './parts';
import {href} from './place';

export function Targets({targets, user}: {targets: Target[]; user?: string}) {
  return <section class="pane wide" aria-label="Clusters">
    <h1 tabIndex={-1}>Clusters</h1>
    {user && <p class="quiet">Signed in as {user}.</p>}
    {!targets.length && <p class="state">There is no cluster whose keys you may read. Ask the explorer's administrator for access.</p>}
    {targets.map(target => <Cluster key={target.id} target={target}/>)}
  </section>;
}

function Cluster({target}: {target: Target}) {
  const {answer, failure, again} = useAnswer(signal => get<Target>(at(target.id), {}, signal), [target.id]);
  const members = answer?.members ?? [], well = members.filter(({error}) => !error).length;
  return <article class="cluster" aria-labelledby={`of-${target.id}`}>
    <div class="bar">
      <h2 id={`of-${target.id}`}><a href={href({target: target.id, folder: target.start ?? ''})}>{target.title}</a></h2>
      {answer && <span class={well === members.length ? 'health good' : 'health bad'}>{well} of {members.length} members answer</span>}
      <a class="button" href={href({target: target.id, screen: 'leases'})}>Leases</a>
    </div>
    {target.readOnly && <p class="quiet">{target.readOnly}</p>}
    {failure && <Problem failure={failure}><button onClick={again}>Try again</button></Problem>}
    {!answer && !failure && <Loading what="the member status"/>}
    {answer && <div class="scroll" tabIndex={0} role="region" aria-label={`Members of ${target.title}`}><table>
      <thead><tr><th>Member</th><th>Role</th><th>etcd</th><th class="number">Database</th><th class="number extra">In use</th></tr></thead>
      <tbody>{members.map(member => <MemberRow key={member.endpoint} member={member}/>)}</tbody></table></div>}
  </article>;
}

function MemberRow({member: {endpoint, leader, learner, version, size: all = 0, inUse = 0, error}}: {member: Member}) {
  if (error) return <tr><th><code>{endpoint}</code></th><td colSpan={4} class="bad">{error}</td></tr>;
  return <tr><th><code>{endpoint}</code></th><td>{leader ? 'leader' : learner ? 'learner' : 'follower'}</td><td>{version}</td>
    <td class="number">{size(all)}</td><td class="number extra">{size(inUse)}</td></tr>;
}
