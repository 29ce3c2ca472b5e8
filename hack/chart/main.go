// Command chart writes the manifests that charts/quorate installs. It runs kustomize on the directories of config and
// writes one file for each, so that no manifest is maintained twice.
//
//	chart [-out DIR]             write the chart's manifests
//	chart -folder NAME -out DIR  write the manifests of one directory of config
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// configDirs are the directories of config that the chart installs.
var configDirs = []string{"operator", "rbac", "monitoring", "flowcontrol", "crd/policy"}

func main() {
	out := flag.String("out", "charts/quorate/files", "folder to write to")
	onlyDir := flag.String("folder", "", "the only folder of config to write")
	flag.Parse()
	if *onlyDir != "" {
		configDirs = []string{*onlyDir}
	}
	for _, dir := range configDirs {
		if err := writeManifests(filepath.Join("config", dir), filepath.Join(*out, filepath.Base(dir)+".yaml")); err != nil {
			fmt.Fprintln(os.Stderr, "chart:", err)
			os.Exit(1)
		}
	}
}

func writeManifests(dir, file string) error {
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	text, err := resources.AsYaml()
	if err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	return os.WriteFile(file, text, 0o644)
}
