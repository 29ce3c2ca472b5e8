// The overview: whether the cluster is healthy, its members, and their recent history.

import type { HealthMember, HealthSample } from './apitypes';
import { Charts, formatTime, memberColor } from './charts';
import { Backups, Conditions, OperationBanner } from './clusterstatus';
import { ErrorPanel, formatCount, formatSize, isExplained, Loading } from './components';
import { clusterStatus, healthFailure, interruption, type KnownStatus, recording } from './monitor';
import { findLeader, memberTone, type Recording, stateLabels } from './samples';

export function OverviewScreen() {
  const status = clusterStatus.value ?? {};
  const { samples } = recording.value;
  const failure = healthFailure.value;
  const sample = failure ? undefined : samples.at(-1);
  const health = sample && { ...sample, members: nameJoiningMembers(sample.members, status) };
  const { operation } = status;
  // While the data is replaced, stopped members and alarms are expected, and the banner is the summary.
  const isReplacingData = !!operation?.kind;
  return (
    <section class="pane wide overview" aria-label="Overview">
      <h1 class="hidden" tabIndex={-1}>
        Overview
      </h1>
      {failure && !isExplained(failure) && <ErrorPanel failure={failure} />}
      {!health && !interruption.value && (!failure || isExplained(failure)) && <Loading subject="the member status" />}
      {health && !isReplacingData && <Summary health={health} status={status} />}
      {health && !isReplacingData && <Alarms health={health} isManaged={!!status.conditions} />}
      {operation && !interruption.value && <OperationBanner operation={operation} />}
      {health && (health.leader || !isReplacingData) && (
        <ul class={health.leader ? 'members' : 'members leaderless'} aria-label="Members">
          {health.members.map((member, i) => (
            <MemberCard
              key={member.id ?? member.name}
              member={member}
              isLeader={member === findLeader(health)}
              isJoining={isJoining(member, status)}
              node={status.nodes?.[member.name]}
              color={memberColor(i)}
            />
          ))}
        </ul>
      )}
      {samples.length > 0 && (health?.leader || !isReplacingData) && (
        <div class="charts">
          <Charts samples={samples} />
          <Events {...recording.value} />
        </div>
      )}
      <Conditions status={status} />
      <Backups status={status} />
      {status.omitted?.map((text) => (
        <p key={text} class="note quiet">
          {text}
        </p>
      ))}
    </section>
  );
}

// nameJoiningMembers gives each new member one card. Until it has caught up, its ID and its endpoint look unrelated.
function nameJoiningMembers(members: HealthMember[], { joining = {} }: KnownStatus) {
  return members.flatMap((member) => {
    const [name, id] =
      Object.entries(joining).find(([name, id]) =>
        member.id ? member.id === id : member.name.includes(`//${name}.`),
      ) ?? [];
    if (!name) return member;
    if (member.id) return { ...member, name };
    return members.some((other) => other.id === id) ? [] : { ...member, name, learner: true };
  });
}

// isJoining is true for a learner that the operator is adding. It does not answer until it has the database.
const isJoining = (member: HealthMember, { operation }: KnownStatus) =>
  !!member.learner && member.state !== 'healthy' && !!operation && !operation.stalled;

const isNearlyFull = ({ size = 0, quota = Infinity }: HealthMember) => size > 0.8 * quota;

const findBackupProblem = ({ conditions }: KnownStatus) =>
  conditions?.find(({ type, status }) => type === 'BackupHealthy' && status === 'False');

const lacksQuorum = ({ leader, voters }: HealthSample) => !leader && !!voters && voters.running < voters.quorum;

// chooseHeadline returns the most serious fact about the cluster.
function chooseHeadline(health: HealthSample, status: KnownStatus): [text: string, tone: string] {
  const { leader, voters, members, alarms } = health;
  if (!leader && !voters) return ['No leader', 'bad'];
  if (!leader) return lacksQuorum(health) ? ['No quorum', 'bad'] : ['Electing a leader', 'warning'];
  if (findLeader(health)?.state === 'unreachable') return ['The leader does not answer', 'bad'];
  if (alarms) return ['Writes are rejected', 'bad'];
  if (members.some((member) => memberTone(member) === 'bad' && !isJoining(member, status)))
    return ['Degraded', 'warning'];
  if (status.operation?.stalled) return ['Stalled', 'warning'];
  if (members.some(isNearlyFull)) return ['The database is nearly full', 'warning'];
  if (findBackupProblem(status)) return ['Backups are broken', 'warning'];
  return [voters ? 'Healthy' : 'The cluster has a leader', 'good'];
}

function describeVoters({ leader, voters }: HealthSample) {
  if (!voters) return 'The state of some members is unknown.';
  const { total, quorum, running, healthy, mayFail } = voters;
  if (!leader) return `${running} of ${formatCount(total, 'voter')} reachable. An election needs ${quorum}.`;
  const count = `${healthy} of ${formatCount(total, 'voter')} healthy.`;
  if (healthy < quorum) return `${count} Writes need ${quorum}.`;
  return `${count} ${mayFail || 'None'} may fail without losing quorum.`;
}

function Facts({ facts }: { facts: Record<string, string | number | undefined> }) {
  return (
    <dl class="facts">
      {Object.entries(facts)
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

function Summary({ health, status }: { health: HealthSample; status: KnownStatus }) {
  const [headline, tone] = chooseHeadline(health, status);
  const backupProblem = findBackupProblem(status);
  const leader = findLeader(health)?.name ?? health.leader ?? 'none';
  return (
    <div class="bar">
      <div role="status">
        <h2 class={`headline health ${tone}`}>{headline}</h2>
        <p>{describeVoters(health)}</p>
        {lacksQuorum(health) && !interruption.value && (
          <p>Reads and writes fail. Bring the missing members back with their data, and delete no volume.</p>
        )}
        {backupProblem && <p>Backups: {backupProblem.reason}. The condition BackupHealthy below has the cause.</p>}
      </div>
      <Facts
        facts={{
          Leader: leader,
          Term: health.term,
          Revision: health.revision,
          Alarms: health.alarms?.length ?? 'none',
        }}
      />
    </div>
  );
}

const alarmAdvice: Record<string, string> = {
  NOSPACE: 'The database reached its quota. Delete keys or raise the quota. Then compact, defragment and disarm.',
  CORRUPT: "The members' data differs. Replace the member whose hash differs from the majority, then disarm.",
  MOVE: 'kubectl quorate import has stopped the writes. No data is damaged. Repeat that command, or add --undo.',
};

function Alarms({ health: { alarms = [] }, isManaged }: { health: HealthSample; isManaged: boolean }) {
  return (
    <>
      {[...new Set(alarms.map(({ name }) => name))].map((name) => (
        <div key={name} class="problem">
          <strong>
            Alarm {name} on {alarms.flatMap((alarm) => (alarm.name === name ? alarm.member : [])).join(', ')}
          </strong>
          {!isManaged && <p>{alarmAdvice[name]}</p>}
        </div>
      ))}
    </>
  );
}

type MemberCardProps = { member: HealthMember; isLeader: boolean; isJoining: boolean; node?: string; color: string };

function MemberCard({ member, isLeader, isJoining, node, color }: MemberCardProps) {
  const { id, name, state, learner, error, version, term, lag } = member;
  const tone = isJoining ? '' : memberTone(member);
  const role = isLeader ? 'Leader' : learner ? 'Learner' : tone === 'good' ? 'Follower' : 'Voter';
  const entries = lag === undefined ? undefined : formatCount(lag, 'entry', 'entries');
  return (
    <li class={`member ${isLeader ? 'leader' : ''} ${tone === 'bad' ? 'failed' : ''}`}>
      <div class="bar">
        <h3 title={id && `Member ID ${id}`}>
          <span class="swatch" style={{ background: color }} />
          {name}
        </h3>
        <span class={`health ${tone}`}>{isJoining ? 'joining' : stateLabels[state].replace(/^is /, '')}</span>
        {id && <span class="role">{role}</span>}
      </div>
      <Facts facts={{ Node: node, Version: version, Term: term, Lag: entries }} />
      {error && !isJoining && <small>{error}</small>}
      {id && !error && !entries && !isJoining && (
        <small>The explorer has no endpoint for this member, and relies on its peers.</small>
      )}
      <Database member={member} />
    </li>
  );
}

function Database({ member }: { member: HealthMember }) {
  const { size, inUse = 0, quota } = member;
  if (!size) return null;
  return (
    <div class="database">
      {quota && (
        <div class={isNearlyFull(member) ? 'quota bad' : 'quota'}>
          <span style={{ width: `${(100 * size) / quota}%` }} />
          <span style={{ width: `${(100 * inUse) / quota}%` }} />
        </div>
      )}
      <small>
        {formatSize(size)}
        {quota && ` of ${formatSize(quota)} quota (${Math.floor((100 * size) / quota)}%)`}, {formatSize(inUse)} in use
      </small>
    </div>
  );
}

function Events({ samples, events }: Recording) {
  return (
    <section class="chart">
      <h2>Events</h2>
      <div class="health-events scroll" role="log" aria-label="Events" tabIndex={0}>
        {[...events, { time: samples[0].time, text: 'The overview was opened.' }].map(({ time, text }) => (
          <p key={time + text}>
            <time dateTime={time}>{formatTime(time)}</time> {text}
          </p>
        ))}
      </div>
    </section>
  );
}
