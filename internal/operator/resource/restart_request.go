package resource

import (
	"maps"
	"math"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// restartAnnotations are the annotations of a pod template with which tools request a restart. kubectl, Argo CD and
// k9s set the first.
var restartAnnotations = []string{"kubectl.kubernetes.io/restartedAt", "reloader.stakater.com/last-reloaded-from"}

const (
	// reloaderEnvPrefix starts the variables that Reloader sets by default, instead of its annotation.
	reloaderEnvPrefix = "STAKATER_"
	// maxRestartRequests and maxRestartRequestBytes are the limits of status.record.restart.requests.
	maxRestartRequests     = 32
	maxRestartRequestBytes = 128
)

// NextRestartRecord returns status.record.restart with the current requests added, or nil if there never was one. If one of
// them is new, the number increases and newSource names it. A request is a token, and is never compared with a clock.
func NextRestartRecord(c *v1alpha1.EtcdCluster, p LiveState) (record *v1alpha1.RestartRecord, newSource string) {
	record = &v1alpha1.RestartRecord{}
	if c.Status.Record.Restart != nil {
		record = c.Status.Record.Restart.DeepCopy()
	}
	if current := p.currentRestartInputs(""); current != nil { // The status may have been lost.
		record.Number = max(record.Number, min(current.Restart, math.MaxInt32))
	}
	// The requests that an EtcdCluster is created with were meant for other pods, even if it adopts running ones.
	mayRestart := p.Formed && c.Status.Operator != ""
	for _, request := range findRestartRequests(c, p.StatefulSet) {
		if mayRestart && !c.Status.Record.Restart.Has(request) {
			newSource = request.Source
		}
		// Former values of the spec are kept, because GitOps returns to them. Reloader's values recur with a new meaning.
		record.Requests = append(slices.DeleteFunc(record.Requests, func(old v1alpha1.RestartRequest) bool {
			return old == request || old.Source == request.Source && old.Source != v1alpha1.SourceRestartAfter
		}), request)
	}
	record.Requests = record.Requests[max(0, len(record.Requests)-maxRestartRequests):]
	if newSource != "" {
		record.Number++
	}
	if record.Number == 0 && len(record.Requests) == 0 {
		return nil, ""
	}
	return record, newSource
}

// findRestartRequests returns the requests in the spec and in the StatefulSet, which may be nil. Each source appears
// once, and all of them fit into the record. Otherwise one would count as new forever.
func findRestartRequests(c *v1alpha1.EtcdCluster, sts *appsv1.StatefulSet) (requests []v1alpha1.RestartRequest) {
	if after := c.Spec.Update.RestartAfter; after != nil {
		requests = append(requests, v1alpha1.NewRestartRequest(*after))
	}
	if sts == nil {
		return requests
	}
	values := map[string]string{}
	for _, name := range restartAnnotations {
		values[name] = sts.Spec.Template.Annotations[name]
	}
	for _, env := range findMemberContainer(sts.Spec.Template.Spec).Env {
		if strings.HasPrefix(env.Name, reloaderEnvPrefix) && len(values) < maxRestartRequests/2 {
			values[hashIfLong(env.Name)] = env.Value
		}
	}
	for _, source := range slices.Sorted(maps.Keys(values)) {
		if values[source] != "" {
			requests = append(requests, v1alpha1.RestartRequest{Source: source, Value: hashIfLong(values[source])})
		}
	}
	return requests
}

func hashIfLong(text string) string {
	if len(text) > maxRestartRequestBytes {
		return hashJSON(text)
	}
	return text
}
