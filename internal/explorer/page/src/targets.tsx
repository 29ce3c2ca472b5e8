// The screen that lists the clusters that the user may read, with the status of their members.

import { getJson, type Member, type Target, targetPath } from './api';
import { ErrorPanel, formatSize, Loading } from './components';
import { useRequest } from './request';
import { href } from './route';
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

function ClusterCard({ target }: { target: Target }) {
  const { result, failure, reload } = useRequest(
    (signal) => getJson<Target>(targetPath(target.id), {}, signal),
    [target.id],
  );
  const members = result?.members ?? [];
  const healthyCount = members.filter(({ error }) => !error).length;
  return (
    <article class="cluster" aria-labelledby={`of-${target.id}`}>
      <div class="bar">
        <h2 id={`of-${target.id}`}>
          <a href={href({ target: target.id, folder: target.start ?? '' })}>{target.title}</a>
        </h2>
        {result && (
          <span class={healthyCount === members.length ? 'health good' : 'health bad'}>
            {healthyCount} of {members.length} members answer
          </span>
        )}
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
      {!result && !failure && <Loading subject="the member status" />}
      {result && (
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
              {members.map((member) => (
                <MemberRow key={member.endpoint} member={member} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </article>
  );
}

function MemberRow({ member: { endpoint, leader, learner, version, size = 0, inUse = 0, error } }: { member: Member }) {
  if (error)
    return (
      <tr>
        <th>
          <code>{endpoint}</code>
        </th>
        <td colSpan={4} class="bad">
          {error}
        </td>
      </tr>
    );
  return (
    <tr>
      <th>
        <code>{endpoint}</code>
      </th>
      <td>{leader ? 'leader' : learner ? 'learner' : 'follower'}</td>
      <td>{version}</td>
      <td class="number">{formatSize(size)}</td>
      <td class="number extra">{formatSize(inUse)}</td>
    </tr>
  );
}
