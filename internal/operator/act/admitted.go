package act

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/resource"
)

// OverrideError means that a policy or another controller keeps a write from having its effect.
type OverrideError struct {
	// Objects lists the affected objects as "Kind/name". It is empty if only this one action is affected.
	Objects []string
	Message string
}

func (e *OverrideError) Error() string { return e.Message }

// checkEssentialFields returns an OverrideError if the response to a write lacks an essential value of want.
func checkEssentialFields(response, want client.Object) error {
	drift, name := resource.FindDrift(response, want).Essential(), resource.KindAndName(want)
	if len(drift) == 0 {
		return nil
	}
	return &OverrideError{Objects: []string{name}, Message: fmt.Sprintf("an admission policy overrides %s: %s", name, drift)}
}

// checkApply applies want as a dry run, and checks the essential fields. Afterwards would be too late: the StatefulSet
// controller acts at once on another replica count, update strategy or retention policy.
func (a *Actor) checkApply(ctx context.Context, live, want client.Object) error {
	response, err := serverSideApply(ctx, a.DryRun, want, live.GetUID(), "", client.DryRunAll)
	if err != nil {
		return err
	}
	return checkEssentialFields(response, want)
}

// previewCreate is checkApply for an object that does not exist. It also returns the response.
func (a *Actor) previewCreate(ctx context.Context, want client.Object) (client.Object, error) {
	response, err := createCopy(ctx, a.DryRun, want, client.DryRunAll)
	if err != nil {
		return nil, err
	}
	return response, checkEssentialFields(response, want)
}

// recordAdmitted records in the status how the stored object differs from want, so that this counts as current. It
// writes nothing if admission changes nothing. A lost record costs one more apply.
func (a *Actor) recordAdmitted(ctx context.Context, s *Scope, stored, want client.Object) error {
	if err := checkEssentialFields(stored, want); err != nil {
		return err
	}
	name, next := resource.KindAndName(want), s.Cluster.DeepCopy()
	next.Status.Record.Admitted = slices.DeleteFunc(next.Status.Record.Admitted, func(o v1alpha1.AdmittedObject) bool { return o.Object == name })
	if drift := resource.FindDrift(stored, want); len(drift) > 0 {
		entry := v1alpha1.AdmittedObject{Object: name, Hash: drift.Hash(), ApplyTime: metav1.NewTime(a.Now())}
		next.Status.Record.Admitted = append(next.Status.Record.Admitted, entry)
	} else if len(next.Status.Record.Admitted) == len(s.Cluster.Status.Record.Admitted) {
		return nil
	}
	if err := a.PatchStatus(ctx, s.Cluster, next); err != nil {
		return fmt.Errorf("record the changes of admission: %w", err)
	}
	*s.Cluster = *next
	return nil
}

// previewStatefulSet returns next as admission would store it, for example with the image of a mirror.
// If the dry run fails, it returns next, and leaves the report to the action that writes it.
func (a *Actor) previewStatefulSet(ctx context.Context, next *appsv1.StatefulSet) *appsv1.StatefulSet {
	response, err := serverSideApply(ctx, a.DryRun, next, "", "", client.DryRunAll)
	if err != nil || checkEssentialFields(response, next) != nil {
		return next
	}
	return response.(*appsv1.StatefulSet)
}

// denialAsOverride turns a policy's denial of a write to want into an OverrideError, so that the repairs of a formed
// cluster continue. It returns any other error unchanged.
func (s *Scope) denialAsOverride(want client.Object, err error) error {
	if s.Cluster.Status.ClusterID == "" || !admission.IsDenial(err) {
		return err
	}
	name := resource.KindAndName(want)
	return &OverrideError{Objects: []string{name}, Message: fmt.Sprintf("the spec does not meet a policy for %s: %s", name, err)}
}

// checkCreatable returns an error if a policy would deny the creation of an object that still exists. Policies often
// spare existing objects. The API server checks for a name conflict only after admission.
func (a *Actor) checkCreatable(ctx context.Context, want client.Object) error {
	if _, err := createCopy(ctx, a.DryRun, want, client.DryRunAll); admission.IsDenial(err) {
		return err
	}
	return nil
}

// checkRecreation returns an error if the StatefulSet could not be created again, or only with a claim template for
// which it would be recreated forever. Before the cluster has formed, any change of that template is worth a try.
func (a *Actor) checkRecreation(ctx context.Context, s *Scope, live *appsv1.StatefulSet) error {
	c := s.Cluster.DeepCopy()
	c.Spec.Storage.Size = s.VolumeSize
	want := resource.WithNewPVCTemplates(s.desiredStatefulSet(), c)
	if err := a.checkCreatable(ctx, want); err != nil {
		return err
	}
	name := resource.KindAndName(want)
	want.Name += "-next" // Only a free name gets a response. Errors may be due to that name, so they prove nothing.
	response, _ := a.previewCreate(ctx, want)
	if response == nil {
		return nil
	}
	difference := resource.FindDrift(response, want).Essential().String()
	remaining := resource.DiffPVCTemplate(c, response.(*appsv1.StatefulSet))
	if remaining != "" && (c.Status.ClusterID != "" || remaining == resource.DiffPVCTemplate(c, live)) {
		difference = "spec.volumeClaimTemplates"
	}
	if difference == "" {
		return nil
	}
	return &OverrideError{Message: fmt.Sprintf("an admission policy overrides %s: %s", name, difference)}
}

// checkRecreationForRestore returns an error if a restore would stop the members and delete the StatefulSet, and could
// then neither continue nor roll back.
func (a *Actor) checkRecreationForRestore(ctx context.Context, s *Scope, restore *v1alpha1.EtcdRestore) error {
	next := cmp.Or(s.NextStatefulSet, s.desiredStatefulSet())
	if next == nil || s.Cluster.Status.ClusterID == "" || restore.Spec.Source == v1alpha1.RestoreSourceSurvivor {
		return nil
	}
	want := resource.WithNewPVCTemplates(next, s.Cluster)
	return s.denialAsOverride(want, a.checkCreatable(ctx, resource.WithReplicas(want, s.Cluster.Spec.Replicas)))
}
