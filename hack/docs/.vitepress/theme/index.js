import { useData } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import { h } from "vue";
import pictureURL from "../../../../docs/cluster.svg?url";
import MermaidDiagram from "./MermaidDiagram.vue";
import "./style.css";

// The theme takes a picture in the front matter only from a public directory. As an import, it can stay beside the pages.
const HeroImage = {
  setup() {
    const { frontmatter } = useData();
    return () => h("img", { class: "image-src", src: pictureURL, alt: frontmatter.value.hero.image.alt });
  },
};

export default {
  extends: DefaultTheme,
  Layout: () => h(DefaultTheme.Layout, null, { "home-hero-image": () => h(HeroImage) }),
  enhanceApp({ app }) {
    app.component("MermaidDiagram", MermaidDiagram);
  },
};
