package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// objects compares each object that the cluster shall have with the live one.
func (o *Observer) objects(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	present := s.present(s.live(c))
	present.Nodes = o.nodes(ctx, c)
	rendered := o.Renderer.Render(c, present)
	s.Wanted = rendered.Objects
	s.Observation.ClaimTemplateDiff = rendered.StaleClaims
	s.Next, s.volumeSize = rendered.Next, rendered.VolumeSize
	s.Observation.Template = state.Template{Wanted: rendered.Wanted, Version: rendered.Version, Changes: rendered.Changes, Quota: rendered.Quota}
	s.differ(rendered.Pods)
	for _, want := range s.Wanted {
		object, err := o.object(ctx, c, want, s)
		if err != nil {
			return err
		}
		s.Observation.Objects = append(s.Observation.Objects, object)
	}
	if err := o.validation(ctx, c, s); err != nil {
		return err
	}
	return o.surplus(ctx, c, rendered.Surplus, s)
}

func (o *Observer) comparing() client.Reader {
	if o.compared != nil {
		return o.compared
	}
	return o.Cached
}

// surplus reports objects of the cluster that shall not be there. The cache
// shows all that bear our labels: what it does not show is not asked for at
// each pass.
func (o *Observer) surplus(ctx context.Context, c *v1alpha1.EtcdCluster, surplus []client.Object, s *Result) error {
	for _, unwanted := range surplus {
		have := resource.EmptyLike(unwanted)
		if err := o.comparing().Get(ctx, client.ObjectKeyFromObject(unwanted), have); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read %T %s: %w", have, unwanted.GetName(), err)
		} else if err != nil {
			continue
		}
		if stateName, _ := belonging(have, c); stateName == state.ObjectCurrent {
			s.Observation.Objects = append(s.Observation.Objects, state.Object{Kind: kindOf(unwanted), Name: unwanted.GetName(), State: state.ObjectSurplus})
		}
	}
	return nil
}

// present is what there is of the cluster already, for the renderer.
func (s *Result) present(live *appsv1.StatefulSet) resource.Present {
	p := resource.Present{
		StatefulSet: live,
		FormerPods:  slices.Collect(maps.Keys(s.formerPods)),
		Formed:      s.Observation.WasFormed(),
		Replicas:    s.pods(),
		Voters:      s.voters(),
		Removed:     s.removed(),
	}
	p.Smallest, p.SmallestRequest = s.smallestVolume()
	for _, m := range s.Observation.Members {
		if pod := s.Pods[m.Name]; pod != nil {
			p.Pods = append(p.Pods, pod)
		}
	}
	return p
}

// differ notes how each of the present pods differs from the spec, in their order.
func (s *Result) differ(found []resource.PodDifference) {
	for i := range s.Observation.Members {
		if m := &s.Observation.Members[i]; s.Pods[m.Name] != nil {
			m.RestartChanges, m.InPlaceChanges, m.Adjusting = found[0].Stale, found[0].Adjust, found[0].Adjusting
			found = found[1:]
		}
	}
}

// smallestVolume returns the smallest capacity and the smallest request among the PVCs that hold a member.
func (s *Result) smallestVolume() (capacity, request *quantity.Quantity) {
	for _, m := range s.Observation.Members {
		if m.Claim != nil && m.Claim.Formed != 0 {
			live := s.Claims[m.Name]
			capacity, request = minStorage(capacity, live.Status.Capacity), minStorage(request, live.Spec.Resources.Requests)
		}
	}
	return capacity, request
}

func minStorage(least *quantity.Quantity, resources corev1.ResourceList) *quantity.Quantity {
	if size, ok := resources[corev1.ResourceStorage]; ok && (least == nil || size.Cmp(*least) < 0) {
		return &size
	}
	return least
}

// hibernates reports whether all pods may stop. Until then the cluster is looked after as ever.
func (s *Result) hibernates() bool {
	return s.Desired.Hibernated && !s.Observation.KeepsDeletedClaims()
}

// pods is how many pods a StatefulSet shall run that is made anew. A formed
// cluster has those that hold a member, whatever the spec says: the planner
// changes their number, one by one.
func (s *Result) pods() int {
	if s.hibernates() {
		return 0
	}
	if !s.Observation.WasFormed() {
		if bootstrap := s.Observation.Record.Bootstrap; bootstrap != nil {
			return len(bootstrap.Members)
		}
		return s.Desired.Replicas
	}
	for i := len(s.Observation.Members) - 1; i >= 0; i-- {
		m := s.Observation.Members[i]
		_, listed := s.Observation.Etcd.Members.ByPeerURL(m.PeerURL)
		if m.Pod != state.PodAbsent || m.Claim != nil && m.Claim.Formed != 0 || listed {
			return i + 1
		}
	}
	return s.Desired.Replicas
}

// voters is how many voters the cluster has, or is about to have: by its own word, otherwise as
// many as there are volumes of members, or pods. A learner that runs counts, so that the budget rises
// before it votes.
func (s *Result) voters() int {
	if all := s.Observation.Etcd; all.QuorumReadOK {
		coming := slices.ContainsFunc(s.Observation.Members, func(m state.Member) bool {
			entry, listed := all.Members.ByPeerURL(m.PeerURL)
			return listed && entry.IsLearner && m.Agent != nil && m.Agent.Etcd != nil
		})
		if coming {
			return len(all.Members.Voters()) + 1
		}
		return len(all.Members.Voters())
	}
	if formed := s.Observation.FormedClaims(); formed > 0 {
		return formed
	}
	return max(0, s.Observation.Pods)
}

// removed counts the pods that are ready and whose members the cluster does not list.
func (s *Result) removed() (n int) {
	for _, m := range s.Observation.Members {
		if _, listed := s.Observation.Etcd.Members.ByPeerURL(m.PeerURL); s.Observation.Etcd.QuorumReadOK && m.Ready && !listed {
			n++
		}
	}
	return n
}

func (o *Observer) object(ctx context.Context, c *v1alpha1.EtcdCluster, want client.Object, s *Result) (state.Object, error) {
	have, err := o.counterpart(ctx, want, s)
	if err != nil {
		return state.Object{}, err
	}
	object := compare(c, have, want)
	if set, ok := have.(*appsv1.StatefulSet); ok && object.State == state.ObjectCurrent {
		if object.Detail, err = o.foreign(ctx, set, want.(*appsv1.StatefulSet)); object.Detail != "" {
			object.State = state.ObjectDrifted
		}
	}
	return object, err
}

// compare says how a live object, or nil for none, stands to what it shall be.
func compare(c *v1alpha1.EtcdCluster, have, want client.Object) state.Object {
	name := want.GetName()
	object := state.Object{Kind: kindOf(want), Name: name, State: state.ObjectMissing, ForClients: name == resource.ClientService(c.Name)}
	if have == nil {
		return object
	}
	if object.State, object.Detail = belonging(have, c); object.State != state.ObjectCurrent {
		return object
	}
	const hash = v1alpha1.AnnotationAppliedHash
	switch drift := resource.Drift(have, want); {
	case drift == "":
	case have.GetAnnotations()[hash] != want.GetAnnotations()[hash]:
		object.State = state.ObjectOutdated
	default:
		object.State, object.Detail = state.ObjectDrifted, drift
	}
	return object
}

func kindOf(o client.Object) string { return o.GetObjectKind().GroupVersionKind().Kind }

// foreign says what somebody has added to the pods of a StatefulSet: a container of theirs can keep a member
// from starting. Only the API server knows who it was.
func (o *Observer) foreign(ctx context.Context, have, want *appsv1.StatefulSet) (string, error) {
	if len(resource.Foreign(have, want)) == 0 {
		return "", nil
	}
	live := &appsv1.StatefulSet{}
	if err := o.Live.Get(ctx, client.ObjectKeyFromObject(have), live); err != nil {
		return "", client.IgnoreNotFound(err)
	}
	if added := resource.AddedByOthers(live, want); len(added) > 0 {
		return "somebody has added " + strings.Join(added[0], ".") + " to its pods", nil
	}
	return "", nil
}

// counterpart is the live object of the same name, or nil.
func (o *Observer) counterpart(ctx context.Context, want client.Object, s *Result) (client.Object, error) {
	if _, ok := want.(*appsv1.StatefulSet); ok {
		if s.set == nil {
			return nil, nil
		}
		return s.set, nil
	}
	have := resource.EmptyLike(want)
	found, err := o.look(ctx, o.comparing(), true, client.ObjectKeyFromObject(want), have)
	if err != nil || !found {
		return nil, err
	}
	return have, nil
}
