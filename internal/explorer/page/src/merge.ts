// The three-way merge of concurrent edits: by fields for JSON, and by lines for other text.

import { findJsonError } from './format';
import { mergeJson } from './mergejson';
import { mergeSequences, type PickWinner, type Side } from './mergesequences';

export type Merge = { text: string; conflicts: number };

// mergeThreeWay applies both edits to base. Where they change the same field or line differently, it takes the version
// of winner, and counts a conflict.
export function mergeThreeWay(base: string, remote: string, local: string, winner: Side): Merge {
  let conflicts = 0;
  const pickWinner: PickWinner = (versions) => {
    conflicts++;
    return versions[winner];
  };

  const isJson = [base, remote, local].every((text) => !findJsonError(text));
  const text = isJson
    ? mergeJson({ base, remote, local }, pickWinner)
    : mergeLines(base.split('\n'), remote.split('\n'), local.split('\n'), pickWinner).join('\n');
  return { text, conflicts };
}

function mergeLines(base: string[], remote: string[], local: string[], pickWinner: PickWinner) {
  return mergeSequences(
    { base, remote, local },
    {
      identify: (line) => line,
      mergeItem: (line) => {
        if (line.local === line.base) return line.remote;
        return line.remote === line.base || line.remote === line.local ? line.local : pickWinner(line);
      },
      pickWinner,
    },
  );
}
