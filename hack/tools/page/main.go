// Command page bundles the explorer's page. Node is asked for nothing but its packages and the types.
//
//	page SOURCE OUT         main.tsx, main.css and index.html in SOURCE; what a browser loads, and its licenses, in OUT
//	page -test FILE OUT    a test that Node can run alone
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
	build := page
	if *isTest {
		build = test
	}
	if err := build(flag.Arg(0), flag.Arg(1)); err != nil {
		fmt.Fprintln(os.Stderr, "page:", err)
		os.Exit(1)
	}
}

// bundle returns esbuild's account of what went into it.
func bundle(out string, minify bool, entries ...string) (string, error) {
	// Nothing here may depend on the machine: the bundle is compared with the committed one.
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

func test(file, out string) error {
	_, err := bundle(out, false, file)
	return err
}

func page(source, out string) error {
	account, err := bundle(out, true, filepath.Join(source, "main.tsx"), filepath.Join(source, "main.css"))
	if err != nil {
		return err
	}
	if err := licenses(account, filepath.Join(out, "licenses.txt")); err != nil {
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
