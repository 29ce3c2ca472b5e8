// The screen that lists the clusters that the user may read, with the status of their members.

import { getJson, type Target, targetPath } from './api';
import type { HealthMember, HealthSample } from './apitypes';
import { ErrorPanel, formatCount, formatSize, Loading } from './components';
import { useRequest } from './request';
import { href } from './route';
import { findLeader, memberTone, stateLabels } from './samples';
import { SnapshotCard } from './snapshot';

export function TargetsScreen({ targets, user }: { targets: Target[]; user?: string }) {
  return (
    <section class="pane wide" aria-label="Clusters">
      <h1 tabIndex={-1}>Clusters</h1>
      {user && <p class="quiet">Signed in as {user}.</p>}
      {!targets.length && (
        <p class="state">There is no cluster whose keys you may read. Ask the explorer's administrator for access.</p>
      )}
      {targets.map((target) =>
        target.snapshot ? (
          <SnapshotCard key={target.id} target={target} snapshot={target.snapshot} />
        ) : (
          <ClusterCard key={target.id} target={target} />
        ),
      )}
    </section>
  );
}

// summarizeMembers counts the entries of etcd's member list. An endpoint that matches none of them has no ID.
function summarizeMembers({ leader, members }: HealthSample): [text: string, tone: string] {
  const listed = members.filter(({ id }) => id);
  const tones = members.map(memberTone);
  const healthyCount = listed.filter((member) => memberTone(member) === 'good').length;
  const count = `${healthyCount} of ${formatCount(listed.length, 'member')} healthy`;

  if (!leader) return [`No leader, ${count}`, 'bad'];
  if (tones.includes('bad')) return [count, 'bad'];
  return healthyCount < listed.length ? [`${count}, the others unknown`, ''] : [count, 'good'];
}

function ClusterCard({ target }: { target: Target }) {
  const {
    result: health,
    failure,
    reload,
  } = useRequest((signal) => getJson<HealthSample>(targetPath(target.id, 'health'), {}, signal), [target.id]);
  const [summary, tone] = health ? summarizeMembers(health) : [];
  return (
    <article class="cluster" aria-labelledby={`of-${target.id}`}>
      <div class="bar">
        <h2 id={`of-${target.id}`}>
          <a href={href({ target: target.id, folder: target.start ?? '' })}>{target.title}</a>
        </h2>
        {summary && <span class={`health ${tone}`}>{summary}</span>}
        <a class="button" href={href({ target: target.id, screen: 'overview' })}>
          Overview
        </a>
      </div>
      {target.readOnly && <p class="quiet">{target.readOnly}</p>}
      {failure && (
        <ErrorPanel failure={failure}>
          <button onClick={reload}>Try again</button>
        </ErrorPanel>
      )}
      {!health && !failure && <Loading subject="the member status" />}
      {health && (
        <div class="scroll" tabIndex={0} role="region" aria-label={`Members of ${target.title}`}>
          <table>
            <thead>
              <tr>
                <th>Member</th>
                <th>Role</th>
                <th>etcd</th>
                <th class="number">Database</th>
                <th class="number extra">In use</th>
              </tr>
            </thead>
            <tbody>
              {health.members.map((member) => (
                <MemberRow key={member.id ?? member.name} member={member} isLeader={member === findLeader(health)} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </article>
  );
}

function MemberRow({ member, isLeader }: { member: HealthMember; isLeader: boolean }) {
  const { name, state, learner, version, size = 0, inUse = 0, error } = member;
  return (
    <tr>
      <th>
        <code>{name}</code>
      </th>
      {state === 'healthy' ? (
        <>
          <td>{isLeader ? 'leader' : learner ? 'learner' : 'follower'}</td>
          <td>{version}</td>
          <td class="number">{formatSize(size)}</td>
          <td class="number extra">{formatSize(inUse)}</td>
        </>
      ) : (
        <td colSpan={4} class={memberTone(member) === 'bad' ? 'bad' : 'quiet'}>
          {stateLabels[state]}
          {error && `: ${error}`}
        </td>
      )}
    </tr>
  );
}
