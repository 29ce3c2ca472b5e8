import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import GithubSlugger from "github-slugger";
import { docsDir, listPages, repoRoot, repoURL, toSitePath } from "./pages.js";

const sourceURL = `${repoURL}/blob/main/`;
const absoluteURL = /^[a-z]+:/;

// rewriteLinks is a markdown-it plugin. Links to pages stay on the site; links to all other files go to the repository.
export function rewriteLinks(md) {
  md.core.ruler.push("rewrite-links", ({ tokens, env }) => {
    for (const token of tokens.flatMap((block) => block.children ?? [])) {
      if (token.type === "link_open") token.attrSet("href", rewriteLink(token.attrGet("href"), env.path));
    }
  });
}

function rewriteLink(href, sourceFile) {
  if (absoluteURL.test(href) || href.startsWith("#")) return href;
  const [file, fragment = ""] = href.split(/(?=#)/);
  const target = path.resolve(path.dirname(sourceFile), file);
  const relative = path.relative(docsDir, target);
  const page = listPages().find((page) => page === relative || page === path.join(relative, "README.md"));
  return (page ? `/${toSitePath(page)}` : sourceURL + path.relative(repoRoot, target)) + fragment;
}

// checkLinks fails the build if a link points to a missing file or anchor. It does not check external sites.
export function checkLinks({ outDir, site }) {
  const broken = new Set([...findBrokenSiteLinks(outDir, site.base), ...findBrokenSourceLinks()]);
  if (broken.size > 0) {
    console.error(`Broken links:\n${[...broken].join("\n")}`);
    process.exit(1);
  }
}

function* findBrokenSiteLinks(outDir, base) {
  const results = new Map();
  for (const page of listPages()) {
    const htmlFile = path.join(outDir, toSitePath(page).replace(/\.md$/, ".html"));
    for (const href of findAll(fs.readFileSync(htmlFile, "utf8"), /<a [^>]*?href="([^"]+)"/g)) {
      let target;
      if (href.startsWith(sourceURL)) target = path.join(repoRoot, href.slice(sourceURL.length));
      else if (absoluteURL.test(href)) continue;
      else if (href.startsWith("#")) target = htmlFile + href;
      else target = path.join(outDir, href.replace(/\/(?=#|$)/, "/index.html").slice(base.length));
      if (!results.has(target)) results.set(target, targetExists(target));
      if (!results.get(target)) yield `docs/${page}: ${href.replace(sourceURL, "")}`;
    }
  }
}

// findBrokenSourceLinks checks the sections that messages, alerts and other files outside docs/ refer to.
function* findBrokenSourceLinks() {
  const args = ["grep", "--no-color", "-InoE", "docs/[a-z0-9/-]+\\.md#[a-z0-9-]+", "--", ":!docs"];
  for (const line of execFileSync("git", args, { cwd: repoRoot, encoding: "utf8" }).trim().split("\n")) {
    if (!targetExists(path.join(repoRoot, line.split(":").at(-1)))) yield line;
  }
}

// targetExists takes an absolute path with an optional "#anchor". Anchors are checked in HTML and Markdown files.
function targetExists(target) {
  const [file, anchor] = target.split("#");
  if (!fs.existsSync(file)) return false;
  if (!anchor || !/\.(html|md)$/.test(file)) return true;
  const text = fs.readFileSync(file, "utf8");
  const anchors = findAll(text, / id="([^"]+)"/g);
  if (file.endsWith(".md")) {
    const slugger = new GithubSlugger();
    anchors.push(...findAll(text.replace(/^```.*?^```/gms, ""), /^#+ (.+)/gm).map((heading) => slugger.slug(heading)));
  }
  return anchors.includes(decodeURIComponent(anchor));
}

// findAll returns the first capture group of each match.
function findAll(text, pattern) {
  return [...text.matchAll(pattern)].map((match) => match[1]);
}
