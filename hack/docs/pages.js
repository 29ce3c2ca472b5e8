import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

export const repoURL = `https://github.com/${process.env.REPOSITORY}`;
export const repoRoot = fileURLToPath(new URL("../..", import.meta.url));
export const docsDir = path.join(repoRoot, "docs");

// listPages returns the paths of all Markdown files, relative to docs/.
export function listPages() {
  return fs.readdirSync(docsDir, { recursive: true }).filter((file) => file.endsWith(".md")).sort();
}

export function readPage(page) {
  return fs.readFileSync(path.join(docsDir, page), "utf8");
}

// toSitePath makes a README the index page of its directory, as on GitHub.
export function toSitePath(page) {
  return page.replace(/README\.md$/, "index.md");
}
