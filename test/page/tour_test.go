//go:build page

package page

import (
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
)

// testDocsTour takes the screenshots for docs/how-kubernetes-stores-state.md. It writes the keys that Kubernetes
// writes for a new Deployment.
func testDocsTour(f *fixture, b *browser) {
	b.EmulateDisplay("light", 1000, 560)
	b.Navigate("control-plane?folder=/registry/")
	b.WaitForText("Live", "deployments/")
	newEvent := func(name string) registryEntry {
		return registryEntry{"/registry/events/default/" + name + ".18a3f2c41b7d", &corev1.Event{ObjectMeta: newObjectMeta(name, "default")}}
	}
	const rsName = "hello-6bd7c5f4b8"
	writes := []registryEntry{
		{"/registry/deployments/default/hello", newDeployment("hello", "registry.k8s.io/pause:3.10")},
		{"/registry/replicasets/default/" + rsName, newReplicaSet(rsName, "registry.k8s.io/pause:3.10")}, newEvent("hello"),
		{"/registry/pods/default/" + rsName + "-4xkzq", newPod(rsName+"-4xkzq", "registry.k8s.io/pause:3.10")}, newEvent(rsName),
		{"/registry/pods/default/" + rsName + "-t8w2n", newPod(rsName+"-t8w2n", "registry.k8s.io/pause:3.10")},
		newEvent(rsName + "-4xkzq"), newEvent(rsName + "-t8w2n"),
	}
	for _, o := range writes {
		f.putObject(f.controlPlane, o)
	}
	b.WaitUntil("all changes are listed", `document.querySelectorAll('.changes li').length === 8`)
	b.saveDocsScreenshot("explorer-changes")

	b.Find("/registry/deployments/default/hello")
	b.WaitForText("pause:3.10")
	b.WaitUntil("the syntax is highlighted",
		`[...document.querySelectorAll('.cm-line')].filter(l => l.innerText.includes(':')).at(-1).querySelector('span')`)
	b.WaitUntil("nothing is marked", `!document.querySelector('.marked')`)
	b.saveDocsScreenshot("explorer-key")
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
}

// saveDocsScreenshot takes a screenshot, and copies it to docs if PAGE_PICTURES is set.
func (b *browser) saveDocsScreenshot(name string) {
	b.Helper()
	b.SaveScreenshot(name)
	if os.Getenv("PAGE_PICTURES") == "" {
		return
	}
	screenshot, err := os.ReadFile(filepath.Join("..", "..", "dist", "explorer", name+".png"))
	if err != nil {
		b.Fatal(err)
	}
	if len(screenshot) > 150<<10 {
		b.Errorf("%s has %d KiB, want at most 150", name, len(screenshot)>>10)
	}
	if err := os.WriteFile(filepath.Join("..", "..", "docs", name+".png"), screenshot, 0o644); err != nil {
		b.Fatal(err)
	}
}
