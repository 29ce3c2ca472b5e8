package config

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// RuntimeSpecFile is the name of a node's file with the OCI spec from which containerd derives that of each container.
const RuntimeSpecFile = "runtime-spec.json"

// ContainerEnvironment returns the variables that every container has, unless its pod sets them. They keep the SDKs of the stores
// from asking a cloud's metadata server for an identity, which would be that of the host. test/storeserver sets the same for
// the processes of tests.
func ContainerEnvironment() map[string]string {
	const closedPort = "127.0.0.1:1"
	return map[string]string{
		"GCE_METADATA_HOST": closedPort, "AWS_EC2_METADATA_DISABLED": "true", "AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential",
	}
}

// RenderRuntimeSpec adds ContainerEnvironment to containerd's default spec, which `ctr oci spec` prints.
func RenderRuntimeSpec(defaultSpec []byte) ([]byte, error) {
	var spec map[string]any
	if err := json.Unmarshal(defaultSpec, &spec); err != nil {
		return nil, fmt.Errorf("read containerd's default spec: %w", err)
	}
	process, hasProcess := spec["process"].(map[string]any)
	if !hasProcess {
		return nil, fmt.Errorf("containerd's default spec has no process: %.100s", defaultSpec)
	}

	// containerd removes these from its default spec for the pods of Kubernetes, but not from a file.
	delete(process, "rlimits")
	delete(process, "noNewPrivileges")

	var variables []string
	environment := ContainerEnvironment()
	for _, name := range slices.Sorted(maps.Keys(environment)) {
		variables = append(variables, name+"="+environment[name])
	}
	process["env"] = variables
	return json.MarshalIndent(spec, "", "  ")
}
