package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// writeProvenance writes the predicate https://slsa.dev/spec/v1.1/provenance. In GitHub Actions the builder is the
// workflow. Elsewhere the builder ID denotes a local build, which third parties cannot trust.
func (r release) writeProvenance() error {
	type object = map[string]any
	builder, invocationID := r.sourceURL+"/blob/main/docs/releasing.md#rehearse-a-release", ""
	if workflow := os.Getenv("GITHUB_WORKFLOW_REF"); workflow != "" {
		server := os.Getenv("GITHUB_SERVER_URL") + "/"
		builder, invocationID = server+workflow, server+os.Getenv("GITHUB_REPOSITORY")+"/actions/runs/"+os.Getenv("GITHUB_RUN_ID")
	}
	dependencies := []object{{"uri": "git+" + r.sourceURL, "digest": object{"gitCommit": r.revision}}}
	if algorithm, sum, found := strings.Cut(r.baseDigest, ":"); found {
		dependencies = append(dependencies, object{"uri": "oci://" + r.baseImage, "digest": object{algorithm: sum}})
	}
	predicate := object{
		"buildDefinition": object{
			"buildType":            r.sourceURL + "/blob/main/docs/releasing.md",
			"externalParameters":   object{"command": "make release VERSION=" + r.version, "base": r.baseImage, "registry": r.registry},
			"internalParameters":   object{"go": runtime.Version()},
			"resolvedDependencies": dependencies,
		},
		"runDetails": object{"builder": object{"id": builder}, "metadata": object{"invocationId": invocationID}},
	}
	text, err := json.MarshalIndent(predicate, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.outDir, "provenance.json"), append(text, '\n'), 0o644)
}
