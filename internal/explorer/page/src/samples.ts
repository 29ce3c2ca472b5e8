// The recorded health of a cluster, and the rates and events that follow from it.

import type { HealthMember, HealthSample, HealthTiming } from './apitypes';

export const stateLabels: Record<HealthMember['state'], string> = {
  healthy: 'is healthy',
  lagging: 'is far behind',
  noLeader: 'has no leader',
  unreachable: 'does not answer',
  foreign: 'belongs to another cluster',
  connected: 'is connected',
  disconnected: 'is disconnected',
  unknown: 'is not queried',
};

export type Sample = HealthSample & {
  // seconds is the Unix time.
  seconds: number;
  // leaderTerm is the latest term that had a leader, and leaderChanges counts the changes of that term.
  leaderTerm?: number;
  leaderChanges: number;
  // afterGap is true if counters cannot be compared with the previous sample, after a failure or a restore.
  afterGap: boolean;
};
export type Recording = { samples: Sample[]; events: { time: string; text: string }[]; interrupted?: boolean };

export const emptyRecording: Recording = { samples: [], events: [] };
export const maxSamples = 1200;
const maxEvents = 100;

export const findLeader = ({ members, leader }: HealthSample) => members.find(({ id }) => leader && id === leader);
export const findMember = (health: HealthSample, name: string) => health.members.find((member) => member.name === name);

export const memberTone = ({ state }: HealthMember) =>
  state === 'healthy' || state === 'connected' ? 'good' : state === 'unknown' ? '' : 'bad';

// addSample records a response. health is undefined if the request failed.
export function addSample(recording: Recording, health?: HealthSample): Recording {
  if (!health) return { ...recording, interrupted: true };
  const { samples, events, interrupted } = recording;
  const previous = samples.at(-1);
  const seconds = Date.parse(health.time) / 1000;
  if (previous?.seconds === seconds) return recording;
  const leaderTerm = health.leader ? health.term : previous?.leaderTerm;
  const leaderChanges = previous ? previous.leaderChanges + Number(leaderTerm !== previous.leaderTerm) : 0;
  const sample = { ...health, seconds, leaderTerm, leaderChanges, afterGap: interrupted || health.id !== previous?.id };
  const newEvents = previous ? [...describeChanges(previous, sample)].map((text) => ({ time: health.time, text })) : [];
  return {
    samples: [...(samples.length < maxSamples ? samples : downsample(samples, seconds)), sample],
    events: [...newEvents.reverse(), ...events].slice(0, maxEvents),
  };
}

// downsample keeps at most half of the samples, evenly spaced. Rates stay exact, because samples hold counters.
function downsample(samples: Sample[], now: number) {
  const step = Math.abs(now - samples[0].seconds) / (maxSamples / 2);
  const kept = [samples[0]];
  let afterGap = false;
  for (const sample of samples.slice(1)) {
    afterGap ||= sample.afterGap;
    if (sample.seconds - kept.at(-1)!.seconds <= step) continue;
    kept.push({ ...sample, afterGap });
    afterGap = false;
  }
  return kept;
}

function* describeChanges(before: Sample, after: Sample) {
  if (before.id !== after.id) yield `The cluster ID changed to ${after.id}.`;
  for (const { id, name } of before.members)
    if (id && after.voters && !after.members.some((member) => member.id === id)) yield `${name} was removed.`;
  for (const { id, name, state, learner } of after.members) {
    const old = before.members.find((member) => (id ? member.id === id : member.name === name));
    if (!old && id && before.voters) yield `${name} was added.`;
    if (old?.learner && !learner) yield `${name} was promoted to a voter.`;
    if (old && old.state !== state) yield `${name} ${stateLabels[state]}.`;
  }
  if (after.leaderChanges > before.leaderChanges)
    yield `${findLeader(after)?.name ?? after.leader} was elected leader in term ${after.term}.`;
  const [oldAlarms, alarms] = [before, after].map((s) => s.alarms?.map((a) => `${a.name} on ${a.member}`) ?? []);
  for (const alarm of alarms) if (!oldAlarms.includes(alarm)) yield `Alarm ${alarm} was raised.`;
  for (const alarm of oldAlarms) if (!alarms.includes(alarm)) yield `Alarm ${alarm} was cleared.`;
}

// writeRate returns the revisions per second between two samples.
export const writeRate = (sample: Sample, previous?: Sample) =>
  previous && Math.max(0, sample.revision - previous.revision) / (sample.seconds - previous.seconds);

// meanMilliseconds returns the mean duration between two readings. It is undefined if the member was idle or restarted.
export const meanMilliseconds = (timing?: HealthTiming, previous?: HealthTiming) =>
  timing && previous && timing.count > previous.count && timing.seconds >= previous.seconds
    ? (1000 * (timing.seconds - previous.seconds)) / (timing.count - previous.count)
    : undefined;
