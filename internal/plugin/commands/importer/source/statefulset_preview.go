package source

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/output"
)

// EndpointsWarning is for a user who may write an EndpointSlice, but no Endpoints.
const EndpointsWarning = "You may not write Endpoints, so kube-dns, as on GKE Standard up to 1.35, will not resolve the names of the old pods. " +
	"CoreDNS will. If you have kube-dns, get the permission to get, create and update endpoints, and repeat the command."

// Preview implements Preparer.
func (s *StatefulSet) Preview(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (preview Preview, _ error) {
	plan, err := s.planServices(ctx, target, isCreated)
	if err != nil {
		return preview, err
	}

	for _, service := range plan.services {
		preview.Changes = append(preview.Changes, fmt.Sprintf("Service %s %s.", service.Name, s.describeRedirection(service, target.Name)))
	}
	preview.Changes = append(preview.Changes, fmt.Sprintf("StatefulSet %s stops accepting writes, is annotated, and is scaled to 0. Its PVCs stay.", s.etcd.Name),
		fmt.Sprintf("The StatefulSet and the redirected Services get the label %s. Quorate's admission policy then refuses updates that revert the move.",
			v1alpha1.LabelReplacedBy))

	isAnyRedirected := slices.ContainsFunc(plan.services, func(service redirect.Service) bool { return service.Redirect != "" })
	switch {
	case plan.obstacle != "":
		preview.Clients = []string{s.etcd.describeObstacle(plan.obstacle, target)}
	case !isAnyRedirected:
		preview.Clients = []string{s.etcd.describeLostAddress(target)}
	case len(plan.lostNames) > 0:
		preview.Clients = []string{"Clients of these names, which the new certificate lacks: " + strings.Join(plan.lostNames, ", ") + "."}
	}

	if plan.lacksEndpoints {
		preview.Notes = []string{EndpointsWarning}
	}
	preview.Notes = append(preview.Notes, s.describeRisks()...)
	return preview, nil
}

func (s *StatefulSet) describeRedirection(service redirect.Service, target string) string {
	switch {
	case service.Redirect == redirect.BySlice:
		return fmt.Sprintf("loses its selector. Its Endpoints and the new EndpointSlice %s lead it and the names of its pods to %s",
			oldnames.SliceName(service.Name), target)
	case service.Redirect == redirect.BySelector && service.Name == s.object.Spec.ServiceName:
		return "will select the members of " + target + ". The names of single pods will not resolve, because no EndpointSlice can be created, or no Endpoints read"
	case service.Redirect == redirect.BySelector:
		return "will select the members of " + target
	}
	return "keeps pods that are not ready, and is not redirected"
}

func (s *StatefulSet) describeRisks() []string {
	notes := []string{"Pause any tool that manages " + s.etcd.Name + ", and any job that runs `etcdctl alarm disarm`. " +
		"After the move, `helm upgrade` fails until you remove the old etcd from its release."}
	if cause := s.RestartObstacle(); cause != "" {
		notes = append(notes, "--undo works only until the old pods stop, because "+cause+".")
	}

	probe := etcdContainer(s.pod.Spec).LivenessProbe
	mayFailOnAlarm := probe != nil && (probe.Exec != nil || probe.HTTPGet != nil && strings.HasPrefix(probe.HTTPGet.Path, "/health"))
	if mayFailOnAlarm {
		notes = append(notes, fmt.Sprintf("The liveness probe may restart the old pods once writes have paused for %s. Remove it first if the pause can be as long.",
			time.Duration((probe.FailureThreshold-1)*probe.PeriodSeconds)*time.Second))
	}
	return append(notes, strings.Split(describeUncopiedSettings(s.pod.Spec), "\n")...)
}

// LastSteps implements Preparer.
func (s *StatefulSet) LastSteps(target *v1alpha1.EtcdCluster, command string) (first, last []string) {
	last = []string{fmt.Sprintf("Once the new cluster has a backup, remove %s and its PVCs. Do not run `helm upgrade` or resume GitOps before "+
		"you have read the order of steps: %s", s.etcd.Name, output.DocsURL("after-move.md"))}

	if old, _ := oldnames.Read(target); len(old.Services) == 0 {
		return s.etcd.adviseNewAddress(target), last
	}
	return nil, append(last, "`helm uninstall` deletes the old Services too. To create them again: "+command+" --print-old-names | kubectl apply -f -")
}
