package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// constrainUpstreamTypes adds limits to fields whose types come from Kubernetes, and so cannot have markers. It also
// removes fields that would need extra volumes or resource claims in the pod.
func constrainUpstreamTypes(root schema) {
	constrainMetadata(root, "spec.commonMetadata", ownKeys, pruningKeys, volumeAndServiceKeys)
	constrainMetadata(root, "spec.podTemplate.metadata", ownKeys)
	constrainMetadata(root, "spec.jobs.metadata", ownKeys, pruningKeys)
	constrainMetadata(root, "spec.secretMetadata", ownKeys, pruningKeys)
	constrainEnv(root, "spec.podTemplate.env", "use spec.etcd to configure etcd", "POD_NAME", "POD_NAMESPACE")
	constrainEnv(root, "spec.jobs.env", "remove it", "POD_NAME", "POD_NAMESPACE", "JOB_UID")
	constrainPod(root, "spec.podTemplate")
	for _, job := range findFields(root, "spec", "job") {
		constrainPod(root, job)
		constrainMetadata(root, job+".metadata", ownKeys, identityKeys())
		keepProperties(lookupField(root, job+".securityContext"), "runAsUser", "runAsGroup", "fsGroup", "fsGroupChangePolicy", "runAsNonRoot", "seccompProfile")
	}

	setKeywords(lookupField(root, "spec.external.verifyWith"), schema{"enum": etcd.SupportedLines()})

	options := lookupPath(root, "properties", "spec", "properties", "etcd", "properties", "extraConfig", "additionalProperties")
	setKeywords(options, schema{"maxLength": 256, "pattern": `^[^\r\n]*$`})
}

var labelValueSchema = schema{"maxLength": 63, "pattern": `^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$`}

func constrainPod(root schema, path string) {
	deleteProperty(lookupField(root, path+".resources")["properties"], "claims")
	setKeywords(lookupField(root, path+".nodeSelector")["additionalProperties"], labelValueSchema)
}

func constrainEnv(root schema, path, advice string, reserved ...string) {
	env := lookupField(root, path)
	variable, ok := lookupPath(env, "items", "properties").(schema)
	if !ok {
		return
	}
	isReserved := matchNames("k.name", reserved, "ETCD_", "QUORATE_")
	addRefusal(env, path, refusal{isReserved, "which Quorate reserves; " + advice}, ".name")
	setKeywords(variable["name"], schema{"maxLength": 128, "pattern": `^[-._a-zA-Z][-._a-zA-Z0-9]*$`})
	setKeywords(variable["value"], schema{"maxLength": 32768})
	deleteProperty(lookupPath(variable, "valueFrom", "properties"), "fileKeyRef")
}

func setKeywords(target any, values schema) {
	s, ok := target.(schema)
	if !ok || s == nil {
		return
	}
	maps.Copy(s, values)
}

func deleteProperty(properties any, name string) {
	if p, ok := properties.(schema); ok {
		delete(p, name)
	}
}

func keepProperties(object schema, names ...string) {
	properties, _ := object["properties"].(schema)
	maps.DeleteFunc(properties, func(name string, _ any) bool { return !slices.Contains(names, name) })
}

// lookupField returns the schema of a field such as spec.job, or nil if the kind has no such field.
func lookupField(root schema, path string) schema {
	for name := range strings.SplitSeq(path, ".") {
		root, _ = lookupPath(root, "properties", name).(schema)
	}
	return root
}

// findFields returns the paths of all fields with a name in the objects below path.
func findFields(root schema, path, name string) []string {
	var paths []string
	properties, _ := lookupField(root, path)["properties"].(schema)
	for child := range properties {
		if child == name {
			paths = append(paths, path+"."+child)
		} else {
			paths = append(paths, findFields(root, path+"."+child, name)...)
		}
	}
	return paths
}
