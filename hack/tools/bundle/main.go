package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	s := sources{}
	flag.StringVar(&s.manifests, "manifests", "dist/install.yaml", "all that an installation has")
	flag.StringVar(&s.chart, "chart", "charts/quorate/Chart.yaml", "what Quorate is called and described as")
	flag.StringVar(&s.samples, "samples", "config/samples", "folder with examples")
	flag.StringVar(&s.icon, "icon", "internal/explorer/page/src/icon.svg", "what consoles show")
	flag.StringVar(&s.images, "images", "", "list of all images with their digests, as a release has it")
	out := flag.String("out", "dist/bundle", "folder to write to")
	flag.Parse()
	if err := run(s, *out); err != nil {
		fmt.Fprintln(os.Stderr, "bundle:", err)
		os.Exit(1)
	}
}

func run(s sources, out string) error {
	b, err := s.read()
	if err != nil {
		return err
	}
	if err := b.write(out); err != nil {
		return err
	}
	return validateBundle(out)
}
