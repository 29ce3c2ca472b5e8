package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	output := flag.String("output", "docs/conditions.md", "file to write")
	flag.Parse()
	page, err := renderPage(".")
	if err == nil {
		err = os.WriteFile(*output, page, 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "conditions:", err)
		os.Exit(1)
	}
}
