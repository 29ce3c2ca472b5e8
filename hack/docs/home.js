import { readPage, toSitePath } from "./pages.js";

const homePage = toSitePath("README.md");

// applyHomeLayout makes docs/README.md the landing page. The theme expects its content in the front matter, which GitHub would show
// as a table. So it comes from the introduction instead: the first paragraph, the picture's description, and a card for each list item.
export function applyHomeLayout(page) {
  if (page.relativePath !== homePage) return;
  const [introduction] = readPage("README.md").split("\n## ");
  page.title = "Quorate";
  page.frontmatter = {
    layout: "home",
    hero: {
      name: "Quorate",
      text: "A Kubernetes operator for etcd",
      tagline: introduction.split("\n\n")[1],
      image: { alt: introduction.match(/ alt="(.+?)"/)[1] },
      actions: [
        { theme: "alt", text: "Is it for you?", link: "/compare" },
        { theme: "alt", text: "In an emergency", link: "/emergency" },
      ],
    },
    features: [...introduction.matchAll(/^- \[(.+?)\]\((.+?)\.md\): (.+)/gm)].map(([, title, link, details]) => ({
      title,
      details,
      link: `/${link}`,
      linkText: "Start",
    })),
  };
}

// removeIntroduction is a markdown-it plugin. It removes the part of the landing page that applyHomeLayout has replaced.
export function removeIntroduction(md) {
  md.core.ruler.push("remove-introduction", ({ tokens, env }) => {
    if (env.relativePath === homePage) tokens.splice(0, tokens.findIndex((token) => token.tag === "h2"));
  });
}
