// The three-way merge of valid JSON. It joins pieces of the texts, so numbers, escapes, the order of fields and white
// space stay as they are.

import { jsonTokens } from './format';
import { mergeSequences, type PickWinner, type Versions } from './mergesequences';

// A Member is a field of an object, or an item of an array. Its text is lead + label + value + trail.
type Member = {
  // name is the decoded name of a field, and label its text up to the value. Both are empty for an item.
  name: string;
  label: string;
  value: string;
  // lead and trail are white space. The first member has no lead, and the last no trail: those belong to the container.
  lead?: string;
  trail: string;
};

// A Container is an object or an array. open and close are its brackets, with the white space on both sides.
type Container = { open: string; members: Member[]; close: string };

// maxDepth limits the recursion, which reads each level again. Deeper values are compared as a whole.
const maxDepth = 64;

const memberStart = /^(\s*)(?:("[^"\\]*(?:\\.[^"\\]*)*")(\s*:\s*))?/;

function parseMember(text: string): Member {
  const [start, lead, quotedName = '', colon = ''] = text.match(memberStart)!;
  const value = text.slice(start.length).trimEnd();
  const name = quotedName && JSON.parse(quotedName);
  return { name, label: quotedName + colon, value, lead, trail: text.slice(start.length + value.length) };
}

function parseContainer(text: string): Container {
  const inner = text.trim().slice(1, -1);
  const start = text.length - text.trimStart().length + 1 + (inner.length - inner.trimStart().length);
  const body = inner.trim();

  const members: Member[] = [];
  let depth = 0;
  let offset = 0;
  for (const { 0: token, index } of body.matchAll(jsonTokens)) {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token !== ',' || depth) continue;
    members.push(parseMember(body.slice(offset, index)));
    offset = index + 1;
  }
  if (body) members.push(parseMember(body.slice(offset)));
  if (body) members[0].lead = undefined;

  return { open: text.slice(0, start), members, close: text.slice(start + body.length) };
}

// compact removes the white space between tokens.
const compact = (text: string) => text.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, '$1');

const hasDuplicates = ({ members }: Container) => new Set(members.map(({ name }) => name)).size < members.length;

// mergeJson merges the fields and items that both sides have changed.
export function mergeJson(versions: Versions<string>, pickWinner: PickWinner, depth = 0): string {
  const { base, remote, local } = versions;
  if (local === base) return remote;
  if (remote === base || compact(remote) === compact(local)) return local;

  const merged = depth < maxDepth ? mergeContainers(versions, pickWinner, depth) : undefined;
  if (merged !== undefined) return merged;
  if (compact(local) === compact(base)) return remote;
  return compact(remote) === compact(base) ? local : pickWinner(versions);
}

// mergeContainers returns undefined unless all versions are arrays, or all are objects with unique names.
function mergeContainers(versions: Versions<string>, pickWinner: PickWinner, depth: number) {
  const texts = [versions.base, versions.remote, versions.local];
  const isObject = texts.every((text) => text.trimStart().startsWith('{'));
  if (!isObject && !texts.every((text) => text.trimStart().startsWith('['))) return undefined;
  const [base, remote, local] = texts.map(parseContainer);
  if (isObject && [base, remote, local].some(hasDuplicates)) return undefined;

  // The result has the layout of the remote side, unless the local side has formatted the text.
  const [frame, other] = local.open === base.open ? [remote, local] : [local, remote];
  const mergeItem = (member: Versions<Member>): Member => ({
    ...(frame === remote ? member.remote : member.local),
    value: mergeJson(
      { base: member.base.value, remote: member.remote.value, local: member.local.value },
      pickWinner,
      depth + 1,
    ),
  });

  const lists = { base: base.members, remote: remote.members, local: local.members };
  const members = isObject
    ? mergeFields(lists, orderNames(frame, other), mergeItem, pickWinner)
    : mergeSequences(lists, { identify: ({ value }) => compact(value), mergeItem, pickWinner });

  const usualLead = frame.members[1]?.lead ?? other.members[1]?.lead ?? frame.open.slice(frame.open.trimEnd().length);
  const parts = members.map(({ lead, label, value, trail }, i) => {
    const isReformatted = !isObject && local.open !== base.open;
    const space = i === 0 ? '' : isReformatted ? usualLead : (lead ?? usualLead);
    return space + label + value + (i === members.length - 1 ? '' : trail);
  });
  return frame.open + parts.join(',') + (local.close === base.close ? remote.close : local.close);
}

// orderNames returns the names of frame. Each name that only other has follows the same name as it does there.
function orderNames(frame: Container, other: Container) {
  const followers = new Map<string | undefined, string[]>([[undefined, []]]);
  for (const { name } of frame.members) followers.set(name, [name]);

  let previous: string | undefined;
  for (const { name } of other.members) {
    if (followers.has(name)) previous = name;
    else followers.get(previous)!.push(name);
  }
  return [...followers.values()].flat();
}

function mergeFields(
  lists: Versions<Member[]>,
  names: string[],
  mergeItem: (member: Versions<Member>) => Member,
  pickWinner: PickWinner,
) {
  const byName = (members: Member[]) => new Map(members.map((member) => [member.name, member]));
  const fields = { base: byName(lists.base), remote: byName(lists.remote), local: byName(lists.local) };
  const areEqual = (a?: Member, b?: Member) => (a && compact(a.value)) === (b && compact(b.value));

  return names.flatMap((name) => {
    const [base, remote, local] = [fields.base.get(name), fields.remote.get(name), fields.local.get(name)];
    if (base && remote && local) return mergeItem({ base, remote, local });

    // The field was added or removed.
    if (areEqual(local, base)) return remote ?? [];
    if (areEqual(remote, base) || areEqual(remote, local)) return local ?? [];
    return pickWinner({ base, remote, local }) ?? [];
  });
}
