// Command chart writes the manifests that charts/quorate installs. It runs kustomize on the directories of config and
// writes one file for each, so that no manifest is maintained twice. It also derives the schema of charts/etcd-cluster from the CRDs.
//
//	chart [-out DIR] [-schema FILE]  write the manifests and the schema
//	chart -folder NAME -out DIR      write the manifests of one directory of config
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
	schemaFile := flag.String("schema", "charts/etcd-cluster/values.schema.json", "file to write the schema to")
	flag.Parse()
	if *onlyDir != "" {
		configDirs = []string{*onlyDir}
	} else if err := writeSchema(*schemaFile); err != nil {
		fmt.Fprintln(os.Stderr, "chart:", err)
		os.Exit(1)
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
