package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	crdDir := flag.String("crd", "config/crd/bases", "folder to write the CustomResourceDefinitions to")
	apiDir := flag.String("api", "api", "folder of the api module, in which the generated code is written")
	page := flag.String("reference", "docs/reference.md", "page to write with all fields")
	flag.Parse()
	err := generate(*crdDir, *apiDir)
	if err == nil {
		err = generateReference(*apiDir, *page)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "crdgen:", err)
		os.Exit(1)
	}
}
