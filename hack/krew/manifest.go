package main

// manifest is a Krew plugin manifest: https://krew.sigs.k8s.io/docs/developer-guide/plugin-manifest.
type manifest struct {
	APIVersion string            `json:"apiVersion"`
	Kind       string            `json:"kind"`
	Metadata   map[string]string `json:"metadata"`
	Spec       spec              `json:"spec"`
}

type spec struct {
	Version          string     `json:"version"`
	Homepage         string     `json:"homepage"`
	ShortDescription string     `json:"shortDescription"`
	Description      string     `json:"description"`
	Caveats          string     `json:"caveats"`
	Platforms        []platform `json:"platforms"`
}

type platform struct {
	Selector struct {
		MatchLabels map[string]string `json:"matchLabels"`
	} `json:"selector"`
	URI    string `json:"uri"`
	SHA256 string `json:"sha256"`
	Files  []file `json:"files"`
	Bin    string `json:"bin"`
}

type file struct {
	From string `json:"from"`
	To   string `json:"to"`
}

func newManifest(version, homepage string) manifest {
	return manifest{
		APIVersion: "krew.googlecontainertools.github.com/v1alpha2",
		Kind:       "Plugin",
		Metadata:   map[string]string{"name": "quorate"},
		Spec: spec{
			Version:          version,
			Homepage:         homepage,
			ShortDescription: "Inspect and operate etcd clusters",
			Description: `Shows the status of etcd clusters that the Quorate operator manages, opens their keys in a browser, runs
etcdctl, and creates and restores backups. It can also show the etcd of Kubernetes itself, or any other etcd.`,
			Caveats: "Most commands need Quorate in the Kubernetes cluster. `kubectl quorate ui --endpoints` and `--control-plane` do not.",
		},
	}
}

func newPlatform(goos, goarch, uri, sum, binaryName string) platform {
	p := platform{URI: uri, SHA256: sum, Bin: binaryName, Files: []file{{binaryName, "."}, {"LICENSE", "."}}}
	p.Selector.MatchLabels = map[string]string{"os": goos, "arch": goarch}
	return p
}
