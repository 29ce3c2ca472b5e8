// Command page bundles the explorer's page with esbuild. Node.js is needed only to install packages and to check types.
//
//	page SOURCE OUT       bundle main.tsx, main.css and index.html from SOURCE, and write the assets and their licenses to OUT
//	page -test FILE OUT   bundle a test into a standalone file for Node.js
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/evanw/esbuild/pkg/api"
)

func main() {
	isTest := flag.Bool("test", false, "bundle one test for Node")
	flag.Parse()
	if flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "usage: page [-test] SOURCE OUT")
		os.Exit(2)
	}
	build := bundlePage
	if *isTest {
		build = bundleTest
	}
	if err := build(flag.Arg(0), flag.Arg(1)); err != nil {
		fmt.Fprintln(os.Stderr, "page:", err)
		os.Exit(1)
	}
}

// runEsbuild bundles the entry points into out. It returns esbuild's metafile, which lists the inputs.
func runEsbuild(out string, minify bool, entries ...string) (string, error) {
	// No option may depend on the host, because the bundle is compared with the committed one.
	result := api.Build(api.BuildOptions{
		EntryPoints: entries, Outdir: out, Bundle: true, Write: true,
		MinifyWhitespace: minify, MinifyIdentifiers: minify, MinifySyntax: minify,
		Format: api.FormatESModule, Target: api.ES2022, Charset: api.CharsetUTF8,
		JSX: api.JSXAutomatic, JSXImportSource: "preact",
		LegalComments: api.LegalCommentsEndOfFile, LogLevel: api.LogLevelWarning, Metafile: true,
	})
	if len(result.Errors) > 0 {
		return "", errors.New("it does not build; see above")
	}
	return result.Metafile, nil
}

func bundleTest(file, out string) error {
	_, err := runEsbuild(out, false, file)
	return err
}

func bundlePage(source, out string) error {
	metafile, err := runEsbuild(out, true, filepath.Join(source, "main.tsx"), filepath.Join(source, "main.css"))
	if err != nil {
		return err
	}
	if err := writeLicenses(metafile, filepath.Join(out, "licenses.txt")); err != nil {
		return err
	}
	for _, name := range []string{"index.html", "icon.svg"} {
		text, err := os.ReadFile(filepath.Join(source, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(out, name), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}
