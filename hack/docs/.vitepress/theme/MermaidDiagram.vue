<script>
// The prebuilt script is copied as an asset, which keeps Mermaid out of the bundling step.
import mermaidURL from "@mermaid-js/tiny/dist/mermaid.tiny.js?url";

let mermaidLoaded;
let nextID = 0;

function loadMermaid() {
  mermaidLoaded ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement("script"), { src: mermaidURL, onload, onerror }));
  });
  return mermaidLoaded;
}
</script>

<script setup>
import { useData } from "vitepress";
import { onMounted, ref, watch } from "vue";

const props = defineProps({ source: String });
const { isDark } = useData();
const svg = ref("");

async function renderDiagram() {
  await loadMermaid();
  window.mermaid.initialize({ startOnLoad: false, theme: isDark.value ? "dark" : "neutral" });
  svg.value = (await window.mermaid.render(`diagram-${nextID++}`, props.source)).svg;
}

onMounted(renderDiagram);
watch(isDark, renderDiagram);
</script>

<template>
  <div v-if="svg" class="diagram" v-html="svg" />
  <pre v-else class="diagram">{{ source }}</pre>
</template>
