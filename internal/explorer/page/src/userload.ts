// The load of each user, from the counters of all members.

import type { LoadSample, HealthUserLoad as UserLoad } from './apitypes';

export const noLoad: UserLoad = { requests: 0, writtenBytes: 0, watches: 0, refusals: 0 };

// A counter that has decreased was reset by a restart of its member.
const increase = (now: number, before = 0) => (now < before ? now : now - before);

// sumLoad adds up the members of the last sample. In the result, requests and writtenBytes are rates per second since
// each member's first sample. missing names the members that are left out, because they lack one of the two samples.
export function sumLoad(samples: LoadSample[]) {
  const users = new Map<string, UserLoad>();
  const missing: string[] = [];
  const last = samples.at(-1);
  for (const member of last?.members ?? []) {
    const findUsers = (sample: LoadSample) => sample.members.find(({ name }) => name === member.name)?.users;
    const first = samples.find(findUsers);
    const seconds = first ? (Date.parse(last!.time) - Date.parse(first.time)) / 1000 : 0;
    if (!member.users || seconds <= 0) {
      missing.push(member.name);
      continue;
    }
    const before = findUsers(first!)!;
    for (const [name, now] of Object.entries(member.users)) {
      const sum = users.get(name) ?? noLoad;
      users.set(name, {
        requests: sum.requests + increase(now.requests, before[name]?.requests) / seconds,
        writtenBytes: sum.writtenBytes + increase(now.writtenBytes, before[name]?.writtenBytes) / seconds,
        watches: sum.watches + now.watches,
        refusals: sum.refusals + now.refusals,
      });
    }
  }
  return { users, missing };
}
