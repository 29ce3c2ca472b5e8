package observe

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeAdmission checks whether the API server would reject a member's next pod, and stores the result in
// res.Observation. It sends requests only while a pod update, a restore or a replacement may stop members.
func (o *Observer) observeAdmission(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	obs := &res.Observation
	hasPodChanges := slices.ContainsFunc(obs.Members, func(m state.Member) bool { return m.RestartChanges != "" || m.InPlaceChanges.Any() })
	request := obs.RestoreRequest
	restorePending := request != nil && !request.FromSurvivor && (obs.Record.Restore == nil || obs.Record.Restore.UID != request.UID)
	replacedIndex := slices.IndexFunc(obs.Members, res.mayReplaceIntactMember)
	if o.DryRun == nil || len(res.DesiredObjects) == 0 || !hasPodChanges && !restorePending && replacedIndex < 0 {
		return nil
	}
	sts := res.desiredStatefulSet()
	forecast, err := o.observePodAdmission(ctx, c, res.preferLiveStatefulSet(sts), res)
	switch {
	case err != nil || !restorePending && replacedIndex < 0:
		return err
	case !restorePending:
		return o.observeReplacementAdmission(ctx, c, res, res.PVCs[obs.Members[replacedIndex].Name], &forecast)
	}
	if v := o.newAdmissionChecker().CheckStatefulSet(ctx, resource.WithNewPVCTemplates(sts, c)); v.Outcome == admission.Rejected {
		request.StatefulSetRejection = v.Message
	} else {
		recordVerdict(&obs.Template, v, adviseOnRejection(c, v))
	}
	return o.observeRestoreAdmission(ctx, c, res, &forecast)
}

// mayReplaceIntactMember reports whether a member is due for a replacement although its volume is intact.
func (res *Result) mayReplaceIntactMember(m state.Member) bool {
	entry, listed := res.Observation.Etcd.Members.ByPeerURL(m.PeerURL)
	mayRelocate := m.IsPastGracePeriod() && m.Eviction.PlacementObstacle == "" && !res.Desired.KeepEvictedMembers
	return mayRelocate && res.Observation.Etcd.QuorumReadOK || listed && entry.ID == res.Desired.MemberToReplace && m.IsRunning()
}

// observeReplacementAdmission checks the new PVC of a replaced member and a pod from the current template, and stores
// the result in res. The current template matters because the member may return before the template is updated.
func (o *Observer) observeReplacementAdmission(
	ctx context.Context, c *v1alpha1.EtcdCluster, res *Result, oldPVC *corev1.PersistentVolumeClaim, forecast *admission.Forecast,
) error {
	if size := res.VolumeSize; oldPVC != nil {
		v := forecast.CheckPVC(oldPVC, size, cmp.Or(c.Spec.Storage.StorageClassName, oldPVC.Spec.StorageClassName))
		recordVerdict(&res.Observation.Template, v, adviseOnRejection(c, v))
	}
	if res.NextStatefulSet == nil || res.statefulSet == nil {
		return nil
	}
	_, err := o.observePodAdmission(ctx, c, res.statefulSet, res)
	return err
}

func (o *Observer) newAdmissionChecker() admission.Checker {
	return admission.Checker{APIReader: o.Live, DryRun: o.DryRun}
}

// observePodAdmission checks pods from the StatefulSet's template, and stores any rejection in
// res.Observation.Template. It returns the forecast for further checks.
func (o *Observer) observePodAdmission(ctx context.Context, c *v1alpha1.EtcdCluster, sts *appsv1.StatefulSet, res *Result) (admission.Forecast, error) {
	var currentPods []*corev1.Pod
	for _, m := range res.Observation.Members {
		if pod := res.Pods[m.Name]; pod != nil {
			currentPods = append(currentPods, pod)
		}
	}
	forecast, err := o.newAdmissionChecker().Check(ctx, sts, currentPods)
	if err != nil {
		return forecast, err
	}
	remedies := adviseOnRejection(c, forecast.Verdict)
	if requests := forecast.Requests(); o.exceedsAllNodes(ctx, requests) {
		isShort := func(name corev1.ResourceName) bool {
			return o.exceedsAllNodes(ctx, corev1.ResourceList{name: requests[name]})
		}
		forecast.Verdict, remedies = admission.Verdict{Outcome: admission.ExceedsNodes}, listAdvice(lowerRequests(c, isShort), advice.AddLargerNode)
	} else if forecast.Outcome == admission.ExceedsQuota {
		remedies = adviseOnQuota(c, forecast.Message, forecast.QuotaExtension)
	}
	recordVerdict(&res.Observation.Template, forecast.Verdict, remedies)
	return forecast, nil
}

// recordVerdict stores an admission verdict in t. It keeps the first definite rejection and the first inconclusive result.
func recordVerdict(t *state.Template, v admission.Verdict, remedies []advice.Advice) {
	setOnce := func(field **state.Problem, reason reason.Reason, note string) {
		*field = cmp.Or(*field, &state.Problem{Reason: reason, Message: v.Explain() + note, Advice: remedies, Transient: v.Outcome == admission.NoAnswer})
	}
	switch v.Outcome {
	case admission.ExceedsNodes:
		setOnce(&t.PodRejection, reason.Unschedulable, "")
	case admission.ExceedsQuota, admission.LacksResources:
		setOnce(&t.PodRejection, reason.QuotaExceeded, "")
	case admission.BreaksLimitRange, admission.PVCBreaksLimitRange, admission.TooManyRules:
		setOnce(&t.PodRejection, reason.PodRejected, "")
	case admission.Rejected:
		setOnce(&t.PossiblePodRejection, reason.PodRejected, ". The dry run is made by the operator's ServiceAccount, which a policy may treat differently")
	case admission.NoAnswer:
		setOnce(&t.PossiblePodRejection, reason.CheckingAdmission, ". Quorate tries again")
	}
}

// adviseOnRejection returns how to get a member's pod or PVC past admission.
func adviseOnRejection(c *v1alpha1.EtcdCluster, v admission.Verdict) []advice.Advice {
	switch v.Outcome {
	case admission.ExceedsQuota:
		return listAdvice(advice.RaiseResourceQuota)
	case admission.LacksResources:
		return listAdvice(completeResources(c))
	case admission.BreaksLimitRange:
		return listAdvice(advice.SetMemberResources, advice.ChangeLimitRange)
	case admission.PVCBreaksLimitRange:
		return listAdvice(advice.ChangeLimitRange)
	case admission.TooManyRules:
		return listAdvice(advice.ShortenQuotaRules)
	case admission.NoAnswer:
		return listAdvice(advice.CheckPodWebhooks)
	default:
		field := classify.MissingPodReference(v.Message)
		isDefaultAccount := field == "serviceAccountName" && c.Spec.PodTemplate.ServiceAccountName == ""
		return listAdvice(removePodSetting(field).If(field != "" && !isDefaultAccount), advice.AllowMemberPods)
	}
}

// adviseOnQuota returns the advice for a message about an exceeded quota. extension is empty if the amounts are unknown.
func adviseOnQuota(c *v1alpha1.EtcdCluster, cause string, extension advice.Advice) []advice.Advice {
	return listAdvice(cmp.Or(extension, advice.RaiseResourceQuota), lowerRequests(c, isNamedIn(cause, "requests.")))
}

// preferLiveStatefulSet returns the live StatefulSet if it matches the spec, and otherwise desired. Only the live one
// has the changes of admission, which pods may need in order to be admitted.
func (res *Result) preferLiveStatefulSet(desired *appsv1.StatefulSet) *appsv1.StatefulSet {
	isCurrent := func(o state.Object) bool { return o.Kind == state.KindStatefulSet && o.State == state.ObjectCurrent }
	if res.NextStatefulSet == nil && slices.ContainsFunc(res.Observation.Objects, isCurrent) {
		return res.statefulSet
	}
	return desired
}

// desiredStatefulSet returns a copy of the StatefulSet that matches the spec, with the UID of the live one.
func (res *Result) desiredStatefulSet() *appsv1.StatefulSet {
	next := res.NextStatefulSet
	for _, want := range res.DesiredObjects {
		if sts, ok := want.(*appsv1.StatefulSet); ok && next == nil {
			next = sts
		}
	}
	next = next.DeepCopy()
	if res.statefulSet != nil {
		next.UID = res.statefulSet.UID
	}
	return next
}
