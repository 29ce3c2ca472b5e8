//go:build page

package page

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/test/chromium"
)

// TestFolders has its own fixture, because it copies and deletes thousands of keys.
func TestFolders(t *testing.T) {
	f, url := newFixture(t)
	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	for _, story := range []struct {
		name string
		run  func(*fixture, *browser)
	}{
		{"export and import", testExportAndImport}, {"bad import", testBadImport}, {"delete", testDeleteFolder},
		{"permissions", testFolderPermissions}, {"search", testSearchInValues}, {"formatting", testFormatting},
		{"formatted diffs", testFormattedDiffs}, {"full database", testFullDatabase},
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

// readFolder returns the values under prefix, by their relative keys.
func (f *fixture) readFolder(prefix string) map[string]string {
	f.Helper()
	resp, err := f.Get(f.Context(), prefix, clientv3.WithPrefix())
	if err != nil {
		f.Fatal(err)
	}
	values := map[string]string{}
	for _, kv := range resp.Kvs {
		values[string(kv.Key[len(prefix):])] = string(kv.Value)
	}
	return values
}

// saveExport clicks Download, and returns the file that the browser saves.
func (b *browser) saveExport() string {
	b.Helper()
	dir := b.TempDir()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, cdpbrowser.SetDownloadBehavior, cdpbrowser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir})
		return err
	}))
	b.Click("Download")
	var content []byte
	if err := wait.PollUntilContextTimeout(b.Context(), 30*time.Millisecond, 30*time.Second, true, func(context.Context) (bool, error) {
		files, err := filepath.Glob(filepath.Join(dir, "*.json"))
		if len(files) > 0 {
			content, err = os.ReadFile(files[0])
		}
		return len(content) > 0, err
	}); err != nil {
		b.Fatal(err)
	}
	return string(content)
}

// startImport opens the import dialog of a folder, and chooses a file with content.
func (b *browser) startImport(fragment, content string) {
	b.Helper()
	b.Navigate(fragment)
	b.Click("Import…")
	b.WaitForText("Import keys")
	chromium.Evaluate[bool](b.Tab, `((input, transfer) => {
		transfer.items.add(new File([`+chromium.Quote(content)+`], 'keys.json'))
		input.files = transfer.files
		return input.dispatchEvent(new Event('change'))
	})(document.querySelector('[type=file]'), new DataTransfer())`)
	b.WaitForText("The file ")
}

func testExportAndImport(f *fixture, b *browser) {
	want := f.readFolder("shop/")
	f.put("shop/secret", "kind: Secret\nstringData: {password: hunter2}\n")
	b.Navigate("demo?folder=shop/")
	b.Click("Export…")
	b.WaitForText("keys at revision", "1 key with Secret data", "Leases are not exported")
	b.checkScreen("export")
	file := b.saveExport()
	if strings.Contains(file, "hunter2") {
		f.Error("the export contains Secret data")
	}
	b.startImport("demo?folder=staging/", file)
	b.WaitForText("Skipped: 1 key")
	b.checkScreen("import-file")
	b.Click("Preview")
	b.WaitForText("Not atomic", "24 transactions")
	b.Click("Import")
	b.WaitForText("keys written.")
	if got := f.readFolder("staging/"); !maps.Equal(got, want) {
		f.Errorf("the %d imported keys differ from the %d exported ones", len(got), len(want))
	}
}

func testBadImport(f *fixture, b *browser) {
	const file = `{"keys": [{"key": "app/new", "value": "{"}, {"key": "app/mode", "value": "level: debug"}, {"key": "app/same", "value": "1"},
		{"key": "/registry/x", "value": ""}]}`
	b.startImport("demo?folder=app/", file[:60])
	b.WaitForText("The file is incomplete", "Nothing was written")
	b.startImport("demo?folder=shop/", `{"kvs": [{"key": "YS9i"}], "more": true, "count": 2}`)
	b.WaitForText("All values are empty", "Keys are missing")
	f.put("app/mode", "level: info")
	f.put("app/same", "1")
	b.startImport("demo?folder=", file)
	b.WaitForText("Not valid JSON: 1 value, starting at app/new")
	b.Click("Preview")
	b.Click("app/mode")
	b.WaitForText("1 key to overwrite", "1 key to create", "1 key not allowed", "1 key unchanged", "Atomic:", "level: info", "level: debug")
	b.checkScreen("import")
	f.put("app/mode", "level: error")
	b.Click("Import 2 keys")
	b.WaitForText(`"app/mode" has changed since the preview`, "Nothing was changed")
	if f.getValue("app/new") != "" || f.getValue("app/mode") != "level: error" {
		f.Fatalf("the import has written: %q", f.readFolder("app/"))
	}
	b.Click("Preview again")
	b.Click("Import 2 keys")
	b.WaitForText("2 keys written.")
}

// holdSecondTransactionJS makes the second transaction wait for window.proceed(), or fail with window.fail().
const holdSecondTransactionJS = `((send, count) => !!(window.fetch = async (url, options) => {
	if (url.endsWith('writes/apply') && ++count === 2) await new Promise((proceed, fail) => Object.assign(window, {proceed, fail}))
	return send(url, options)
}))(fetch, 0)`

func testDeleteFolder(f *fixture, b *browser) {
	requireKeys := func(want int) {
		f.Helper()
		if got := len(f.readFolder("shop/orders/")); got != want {
			f.Fatalf("%d keys are left, want %d", got, want)
		}
	}
	deleteFirstBatch := func() {
		b.Click("Preview again")
		chromium.Evaluate[bool](b.Tab, holdSecondTransactionJS)
		b.Click("Delete")
		b.WaitForText("Applying: 128 of")
	}
	b.Navigate("demo?folder=shop/orders/")
	b.Click("Delete folder…")
	b.WaitForText("3,000 keys to delete", "Not atomic")
	b.checkScreen("delete-folder")
	f.put("shop/orders/02999", "changed before the first transaction")
	b.Click("Delete 3,000 keys")
	b.WaitForText(`"shop/orders/02999" has changed`, "Nothing was changed")
	requireKeys(siblingCount)

	deleteFirstBatch()
	f.put("shop/orders/00200", "changed between two transactions")
	chromium.Evaluate[bool](b.Tab, "!proceed()")
	b.WaitForText(`"shop/orders/00200" has changed`, "Changed 128 of 3,000 keys, up to shop/orders/00127")
	b.checkScreen("delete-folder-conflict")
	requireKeys(siblingCount - 128)

	deleteFirstBatch()
	chromium.Evaluate[bool](b.Tab, "!fail(new TypeError())")
	b.WaitForText("128 keys, starting at shop/orders/00256, may have been changed")

	deleteFirstBatch()
	b.Click("Stop")
	chromium.Evaluate[bool](b.Tab, "!proceed()")
	b.WaitForText("Changed 256 of")
	requireKeys(siblingCount - 512)

	b.Click("Preview again")
	b.WaitForText("2,488 keys to delete")
	f.put("shop/orders/unseen", "1")
	b.Click("Delete")
	b.WaitForText("2,488 keys deleted.")
	if requireKeys(1); f.getValue("shop/orders") == "" {
		f.Error("the key with the folder's name was deleted")
	}
}

func testFolderPermissions(_ *fixture, b *browser) {
	b.Navigate("control-plane?folder=/registry/")
	b.Click("Export…")
	b.WaitForText("1 key with Secret data")
	b.WaitUntil("no write is offered", `!/Import|Delete folder/.test(document.body.innerText)`)
	b.Navigate("demo?folder=/")
	b.Click("Delete folder…")
	b.WaitForText("16 keys not allowed", "Use kubectl", "Nothing would change")
	b.Navigate("team?folder=mine/")
	b.Click("Delete folder…")
	b.Click("Delete 2 keys")
	b.WaitForText("has no permission to write", "Nothing was changed")
	b.Navigate("team?folder=other/")
	b.WaitForText("Not allowed", "Connect again") // This panel moves the button.
	b.Click("Export…")
	b.WaitForText("Not allowed", "Nothing was saved")
}

func testSearchInValues(_ *fixture, b *browser) {
	toggle := func(i int) {
		chromium.Evaluate[bool](b.Tab, fmt.Sprintf(`!document.querySelectorAll('.find [type=checkbox]')[%d].click()`, i))
	}
	b.Navigate("control-plane?folder=/registry/&search=NGINX")
	b.WaitForText("No key has")
	toggle(0)
	b.WaitForText("in its name or value")
	toggle(1)
	b.Click("/registry/deployments/default/web")
	b.WaitForText("image: nginx", "4 found", "in the value", "Secret data in 1 value was not searched")
	b.checkScreen("search-values")
	b.Find("correct horse")
	b.WaitForText("No key has correct horse in its name or value")
}

func testFormatting(f *fixture, b *browser) {
	const isColoredJS = `document.querySelector('.cm-line span[class^=ͼ]')`
	f.put("format/yaml", "log:\n       level:    info\n")
	b.Navigate("demo?key=format/yaml")
	b.WaitForText("level: info")
	b.WaitUntil("YAML is colored", isColoredJS)
	f.put("format/json", `{"id":12345678901234567890}`)
	b.Navigate("demo?key=format/json")
	b.WaitForText(`"id": 12345678901234567890`)
	b.WaitUntil("JSON is colored", isColoredJS)
	b.checkScreen("formatted")
	b.Click("Show as stored")
	b.WaitForText(`{"id":1`)
	b.Click("Edit")
	b.WaitUntil("the editor has the focus", `document.activeElement.isContentEditable`)
	b.Press(kb.End, ",")
	b.Click("Review")
	b.WaitForText("This is not valid JSON", "Save anyway")
	b.checkScreen("broken-json")
	b.Press(kb.Enter) // The focus is on the way back.
	b.WaitUntil("the editor has the focus", `document.activeElement.isContentEditable`)
	b.Press(kb.End, kb.Backspace)
	b.Click("Format")
	b.WaitForText(`"id": 1`)
	b.Click("Review")
	b.Click("Save")
	b.WaitForText("Saved as revision")
	if got := f.getValue("format/json"); got != "{\n  \"id\": 12345678901234567890\n}" {
		f.Errorf("saved %q", got)
	}
	b.Navigate("demo?screen=new&folder=format/new")
	b.WaitUntil("the editor has the focus", `!document.querySelector('.cm-content').focus() && document.activeElement.isContentEditable`)
	b.Press(`{"a": 1`)
	b.WaitUntil("a new value is colored", isColoredJS)
	b.Click("Review")
	b.Click("Create anyway")
	b.WaitForText("Saved as revision", `{"a": 1`)
}

func testFormattedDiffs(f *fixture, b *browser) {
	expectRemoved := func(line string) {
		b.Helper()
		b.WaitUntil("the diff removes only "+line, `document.querySelector('.cm-deletedChunk')?.innerText.trim() === `+chromium.Quote(line))
	}
	f.put("diff/json", `{"a":1,"b":1}`)
	f.put("diff/json", `{"a":1,"b":2}`)
	b.Navigate("demo?key=diff/json&tab=history")
	expectRemoved(`"b": 1`)
	for value, removed := range map[string]string{`{"a":1,"b":3}`: `"b": 2`, `{"a":1, "b":2}`: `{"a":1,"b":2}`} {
		b.startImport("demo?folder=diff/", fmt.Sprintf(`{"keys": [{"key": "diff/json", "value": %q}]}`, value))
		b.Click("Preview")
		b.Click("diff/json")
		expectRemoved(removed)
		b.Click("Cancel")
	}
}

// testFullDatabase runs last, because it leaves the alarm active.
func testFullDatabase(f *fixture, b *browser) {
	f.put("full/old", "1")
	alarm := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE, MemberID: 1}
	if _, err := pb.NewMaintenanceClient(f.ActiveConnection()).Alarm(f.Context(), alarm); err != nil {
		f.Fatal(err)
	}
	b.startImport("demo?folder=full/", `{"keys": [{"key": "full/new", "value": "1"}]}`)
	b.Click("Preview")
	b.Click("Import 1 key")
	b.WaitForText("The database is full", "raise the quota", "starting at full/new, may have been changed")
	b.Click("Close")
	b.Click("Delete folder…")
	b.Click("Delete 1 key")
	b.WaitForText("1 key deleted.")
}
