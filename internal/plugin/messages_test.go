package plugin

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestMessagesNameWhatExists verifies that the commands, flags and fields in the messages of all programs exist, and that no message
// advises an edit that the CRDs reject.
func TestMessagesNameWhatExists(t *testing.T) {
	var (
		commandPattern = regexp.MustCompile(`kubectl quorate (?:-n \S+ )?([a-z][a-z-]*)((?: (?:--?[a-z][-a-z]*(?:=\S+)?|[%A-Z][\w\[\]]*|demo))*)`)
		flagPattern    = regexp.MustCompile(` --([a-z-]+)`)
		fieldPattern   = regexp.MustCompile(`(?:^|[^.\w])((?:spec|status)(?:\.[a-z]\w*)+)`)
		editPattern    = regexp.MustCompile("(?i)\\b(?:set|correct|change|fix|raise|lower|remove) `?(spec[.\\w]*\\w)")
		// These words show that the edit is made in an object that allows it.
		otherObjectPattern = regexp.MustCompile(`(new|another) Etcd[A-Z]|spec.storeName.* (of|in) the EtcdCluster|misspelled, set .* in KIND NAME`)
	)
	root, immutable := newRootCommand(session.New(genericiooptions.IOStreams{})), readImmutableFields(t)
	kinds := []any{
		v1alpha1.EtcdCluster{}, v1alpha1.EtcdBackup{}, v1alpha1.EtcdBackupSchedule{}, v1alpha1.EtcdBackupStore{}, v1alpha1.EtcdRestore{}, v1alpha1.EtcdUser{},
		corev1.Pod{}, corev1.Service{}, corev1.ResourceQuota{}, corev1.PersistentVolume{}, appsv1.StatefulSet{}, policyv1.PodDisruptionBudget{},
	}
	for message, file := range readMessages(t) {
		for _, named := range commandPattern.FindAllStringSubmatch(message, -1) {
			if named[1] == "has" || named[1] == "must" {
				continue // The sentence is about the plugin itself.
			}
			cmd, _, _ := root.Find([]string{named[1]})
			isUnknown := func(flag []string) bool { return cmd.Flag(flag[1]) == nil && flag[1] != "help" }
			if cmd == root || slices.ContainsFunc(flagPattern.FindAllStringSubmatch(named[2], -1), isUnknown) {
				t.Errorf("%s: there is no %s", file, named[0])
			}
		}
		for _, field := range fieldPattern.FindAllStringSubmatch(message, -1) {
			if !slices.ContainsFunc(kinds, func(kind any) bool { return hasField(reflect.TypeOf(kind), field[1]) }) {
				t.Errorf("%s: there is no field %s: %s", file, field[1], message)
			}
		}
		for _, edit := range editPattern.FindAllStringSubmatch(message, -1) {
			isEdited := func(field string) bool { return strings.HasPrefix(edit[1]+".", field+".") }
			if slices.ContainsFunc(immutable, isEdited) && !otherObjectPattern.MatchString(message) {
				t.Errorf("%s: %s is immutable, so say which new object gets it: %s", file, edit[1], message)
			}
		}
	}
}

// TestAdviceCommands verifies that the plugin accepts each of its commands in the catalog, and that it adds the user's connection flags to
// every call of kubectl, without a second namespace.
func TestAdviceCommands(t *testing.T) {
	flags := output.TargetFlags{Connection: output.FormatFlag("--context", "c"), Namespace: "prod"}
	for _, a := range advice.Catalog() {
		printed := a.In(advice.Scope{Namespace: "prod", Cluster: "demo"}).Command
		command := flags.AddToCommands(printed)
		if strings.Count(command, " -n ") != strings.Count(printed, " -n ") {
			t.Errorf("%s has got a namespace: %s", a.Name, command)
		}
		for _, call := range strings.Split(command, "kubectl ")[1:] {
			call, _, _ = strings.Cut(regexp.MustCompile(` (&&|\||>) `).Split(call, 2)[0], " -- ")
			if strings.Count(call, "--context c ") != 1 || strings.Count(" "+call, " -n ") > 1 {
				t.Errorf("%s: kubectl %s lacks the context, or has two namespaces", a.Name, call)
			}
			if args, isPlugin := strings.CutPrefix(call, "quorate "); isPlugin {
				if err := checkArguments(strings.Fields(args)); err != nil {
					t.Errorf("%s: kubectl %s: %v", a.Name, call, err)
				}
			}
		}
	}
}

// checkArguments checks the subcommand, the names of the flags and the number of arguments. Values may be placeholders.
func checkArguments(args []string) error {
	root := newRootCommand(session.New(genericiooptions.IOStreams{}))
	cmd, args, err := root.Find(slices.DeleteFunc(args, func(arg string) bool { return arg == "FLAGS" }))
	if err != nil || cmd == root {
		return errors.New("there is no such command")
	}
	if cmd.DisableFlagParsing {
		return nil
	}
	cmd.Flags().AddFlagSet(cmd.InheritedFlags())
	if err := cmd.Flags().ParseAll(args, func(*pflag.Flag, string) error { return nil }); err != nil {
		return err
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

// hasField reports whether the JSON form of a type has a path such as spec.storage.size.
func hasField(t reflect.Type, path string) bool {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if path == "" || t.Kind() == reflect.Map {
		return true
	}
	first, rest, _ := strings.Cut(path, ".")
	return t.Kind() == reflect.Struct && slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return strings.HasPrefix(f.Tag.Get("json")+",", first+",") && hasField(f.Type, rest)
	})
}

// readImmutableFields returns the fields that the validation rules of the API call immutable.
func readImmutableFields(t *testing.T) (fields []string) {
	pattern := regexp.MustCompile(`message="(spec\S+(?: and spec\S+)?) (?:is immutable[,;]|are immutable|cannot change while)`)
	files, err := filepath.Glob("../../api/v1alpha1/*.go")
	plugintest.Must(t, err)
	for _, file := range files {
		source, err := os.ReadFile(file)
		plugintest.Must(t, err)
		for _, rule := range pattern.FindAllStringSubmatch(string(source), -1) {
			fields = append(fields, strings.Split(rule[1], " and ")...)
		}
	}
	if !slices.Contains(fields, "spec.url") {
		t.Fatalf("only these immutable fields were found: %v", fields)
	}
	return fields
}

// readMessages returns the file of each line of docs/conditions.md, and of each string of several words in the programs.
func readMessages(t *testing.T) map[string]string {
	messages := map[string]string{}
	page, err := os.ReadFile("../../docs/conditions.md")
	plugintest.Must(t, err)
	for line := range strings.Lines(string(page)) {
		messages[line] = "docs/conditions.md"
	}
	for _, dir := range []string{"../../cmd", "../../controllers", "../../internal"} {
		plugintest.Must(t, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
			plugintest.Must(t, err)
			ast.PreorderStack(parsed, nil, func(node ast.Node, parents []ast.Node) bool {
				if text := joinLiterals(node); strings.Contains(text, " ") && !strings.Contains(joinLiterals(parents[len(parents)-1]), text) {
					messages[text] = file
				}
				return true
			})
			return nil
		}))
	}
	return messages
}

// joinLiterals returns the text of a concatenation, with %s for each part that is no literal.
func joinLiterals(node ast.Node) string {
	switch node := node.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(node.Value)
		return text
	case *ast.BinaryExpr:
		return joinLiterals(node.X) + joinLiterals(node.Y)
	}
	return "%s"
}
