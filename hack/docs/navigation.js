import path from "node:path";
import { listPages, readPage, toSitePath } from "./pages.js";

// buildSidebar derives the navigation from docs/README.md: "##" starts a section, "###" starts a group, and a list item that
// starts with a link is a page. The README of a subdirectory adds the pages that it links to. An unlisted page is an error.
// The list before the first section belongs to the landing page.
export function buildSidebar() {
  const unlisted = new Set(listPages().filter((page) => page !== "README.md"));

  function createItem(text, page) {
    unlisted.delete(page);
    const item = { text, link: `/${toSitePath(page)}` };
    if (page.endsWith("/README.md")) {
      item.collapsed = true;
      item.items = listLinkedSiblings(page).map((sibling) => createItem(readTitle(sibling), sibling));
    }
    return item;
  }

  const sections = [];
  let group;
  for (const line of readPage("README.md").split("\n")) {
    const link = line.match(/^- \[(.+?)\]\((.+?\.md)\)/);
    if (line.startsWith("## ")) {
      group = { text: line.slice(3), items: [] };
      sections.push(group);
    } else if (line.startsWith("### ")) {
      group = { text: line.slice(4), items: [], collapsed: true };
      sections.at(-1).items.push(group);
    } else if (link && group) {
      group.items.push(createItem(link[1], link[2]));
    }
  }
  if (unlisted.size > 0) {
    throw new Error(`add these pages to docs/README.md, or to the README.md of their directory: ${[...unlisted].join(", ")}`);
  }
  return sections;
}

export function findFirstLink(item) {
  return item.link ?? findFirstLink(item.items[0]);
}

function listLinkedSiblings(index) {
  const text = readPage(index);
  return listPages().filter((page) => page !== index && path.dirname(page) === path.dirname(index) && text.includes(`](${path.basename(page)})`));
}

function readTitle(page) {
  return readPage(page).match(/^# (.+)/m)?.[1].replaceAll("`", "") ?? page;
}
