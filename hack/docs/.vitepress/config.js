import path from "node:path";
import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { applyHomeLayout, removeIntroduction } from "../home.js";
import { checkLinks, rewriteLinks } from "../links.js";
import { buildSidebar, findFirstLink } from "../navigation.js";
import { docsDir, repoRoot, repoURL, toSitePath } from "../pages.js";

const sidebar = buildSidebar();

// renderDiagrams passes Mermaid blocks, which GitHub renders natively, to the theme's component.
function renderDiagrams(md) {
  const renderCodeBlock = md.renderer.rules.fence;
  md.renderer.rules.fence = (tokens, i, ...rest) =>
    tokens[i].info.trim() === "mermaid" ? `<MermaidDiagram source="${md.utils.escapeHtml(tokens[i].content)}" />` : renderCodeBlock(tokens, i, ...rest);
}

export default defineConfig({
  title: "Quorate",
  description: "A Kubernetes operator for etcd",
  base: process.env.DOCS_BASE,
  srcDir: docsDir,
  outDir: path.join(repoRoot, "dist/docs"),
  rewrites: toSitePath,
  metaChunk: true,
  // checkLinks replaces the built-in check, which ignores anchors.
  ignoreDeadLinks: true,
  buildEnd: checkLinks,
  transformPageData: applyHomeLayout,
  markdown: {
    // Pages use GitHub's Markdown dialect: the same anchors, and no special meaning for braces.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: (md) => md.use(rewriteLinks).use(renderDiagrams).use(removeIntroduction),
  },
  vite: {
    // The pages compile to modules that import Vue, but docs/ has no node_modules directory.
    resolve: { alias: { vue: path.join(repoRoot, "hack/docs/node_modules/vue") } },
    // The search index is one large chunk, which is loaded on demand.
    build: { chunkSizeWarningLimit: 2000 },
  },
  themeConfig: {
    sidebar,
    nav: [...sidebar.map((section) => ({ text: section.text, link: findFirstLink(section) })), { text: "GitHub", link: repoURL }],
    outline: [2, 3],
    editLink: { pattern: `${repoURL}/blob/main/docs/:path`, text: "View this page on GitHub" },
    search: {
      provider: "local",
      options: {
        detailedView: true,
        miniSearch: {
          // Minimal stemming, so that "restore" finds "Restoring".
          options: { processTerm: (term) => term.toLowerCase().replace(/(.{4})(ing|es|e|s)$/, "$1") },
          searchOptions: {
            combineWith: "AND",
            // Guides rank above background pages on the same topic.
            boostDocument: (id) => (/\/(decisions|architecture|benchmarks|promises|reference|limits)\b/.test(id) ? 0.4 : 1),
          },
        },
      },
    },
  },
});
