// Randomized unit tests for the logic that needs no browser. `make page-units` runs this file, which throws on the
// first failure.

import type { HealthSample } from './apitypes';
import { splitAtDocsLinks } from './docslinks';
import { testEditing } from './editing.test';
import { testFolders } from './folders.test';
import { formatKey, fromBase64, fromText, type Key, parentFolder, parseKey, toBase64 } from './keys';
import { addSample, emptyRecording, maxSamples, meanMilliseconds, writeRate } from './samples';
import { Tree } from './tree';
import { sumLoad } from './userload';

const randomInt = (limit: number) => Math.floor(Math.random() * limit);
const randomItem = <T>(items: T[]) => items[randomInt(items.length)];
const randomArray = <T>(maxLength: number, create: () => T) => Array.from({ length: randomInt(maxLength + 1) }, create);

function assertEqual(description: string, got: unknown, want: unknown) {
  if (JSON.stringify(got) !== JSON.stringify(want))
    throw new Error(`${description}: got ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
}

testEditing(assertEqual);
testFolders(assertEqual);

// Only addresses of the documentation become links.
{
  const docs = 'https://github.com/Example-Org/etcd.operator/blob/main/docs/';
  const parts = ['See ', `${docs}move.md`, ', or restore (', `${docs}restore.md#from-a-store`, ').'];
  assertEqual('links', splitAtDocsLinks(parts.join(''), docs), parts);
  for (const hostile of [
    ...['../a.md', '%2e%2e/a.md', '..\\a.md', 'a.md/../../b', 'a.md?to=b', 'a.md.exe'].map((path) => docs + path),
    `${docs.replace('.com', '.com.example.org')}a.md`,
    `${docs.replace('.com', '.com@example.org')}a.md`,
    `${docs.replace('main', 'fork')}a.md`,
    `${docs.replace('etcd.', 'etcd-')}a.md`,
    `https://example.org/?${docs}a.md`,
    'javascript:alert(1)',
  ])
    assertEqual('no link', splitAtDocsLinks(hostile, docs), [hostile]);
}

// A restart gives no negative rate, and a member that returns does not add its whole counter.
{
  const loadOf = (count: number) => ({
    seconds: count / 4,
    requests: count,
    readBytes: 5 * count,
    writtenBytes: 10 * count,
  });
  const sampleAt = (second: number, counts: Record<string, number>) => ({
    time: new Date(second * 1000).toISOString(),
    members: Object.entries(counts).map(([name, count]) => ({
      name,
      users: count ? { app: { ...loadOf(count), watches: 1, refusals: 2, countsReads: name === 'steady' } } : undefined,
    })),
  });
  const { users, missing, outdated } = sumLoad([
    sampleAt(0, { steady: 100, restarted: 500, stopped: 7, returned: 0 }),
    sampleAt(2, { steady: 120, restarted: 4, stopped: 0, returned: 9000 }),
  ]);
  assertEqual('the load', users.get('app'), { ...loadOf(12), watches: 2, refusals: 4 });
  assertEqual('the outdated members', outdated, ['restarted']);
  assertEqual('the missing members', missing, ['stopped', 'returned']);
}

// A long recording stays bounded, and keeps its start, its rates and its elections. A restore is not a burst of writes.
{
  const healthAt = (second: number): HealthSample => ({
    time: new Date(second * 1000).toISOString(),
    id: second < 3001 ? 'original' : 'restored',
    revision: 7 * second + (second < 3001 ? 0 : 1e9),
    leader: second >= 100 && second < 110 ? undefined : 'a',
    term: Math.min(Math.max(second, 99), 110),
    members: [],
  });
  let recording = emptyRecording;
  for (let second = 0; second < 5 * maxSamples; second++) recording = addSample(recording, healthAt(second));
  const { samples } = recording;
  assertEqual('bounded from the start', [samples.length <= maxSamples, samples[0].seconds], [true, 0]);
  assertEqual('rates', [...new Set(samples.flatMap((s, i) => (s.afterGap ? [] : writeRate(s, samples[i - 1]))))], [7]);
  assertEqual('leader changes', samples.at(-1)!.leaderChanges, 1);
  assertEqual('mean time', meanMilliseconds({ count: 6, seconds: 2 }, { count: 2, seconds: 1 }), 250);
  assertEqual('after a restart', meanMilliseconds({ count: 2, seconds: 1 }, { count: 6, seconds: 2 }), undefined);
}

// The fragments include almost valid UTF-8, and text that resembles an escape sequence.
const keyFragments = [
  '/',
  'a',
  '\\',
  '\\x41',
  'x',
  '{',
  '\x00',
  '\x7f',
  '\xff',
  '\xc3',
  '\xa9',
  fromText('é'),
  fromText('\u202e'),
  fromText('👩‍🚀'),
  fromText('\u00a0'),
  '\xed\xa0\x80',
  '\xf4\x90\x80\x80',
  '\xc0\xaf',
  fromText('日本'),
];

for (let i = 0; i < 20_000; i++) {
  const key: Key = randomArray(6, () => randomItem(keyFragments)).join('');
  assertEqual(`typed(show(${JSON.stringify(key)}))`, parseKey(formatKey(key)), key);
  assertEqual('base64url', fromBase64(toBase64(key)), key);
  if (/[\p{Cc}\u202e\u00a0]/u.test(formatKey(key)))
    throw new Error(`${JSON.stringify(key)} is shown with invisible characters`);
}

for (const [key, folder] of [
  ['', ''],
  ['a', ''],
  ['/', ''],
  ['/a', '/'],
  ['/a/', '/'],
  ['/a/b', '/a/'],
  ['a//', 'a/'],
]) {
  assertEqual(`folderOf(${key})`, parentFolder(key), folder);
}

// A user restricted to one folder sees that folder in the tree, even if the parent level is reloaded at the same
// time.
const folders: Record<string, { name: string; folder?: boolean }[]> = {
  'mine/': [{ name: toBase64('first'), folder: true }],
  'mine/first/': [{ name: toBase64('a') }],
};
globalThis.fetch = async (url) => {
  const rows = folders[fromBase64(new URL(String(url), 'http://explorer').searchParams.get('prefix') ?? '')];
  if (!rows)
    return new Response(JSON.stringify({ code: 'denied', message: 'You may not read this.' }), { status: 403 });
  return new Response(
    [...rows.map((row) => ({ row })), { end: { revision: 1 } }].map((line) => `${JSON.stringify(line)}\n`).join(''),
  );
};
const tree = new Tree('team');
const [rootLine] = tree.lines();
void rootLine.level.loading!.then(() => tree.load(rootLine.level));
assertEqual('the row', await tree.reveal({ path: 'mine/first/a', folder: false }), {
  path: 'mine/first/a',
  folder: false,
});
assertEqual(
  'the tree',
  tree.lines().map((line) => (line.kind === 'row' ? line.row.path : line.kind)),
  ['mine/first/', 'mine/first/a', 'failure'],
);
