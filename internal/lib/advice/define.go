package advice

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/version"
)

const (
	group       = "etcd.quorate.dev"
	thisCluster = "etcdcluster." + group + " {cluster}"
	thisUser    = "etcduser." + group + " {user}"
)

// entry is the template of an Advice.
type entry struct {
	Advice
	steps []step
	// lost is what the command deletes.
	lost string
}

// step is one command. If it has fields, it is a merge patch that sets them.
type step struct {
	command string
	fields  []string
	// tail follows the patch.
	tail string
}

// entries is complete once the package is initialized.
var entries = map[string]*entry{}

// Lookup returns the entry of this name, or no advice.
func Lookup(name string) Advice { return Advice{Name: name}.With() }

// Catalog returns all entries, sorted by name.
func Catalog() (all []Advice) {
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		all = append(all, Lookup(name))
	}
	return all
}

// define adds an entry. Its commands run in the given order, each only if the one before has succeeded.
func define(name, text string, options ...func(*entry)) Advice {
	e := &entry{Advice: Advice{Name: name, Text: text}}
	for _, option := range options {
		option(e)
	}
	entries[name] = e
	return e.render(nil)
}

func shell(command string, fields ...string) func(*entry) {
	return func(e *entry) { e.steps = append(e.steps, step{command: command, fields: fields}) }
}

func kubectl(arguments string) func(*entry) { return shell("kubectl -n {namespace} " + arguments) }

func plugin(arguments string) func(*entry) {
	return shell("kubectl quorate -n {namespace} " + arguments)
}

// patch sets fields of an object such as "etcdrestore.etcd.quorate.dev {restore}". A field has the form `spec.path=JSON`.
func patch(object string, fields ...string) func(*entry) {
	return shell("kubectl -n {namespace} patch "+object+" --type merge -p", fields...)
}

// replace is patch for immutable fields: it deletes the object, and creates it with the new values.
func replace(object string, fields ...string) func(*entry) {
	return func(e *entry) {
		patch(object, fields...)(e)
		e.steps[len(e.steps)-1].tail = " --dry-run=client -o yaml | kubectl -n {namespace} replace --force -f -"
	}
}

func patchCluster(fields ...string) func(*entry) { return patch(thisCluster, fields...) }

// annotateCluster takes "key=value", or "key-" to remove it. The key lacks the API group.
func annotateCluster(annotation string) func(*entry) {
	return kubectl("annotate --overwrite " + thisCluster + " " + group + "/" + annotation)
}

// see takes a path in the repository.
func see(page string) func(*entry) { return func(e *entry) { e.Link = version.FileURL(page) } }

// deletes marks a last resort that loses data. lost follows "This deletes".
func deletes(lost string) func(*entry) {
	return func(e *entry) { e.IsLastResort, e.DeletesData, e.lost = true, true, lost }
}

// givesUp marks a last resort that deletes no data.
func givesUp(e *entry) { e.IsLastResort = true }

func (e *entry) render(values map[string]string) Advice {
	var commands, settings []string
	for _, s := range e.steps {
		fields := slices.DeleteFunc(slices.Clone(s.fields), func(field string) bool {
			placeholder := placeholderPattern.FindStringSubmatch(field)
			value, isGiven := "", false
			if placeholder != nil {
				value, isGiven = values[placeholder[2]]
			}
			return isGiven && value == ""
		})
		if len(fields) > 0 {
			s.command += " '" + formatPatch(fields) + "'"
		}
		commands = append(commands, s.command+s.tail)
		for _, field := range fields {
			settings = append(settings, strings.ReplaceAll(strings.Replace(field, "=", " to ", 1), `"`, ""))
		}
	}
	a := e.Advice
	if a.Text = strings.Replace(a.Text, "{fields}", strings.Join(settings, " and "), 1) + "."; e.lost != "" {
		a.Text += " This deletes " + e.lost + "."
	}
	a.Text, a.Command = fillText(a.Text, values), fillCommand(strings.Join(commands, " && "), values)
	return a
}

// formatPatch returns the JSON object that has these fields.
func formatPatch(fields []string) string {
	nested := map[string][]string{}
	var members []string
	for _, field := range fields {
		path, value, _ := strings.Cut(field, "=")
		if key, rest, isNested := strings.Cut(path, "."); isNested {
			nested[key] = append(nested[key], rest+"="+value)
		} else {
			members = append(members, `"`+key+`":`+value)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(nested)) {
		members = append(members, `"`+key+`":`+formatPatch(nested[key]))
	}
	return "{" + strings.Join(members, ",") + "}"
}
