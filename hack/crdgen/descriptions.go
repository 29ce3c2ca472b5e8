package main

// fieldsDescribedElsewhere are the names of fields with large types that `kubectl explain pod.spec` describes too.
var fieldsDescribedElsewhere = []string{"affinity", "env", "securityContext", "topologySpreadConstraints"}

// dropDeepDescriptions keeps a CRD well below maxCRDBytes. Of the fieldsDescribedElsewhere in s, only the field itself
// and its direct fields keep their descriptions.
func dropDeepDescriptions(s schema) {
	for _, name := range fieldsDescribedElsewhere {
		field := lookupField(s, name)
		if items, ok := field["items"].(schema); ok {
			field = items
		}
		children, _ := field["properties"].(schema)
		for _, child := range children {
			dropNestedDescriptions(child.(schema))
		}
	}
}

// dropRecordDescriptions keeps only the description of status.record itself, which tells users not to read it.
func dropRecordDescriptions(root schema) {
	if record := lookupField(root, "status.record"); record != nil {
		dropNestedDescriptions(record)
	}
}

func dropNestedDescriptions(s schema) {
	own, described := s["description"]
	walkSchema(s, func(nested schema) { delete(nested, "description") })
	if described {
		s["description"] = own
	}
}
