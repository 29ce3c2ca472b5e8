//go:build page

package page

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/quorate/quorate/test/chromium"
)

// TestExportFiles follows keys through a file: no key is lost or changed without a warning.
func TestExportFiles(t *testing.T) {
	f, url := newFixture(t)
	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	for _, story := range []struct {
		name string
		run  func(*fixture, *browser)
	}{
		{"values that are no Secrets", testRoundTripOfOrdinaryValues}, {"Secret data", testRoundTripWithSecrets},
		{"writes after the export", testDeletionAfterExport}, {"leases", testImportOfLeasedKeys},
		{"encodings", testImportEncodings}, {"huge files", testImportOfHugeFiles},
		{"protected folder", testProtectedFolderActions}, {"spaces in a search", testSearchKeepsSpaces},
	} {
		t.Run(story.name, func(t *testing.T) {
			f.TB, b.TB = t, t
			story.run(f, b)
			for _, message := range b.TakeConsoleErrors() {
				t.Error("console error: " + message)
			}
		})
	}
	f.TB, b.TB = t, t
}

// chooseFile opens the import dialog of a folder, and chooses a file on the disk.
func (b *browser) chooseFile(folder, content string) {
	b.Helper()
	path := filepath.Join(b.TempDir(), "keys.json")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		b.Fatal(err)
	}

	b.Navigate("demo?folder=" + folder)
	b.Click("Import…")
	b.WaitForText("Import keys")
	b.Do(chromedp.SetUploadFiles("input[type=file]", []string{path}))
}

// confirmImport imports the chosen file.
func (b *browser) confirmImport() {
	b.Helper()
	b.Click("Preview")
	b.Click("Import")
	b.WaitForText(" written.")
}

// requireWarnedKeys waits for the preview of a deletion, and compares the keys of which it warns.
func (b *browser) requireWarnedKeys(want ...string) {
	b.Helper()
	b.WaitForText("to delete")
	got := chromium.Evaluate[[]string](b.Tab, `[...document.querySelectorAll('[aria-label="Keys that an export lacks"] code')].map(e => e.innerText)`)
	if !slices.Equal(got, want) {
		b.Fatalf("the deletion warns of %q, want %q", got, want)
	}
}

// deleteAndImport deletes a folder without a warning, and requires that file brings all of it back.
func deleteAndImport(f *fixture, b *browser, folder, file string) {
	f.Helper()
	want := f.readFolder(folder)

	b.Click("Delete folder…")
	b.requireWarnedKeys()
	b.Click("Delete")
	b.WaitForText("keys deleted.")
	if left := f.readFolder(folder); len(left) > 0 {
		f.Fatalf("%d keys are left", len(left))
	}

	b.chooseFile(folder, file)
	b.confirmImport()
	if got := f.readFolder(folder); !maps.Equal(got, want) {
		f.Errorf("got the keys %q, want %q with their values", slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
	}
}

func testRoundTripOfOrdinaryValues(f *fixture, b *browser) {
	var report bytes.Buffer
	writer := gzip.NewWriter(&report)
	_, _ = writer.Write([]byte(strings.Repeat("17,a customer,shipped,19.90\n", 400_000)))
	_ = writer.Close()
	f.put("plain/report.csv.gz", report.String())
	f.put("plain/app.yaml", "secretRef: {kind: Secret, name: login}\ndata:\n  colour: blue\n")
	f.put("plain/runbook", "if kind: Secret is missing, restore the data")

	b.Navigate("demo?folder=plain/")
	b.Click("Export…")
	file := b.saveExport()
	b.Click("Close")
	deleteAndImport(f, b, "plain/", file)
}

func testRoundTripWithSecrets(f *fixture, b *browser) {
	f.put("vault/login", "kind: Secret\nstringData: {password: hunter2}\n")
	f.put("vault/mode", "fast")

	b.Navigate("demo?folder=vault/")
	b.Click("Delete folder…")
	b.requireWarnedKeys("vault/login")
	b.Click("Cancel")

	b.Click("Export…")
	b.WaitForText("the values are left out")
	if strings.Contains(b.saveExport(), "hunter2") || strings.Contains(f.log.String(), "verb=reveal") {
		f.Error("Secret data was exported without a choice")
	}
	b.Click("Close")
	b.Click("Delete folder…")
	b.requireWarnedKeys("vault/login")
	b.Click("Cancel")

	b.Click("Export…")
	b.Click("Include Secret data")
	b.WaitForText("the values are included", "is not encrypted")
	b.checkScreen("export-secrets")
	file := b.saveExport()
	if !strings.Contains(f.log.String(), `verb=reveal key="\"vault/login\""`) {
		f.Errorf("the choice is not logged:\n%s", f.log.String())
	}
	b.Click("Close")
	deleteAndImport(f, b, "vault/", file)

	b.Navigate("control-plane?folder=/registry/secrets/")
	b.Click("Export…")
	b.WaitForText("Only a user who may reveal Secret data can include it")
}

func testDeletionAfterExport(f *fixture, b *browser) {
	for _, name := range []string{"changed", "late", "same"} {
		f.put("later/"+name, "1")
	}
	f.put("later/login", "kind: Secret\nstringData: {password: hunter2}\n")
	b.Navigate("demo?folder=later/")
	b.Click("Export…")
	b.saveExport()
	f.put("later/changed", "2")
	f.put("later/created", "2")

	b.Navigate("demo?folder=later/") // The page remembers the export across a reload.
	b.Click("Delete folder…")
	b.requireWarnedKeys("later/login", "later/changed", "later/created")
	b.checkScreen("delete-folder-unexported")

	f.put("later/late", "2")
	b.Click("Delete 5 keys")
	b.WaitForText(`"later/late" has changed`, "Nothing was changed")
	if left := f.readFolder("later/"); len(left) != 5 {
		f.Fatalf("only %q are left", left)
	}
	b.Click("Preview again")
	b.requireWarnedKeys("later/login", "later/changed", "later/created", "later/late")

	// An export from before a restore proves nothing, whatever its revision.
	chromium.Evaluate[bool](b.Tab, `!sessionStorage.setItem('exports of demo',
		JSON.stringify([{prefix: 'later/', revision: 1e9, hasSecrets: true, timeline: 'earlier'}]))`)
	b.Click("Cancel")
	b.Click("Delete folder…")
	b.WaitForText("4 keys whose current value your export lacks")
}

// getAsJSON returns the output of etcdctl get --prefix -w json.
func (f *fixture) getAsJSON(prefix string) string {
	f.Helper()
	resp, err := f.Get(f.Context(), prefix, clientv3.WithPrefix())
	if err != nil {
		f.Fatal(err)
	}
	output, err := json.Marshal(resp)
	if err != nil {
		f.Fatal(err)
	}
	return string(output) + "\n"
}

func testImportOfLeasedKeys(f *fixture, b *browser) {
	lease, err := f.Grant(f.Context(), 3600)
	if err != nil {
		f.Fatal(err)
	}
	f.put("jobs/lock", "worker-1", clientv3.WithLease(lease.ID))
	f.put("jobs/queue", "7")
	b.Navigate("demo?folder=jobs/")
	b.Click("Export…")

	for folder, file := range map[string]string{"from-export/": b.saveExport(), "from-etcdctl/": f.getAsJSON("jobs/")} {
		b.chooseFile(folder, file)
		b.WaitForText("1 key may become permanent", "a new key never expires", "1 key had a lease", "jobs/lock")
		chromium.Evaluate[bool](b.Tab, `!document.querySelector('dialog [type=checkbox]').click()`)
		b.confirmImport()
		if got := f.readFolder(folder); !maps.Equal(got, map[string]string{"queue": "7"}) {
			f.Errorf("%s has %q, want only the key without a lease", folder, got)
		}
	}

	b.chooseFile("with-lock/", f.getAsJSON("jobs/"))
	b.WaitForText("1 key had a lease")
	b.checkScreen("import-leases")
	b.Click("Preview")
	b.WaitForText("2 keys to create", "1 key may become permanent")
}

func testImportEncodings(f *fixture, b *browser) {
	const export = `{"keys": [{"key": "source/city", "value": "Zürich"}]}` + "\r\n"
	f.put("source/city", "Zürich")
	encode := func(e encoding.Encoding, text string) string {
		encoded, err := e.NewEncoder().String(text)
		if err != nil {
			f.Fatal(err)
		}
		return encoded
	}

	for folder, file := range map[string]string{
		"powershell/": encode(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), f.getAsJSON("source/")),
		"big-endian/": encode(unicode.UTF16(unicode.BigEndian, unicode.UseBOM), export),
		"notepad/":    encode(unicode.UTF8BOM, export),
	} {
		b.chooseFile(folder, file)
		b.WaitForText("The file has 1 key")
		b.confirmImport()
		if got := f.getValue(folder + "city"); got != "Zürich" {
			f.Errorf("%s has %q", folder, got)
		}
	}

	b.chooseFile("ansi/", encode(charmap.Windows1252, export))
	b.WaitForText("Characters may be damaged", "line 1", "Save the file as UTF-8")
}

func testImportOfHugeFiles(_ *fixture, b *browser) {
	const size = 120 << 20
	for _, test := range []struct{ want, file string }{
		{"nested too deeply", strings.Repeat("[", size/2) + strings.Repeat("]", size/2)},
		{"too many fields", "[" + strings.Repeat("[],", size/3) + "0]"},
		{"larger than 128 MiB", strings.Repeat(" ", 128<<20+1)},
		{"skipped, use etcdctl put", `{"keys":[{"key":"a","value":"` + strings.Repeat("[", size) + `"}]}`},
	} {
		b.chooseFile("huge/", test.file)
		start := time.Now()
		b.WaitForText(test.want)
		b.Logf("%s: after %.1f s", test.want, time.Since(start).Seconds())

		b.Click("Cancel")
		b.WaitUntil("the dialog has closed", `!document.querySelector('dialog')`)
	}
}

func testProtectedFolderActions(_ *fixture, b *browser) {
	b.Navigate("demo?folder=/registry/pods/")
	b.WaitForText("Export…", "Change them with kubectl", "default/")
	b.WaitUntil("no write is offered", `!/New key|Import|Delete folder/.test(document.body.innerText)`)
	b.checkScreen("protected-folder")

	b.Navigate("demo?folder=/")
	b.WaitForText("New key", "Import…", "Delete folder…")
}

func testSearchKeepsSpaces(f *fixture, b *browser) {
	f.put("spaces/name", "without a space")
	f.put("spaces/name ", "with a space")
	f.put("spaces/ name", "after a space")

	b.Navigate("demo?folder=")
	b.WaitForText("Contents at revision")
	b.Find("spaces/name ")
	b.WaitForText("with a space")
	b.WaitUntil("the key is open", `location.hash.endsWith('key=spaces/name%20')`)

	b.Find(" name")
	b.WaitUntil("only the name with the space is found", `location.hash.includes('search=%20name') && /\b1 found/.test(document.body.innerText)`)
}
