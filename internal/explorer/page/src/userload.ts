// The load of each user, from the counters of all members.

import type { HealthUserLoad, LoadSample } from './apitypes';

export type UserLoad = Omit<HealthUserLoad, 'countsReads'>;

export const noLoad: UserLoad = { seconds: 0, requests: 0, readBytes: 0, writtenBytes: 0, watches: 0, refusals: 0 };

// A counter that has decreased was reset by a restart of its member.
const increase = (now: number, before = 0) => (now < before ? now : now - before);

// sumLoad adds up the members of the last sample. In the result, all but watches and refusals are rates per second since
// each member's first sample. missing names the members that are left out, because they lack one of the two samples.
// outdated names those of an earlier release, which count neither time nor reads.
export function sumLoad(samples: LoadSample[]) {
  const users = new Map<string, UserLoad>();
  const missing: string[] = [];
  const outdated: string[] = [];
  const last = samples.at(-1);
  for (const member of last?.members ?? []) {
    const findUsers = (sample: LoadSample) => sample.members.find(({ name }) => name === member.name)?.users;
    const first = samples.find(findUsers);
    const seconds = first ? (Date.parse(last!.time) - Date.parse(first.time)) / 1000 : 0;
    if (!member.users || seconds <= 0) {
      missing.push(member.name);
      continue;
    }
    if (Object.values(member.users).every(({ countsReads }) => !countsReads)) outdated.push(member.name);

    const before = findUsers(first!)!;
    for (const [name, now] of Object.entries(member.users)) {
      const sum = users.get(name) ?? noLoad;
      const addRate = (field: keyof UserLoad) => sum[field] + increase(now[field], before[name]?.[field]) / seconds;
      users.set(name, {
        seconds: addRate('seconds'),
        requests: addRate('requests'),
        readBytes: addRate('readBytes'),
        writtenBytes: addRate('writtenBytes'),
        watches: sum.watches + now.watches,
        refusals: sum.refusals + now.refusals,
      });
    }
  }
  return { users, missing, outdated };
}
