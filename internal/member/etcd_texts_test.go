package member

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// textSources names the packages that must have each constant of lib/etcd/texts.go. "a|b" allows either, because releases move code.
var textSources = map[string][]string{
	"SinglePortWarning":         {"embed"},
	"UnknownPeerWarning":        {"rafthttp"},
	"PublishWarning":            {"etcdserver"},
	"DatabaseOpenedMessage":     {"storage|etcdserver"},
	"DatabaseSlowMessage":       {"storage|etcdserver"},
	"ClosingOldDatabaseMessage": {"etcdserver"},
	"ServerErrorMessage":        {"etcdserver"},
	"MemberRemovedError":        {"etcdserver", "rafthttp"},
	"TruncatedLogPanic":         {"raft"},
	"ApplyFrame":                {"etcdserver"},
	"CommitFrame":               {"backend"},
	"StartFrame":                {"embed"},
	"PageCheckFrame":            {"bbolt|common"},
	"OpenBucketFrame":           {"bbolt"},
	"TransferTimeoutError":      {"etcdserver|errors"},
	"NoPasswordError":           {"auth"},
	"AlarmTypeLabel":            {"etcdserverpb"},
	"AlarmMemberLabel":          {"etcdserverpb"},
}

// TestEtcdTextsExist checks the release line that it is compiled for, so its modules are already downloaded. make test-lines runs it
// for the other lines.
func TestEtcdTextsExist(t *testing.T) {
	t.Parallel()
	emitted := readEtcdTexts(t)
	emitted["etcdserverpb"] = []string{(&pb.AlarmMember{MemberID: 1, Alarm: pb.AlarmType_CORRUPT}).String()} // The labels are no literals.
	constants := parseGoFile(t, "../lib/etcd/texts.go")
	for node := range ast.Preorder(constants) {
		constant, ok := node.(*ast.ValueSpec)
		if !ok {
			continue
		}
		name, text := constant.Names[0].Name, unquote(constant.Values[0].(*ast.BasicLit))
		matches := func(candidate string) bool {
			switch name {
			case "PageCheckFrame":
				return strings.Contains(strings.ToLower(candidate), strings.ToLower(text))
			case "SinglePortWarning", "UnknownPeerWarning", "PublishWarning", "ServerErrorMessage", "MemberRemovedError",
				"DatabaseOpenedMessage", "DatabaseSlowMessage", "ClosingOldDatabaseMessage": // compared as a whole
				return candidate == text
			}
			return strings.Contains(candidate, text)
		}
		if len(textSources[name]) == 0 {
			t.Errorf("%s is missing in textSources", name)
		}
		for _, source := range textSources[name] {
			if !slices.ContainsFunc(strings.Split(source, "|"), func(pkg string) bool { return slices.ContainsFunc(emitted[pkg], matches) }) {
				t.Errorf("%s: package %s of etcd %s does not have %q", name, source, etcdline.BinaryVersion(), text)
			}
		}
	}
}

// readEtcdTexts returns the string literals and the stack frames in the source of the embedded etcd, by package name.
func readEtcdTexts(t *testing.T) map[string][]string {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=Name,ImportPath,Dir,GoFiles")
	modfile := fmt.Sprintf("../../hack/etcd/%s/go.mod", etcdline.BinaryVersion().Line())
	if _, err := os.Stat(modfile); err == nil { // The newest line has none. A test binary does not record its modules.
		list.Args, list.Env = append(list.Args, "-modfile="+modfile), append(os.Environ(), "GOWORK=off")
	}
	list.Args, list.Stderr = append(list.Args, "go.etcd.io/etcd/server/v3/embed"), t.Output()
	output, err := list.Output()
	must(t, err)
	texts := map[string][]string{}
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var pkg struct {
			Name, ImportPath, Dir string
			GoFiles               []string
		}
		must(t, decoder.Decode(&pkg))
		if !strings.HasPrefix(pkg.ImportPath, "go.etcd.io/") {
			continue
		}
		if pkg.Name == "embed" && !strings.Contains(pkg.Dir, "@v"+etcdline.BinaryVersion().String()) {
			t.Fatalf("%s is not the source of etcd %s", pkg.Dir, etcdline.BinaryVersion())
		}
		for _, name := range pkg.GoFiles {
			texts[pkg.Name] = append(texts[pkg.Name], listTexts(parseGoFile(t, filepath.Join(pkg.Dir, name)), pkg.ImportPath)...)
		}
	}
	return texts
}

func listTexts(file *ast.File, importPath string) (texts []string) {
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.BasicLit:
			texts = append(texts, unquote(node))
		case *ast.FuncDecl:
			frame := importPath + "."
			if node.Recv != nil {
				frame += "(" + types.ExprString(node.Recv.List[0].Type) + ")."
			}
			texts = append(texts, frame+node.Name.Name+"(")
		}
	}
	return texts
}

func parseGoFile(t *testing.T, name string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
	must(t, err)
	return file
}

// unquote returns "" for a number.
func unquote(literal *ast.BasicLit) string {
	text, _ := strconv.Unquote(literal.Value)
	return text
}
