// Recognizes and formats JSON and YAML in values that are not Kubernetes objects.

import { isCollection, parseAllDocuments } from 'yaml';
import type { Language } from './editor';

// These limits keep a hostile value from blocking the browser.
const maxYamlLength = 64 << 10;
const maxFormattedLength = 8 << 20;

// findJsonError returns the parser's message if text is not valid JSON.
export function findJsonError(text: string) {
  try {
    JSON.parse(text);
  } catch (reason) {
    return (reason as Error).message;
  }
}

// A bracket alone does not indicate JSON: it also starts INI sections, log lines and IPv6 addresses.
const jsonStart = /^\s*(\{(?!\{)|\[\s*([[{"\]]|(-?[\d.]+|true|false|null)\s*([,\]]|$)))/;
const yamlStart = /^(---(\s|$)|- |["']?[\w./-]+["']?:(\s|$))/;

// guessLanguage judges by the start of text, so that it also recognizes broken and unfinished documents.
export function guessLanguage(text: string): Language {
  if (jsonStart.test(text)) return 'json';
  const firstLine = text
    .split('\n', 1000)
    .map((line) => line.trim())
    .find((line) => line && !line.startsWith('#'));
  return yamlStart.test(firstLine ?? '') ? 'yaml' : 'plain';
}

// findBrokenJson returns the syntax error of a text that starts like JSON, or that replaces JSON.
export const findBrokenJson = (text: string, replacesJson: boolean) =>
  replacesJson || guessLanguage(text) === 'json' ? findJsonError(text) : undefined;

// jsonTokens matches the tokens of valid JSON. An empty object or array is one token.
export const jsonTokens = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;

// formatJson changes only white space. JSON.stringify would round long numbers, reorder fields and drop duplicates.
function formatJson(text: string) {
  if (findJsonError(text)) return text;
  let formatted = '';
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(depth)}`;
  for (const [token] of text.matchAll(jsonTokens)) {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') {
      depth--;
      formatted += newLine();
    }
    formatted += token + ('{[,'.includes(token) ? newLine() : token === ':' ? ' ' : '');
    if (formatted.length > maxFormattedLength) return text;
  }
  return formatted;
}

// formatYaml keeps comments. The failsafe schema treats all scalars as strings, which preserves their spelling.
function formatYaml(text: string) {
  if (text.length > maxYamlLength) return text;
  try {
    const documents = parseAllDocuments(text, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false });
    if (!documents.some(({ contents }) => isCollection(contents))) return text;
    return documents.map((document) => document.toString({ lineWidth: 0, flowCollectionPadding: false })).join('');
  } catch {
    return text;
  }
}

// formatText indents text by two spaces for each level. It returns text itself if that is not valid in the language.
export function formatText(text: string, language: Language) {
  const formatted = language === 'json' ? formatJson(text) : language === 'yaml' ? formatYaml(text) : text;
  return formatted.trimEnd() === text.trimEnd() ? text : formatted;
}
