package main

// constrainUpstreamTypes adds limits to fields whose types come from Kubernetes, and so cannot have markers. It also
// removes fields that would need extra volumes or resource claims in the pod.
func constrainUpstreamTypes(root schema) {
	pod, ok := lookupPath(root, "properties", "spec", "properties", "podTemplate", "properties").(schema)
	if !ok {
		return
	}
	constrainEnv(pod)
	deleteProperty(lookupPath(pod, "resources", "properties"), "claims")
	setKeywords(lookupPath(pod, "nodeSelector", "additionalProperties"), labelValueSchema)
	setKeywords(lookupPath(pod, "metadata", "properties", "labels", "additionalProperties"), labelValueSchema)

	options := lookupPath(root, "properties", "spec", "properties", "etcd", "properties", "extraConfig", "additionalProperties")
	setKeywords(options, schema{"maxLength": 256, "pattern": `^[^\r\n]*$`})
}

var labelValueSchema = schema{"maxLength": 63, "pattern": `^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$`}

func constrainEnv(pod schema) {
	variable, ok := lookupPath(pod, "env", "items", "properties").(schema)
	if !ok {
		return
	}
	setKeywords(variable["name"], schema{"maxLength": 128, "pattern": `^[-._a-zA-Z][-._a-zA-Z0-9]*$`})
	setKeywords(variable["value"], schema{"maxLength": 32768})
	deleteProperty(lookupPath(variable, "valueFrom", "properties"), "fileKeyRef")
}

func setKeywords(target any, values schema) {
	s, ok := target.(schema)
	if !ok {
		return
	}
	for key, value := range values {
		s[key] = value
	}
}

func deleteProperty(properties any, name string) {
	if p, ok := properties.(schema); ok {
		delete(p, name)
	}
}
