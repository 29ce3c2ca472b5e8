package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	var p packager
	flag.StringVar(&p.dir, "folder", "dist/krew", "folder with the binaries, into which archives and manifest go")
	flag.StringVar(&p.version, "version", "", "version of the release, such as v0.1.0")
	flag.StringVar(&p.sourceURL, "source", "", "address of the repository that publishes the release")
	flag.StringVar(&p.license, "license", "LICENSE", "license to put into each archive")
	flag.Parse()
	if err := p.run(); err != nil {
		fmt.Fprintln(os.Stderr, "krew:", err)
		os.Exit(1)
	}
}
