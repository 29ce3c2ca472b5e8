package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
)

// provenance writes the predicate https://slsa.dev/spec/v1.1/provenance. On GitHub the builder is the workflow, elsewhere
// nobody whom others could trust.
func (r release) provenance() error {
	type object = map[string]any
	const source = "https://github.com/quorate/quorate"
	builder, run := source+"/blob/main/docs/releasing.md#on-your-machine", ""
	if workflow := os.Getenv("GITHUB_WORKFLOW_REF"); workflow != "" {
		server := os.Getenv("GITHUB_SERVER_URL") + "/"
		builder, run = server+workflow, server+os.Getenv("GITHUB_REPOSITORY")+"/actions/runs/"+os.Getenv("GITHUB_RUN_ID")
	}
	predicate := object{
		"buildDefinition": object{
			"buildType":            source + "/blob/main/docs/releasing.md",
			"externalParameters":   object{"command": "make release VERSION=" + r.version, "base": r.base},
			"internalParameters":   object{"go": runtime.Version()},
			"resolvedDependencies": []object{{"uri": "git+" + source, "digest": object{"gitCommit": r.revision}}},
		},
		"runDetails": object{"builder": object{"id": builder}, "metadata": object{"invocationId": run}},
	}
	text, err := json.MarshalIndent(predicate, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.out, "provenance.json"), append(text, '\n'), 0o644)
}
