// Command pagetypes prints the JSON Schema of the explorer's API. `make page` converts it to the page's types in TypeScript.
//
// It imports the types that it describes, so it belongs to the root module. Run it in the root folder.
package main

import (
	"encoding"
	"encoding/json"
	"log"
	"os"
	"path"
	"reflect"
	"strings"

	"github.com/invopop/jsonschema"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// bodies lists the requests and responses of the API. The types of their fields need no entry.
var bodies = []any{
	clusterstatus.Status{},
	explorer.ActiveMember{},
	explorer.AppliedWrites{},
	explorer.Change{},
	explorer.ChangesLine{},
	explorer.CompareLine{},
	explorer.DeletionStart{},
	explorer.Edit{},
	explorer.Error{},
	explorer.FolderLine{},
	explorer.HealthSample{},
	explorer.History{},
	explorer.Lease{},
	explorer.LevelLine{},
	explorer.LoadSample{},
	explorer.Move{},
	explorer.OpenLine{},
	explorer.Position{},
	explorer.Preview{},
	explorer.SearchLine{},
	explorer.Sizes{},
	explorer.TargetList{},
	explorer.UsageReport{},
	explorer.UsersLine{},
	explorer.WALPage{},
	explorer.Write{},
	explorer.WriteDiff{},
	explorer.WritePreview{},
	explorer.WriteResult{},
	keyspace.Writers{},
	query.Activity{},
	query.ChangeTime{},
	query.Changes{},
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("pagetypes: ")

	reflector := jsonschema.Reflector{Anonymous: true, Namer: typeNames{}.assign, Mapper: describeString}
	api := jsonschema.Schema{Title: "Body", Definitions: jsonschema.Definitions{}}
	for _, body := range bodies {
		schema := reflector.Reflect(body)
		api.AnyOf = append(api.AnyOf, &jsonschema.Schema{Ref: schema.Ref})
		for name, definition := range schema.Definitions {
			definition.Title = name
			api.Definitions[name] = definition
		}
	}

	if err := json.NewEncoder(os.Stdout).Encode(&api); err != nil {
		log.Fatal(err)
	}
}

// typeNames holds the Go type of each name in TypeScript, which has one namespace for all packages.
type typeNames map[string]reflect.Type

// assign returns the name of t in TypeScript. Outside package explorer, it starts with the package: health.Member is HealthMember.
func (names typeNames) assign(t reflect.Type) string {
	name, pkg := t.Name(), path.Base(t.PkgPath())
	switch {
	case t.PkgPath() == "":
		return name
	case t == reflect.TypeFor[explorer.Error]():
		name = "ErrorBody" // JavaScript has an Error.
	case pkg == "clusterstatus":
		name = "Cluster" + name
	case pkg != "explorer" && !strings.HasPrefix(pkg, "v1"):
		name = strings.ToUpper(pkg[:1]) + pkg[1:] + name
	}

	if other, isTaken := names[name]; isTaken && other != t {
		log.Fatalf("%s and %s would both be named %s: rename one", other, t, name)
	}
	names[name] = t
	return name
}

// describeString returns the schema of a type that is a string in JSON, or nil for other types.
func describeString(t reflect.Type) *jsonschema.Schema {
	if t == reflect.TypeFor[metav1.Time]() || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return &jsonschema.Schema{Type: "string"}
	}
	if t.Kind() != reflect.String {
		return nil
	}

	values, err := findConstants(t)
	if err != nil {
		log.Fatal(err)
	}
	return &jsonschema.Schema{Type: "string", Enum: values}
}
