// Command chart writes the manifests that charts/quorate installs: what kustomize makes of config, one file
// for each folder. So no manifest is written twice.
//
//	chart [-out FOLDER]             those of the chart
//	chart -folder NAME -out FOLDER  those of one folder of config
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// folders are those of config that the chart installs.
var folders = []string{"operator", "rbac", "monitoring", "crd/policy"}

func main() {
	out := flag.String("out", "charts/quorate/files", "folder to write to")
	only := flag.String("folder", "", "the only folder of config to write")
	flag.Parse()
	if *only != "" {
		folders = []string{*only}
	}
	for _, folder := range folders {
		if err := write(filepath.Join("config", folder), filepath.Join(*out, filepath.Base(folder)+".yaml")); err != nil {
			fmt.Fprintln(os.Stderr, "chart:", err)
			os.Exit(1)
		}
	}
}

func write(folder, file string) error {
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), folder)
	if err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	text, err := built.AsYaml()
	if err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	return os.WriteFile(file, text, 0o644)
}
