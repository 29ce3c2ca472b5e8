package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	// The old objects lack the labels of the cache, so they are polled. oldNamesTimeout limits how long that delays a reconcile.
	oldNamesInterval = 30 * time.Second
	oldNamesTimeout  = 3 * time.Second
	// maxOldServices limits the requests that an annotation causes.
	maxOldServices = 16
)

// OldNames is the last check of the StatefulSet and the Services that a cluster has replaced in a move.
type OldNames struct {
	// StatefulSet is a valid name, or empty if there is nothing to check.
	StatefulSet string
	// Problem is the message of the condition OldNamesBroken, or empty.
	Problem message.Message
	// NextCheck is zero if there is nothing to check until the annotation changes.
	NextCheck  time.Time
	annotation string
	// hadPods is true if the StatefulSet counted pods at the last check.
	hadPods bool
}

// CheckOldNames returns last until the next check is due. A failed read changes nothing in what the status reports.
func (o *Observer) CheckOldNames(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result, last OldNames) OldNames {
	annotation := c.Annotations[v1alpha1.AnnotationMovedFrom]
	if annotation == "" || (&state.Cluster{Desired: res.Desired, Observation: res.Observation}).Fence() != 0 {
		return OldNames{}
	}
	if annotation == last.annotation && (last.NextCheck.IsZero() || o.Now().Before(last.NextCheck)) {
		return last
	}
	record, ok := oldnames.Read(c)
	if !ok || len(validation.IsDNS1123Subdomain(record.StatefulSet)) > 0 {
		return OldNames{annotation: annotation}
	}
	return o.readOldNames(ctx, c, record, last)
}

func (o *Observer) readOldNames(ctx context.Context, c *v1alpha1.EtcdCluster, record oldnames.Record, last OldNames) OldNames {
	annotation := c.Annotations[v1alpha1.AnnotationMovedFrom]
	ctx, cancel := context.WithTimeout(ctx, oldNamesTimeout)
	defer cancel()
	set := &appsv1.StatefulSet{}
	found, err := GetIfExists(ctx, o.Live, "StatefulSet", c.Namespace, record.StatefulSet, set)
	if err == nil && (!found || set.UID != record.UID) { // A UID never returns.
		return OldNames{annotation: annotation}
	}
	// The status of a StatefulSet still counts the pods that the move has just stopped, so only pods that stay are a fault.
	reported, hasPods := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionOldNamesBroken), set.Status.Replicas > 0
	var faults []string
	if err == nil {
		runs := ptr.Deref(set.Spec.Replicas, 1) > 0 || hasPods && (last.hadPods || reported != nil)
		if faults, err = o.describeServiceFaults(ctx, c, record); runs {
			faults = slices.Insert(faults, 0, fmt.Sprintf("The old StatefulSet %q runs again.", set.Name))
		}
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "check the old names of a moved cluster")
	}
	checked := OldNames{StatefulSet: record.StatefulSet, NextCheck: o.Now().Add(oldNamesInterval), annotation: annotation, hadPods: hasPods}
	if err != nil && reported != nil {
		checked.Problem = diagnosis.Read(c.Status.Conditions, c.Status.Diagnoses, reported.Type)
	} else if len(faults) > 0 {
		checked.Problem = message.Message{Cause: faults}.Note("Clients of the old etcd's names may get old data, or no answer.").
			Advise(advice.RepairOldNames.With("statefulSet", record.StatefulSet))
	}
	return checked
}

// describeServiceFaults returns one sentence for each fault that it has found, even with an error.
func (o *Observer) describeServiceFaults(ctx context.Context, c *v1alpha1.EtcdCluster, record oldnames.Record) (faults []string, firstErr error) {
	for _, want := range record.Services[:min(len(record.Services), maxOldServices)] {
		if len(validation.IsDNS1123Label(want.Name)) > 0 {
			continue
		}
		isBroken, err := o.leadsElsewhere(ctx, c, &want, record.Endpoints)
		if firstErr = cmp.Or(firstErr, err); isBroken && err == nil {
			faults = append(faults, fmt.Sprintf("The old Service %q does not lead to this cluster.", want.Name))
		}
	}
	return faults, firstErr
}

// leadsElsewhere reports whether an old Service exists, and does not lead to the cluster. hasEndpoints is that of oldnames.Record.
func (o *Observer) leadsElsewhere(ctx context.Context, c *v1alpha1.EtcdCluster, want *corev1.Service, hasEndpoints bool) (bool, error) {
	live, target, slice := &corev1.Service{}, &corev1.Service{}, &discoveryv1.EndpointSlice{}
	if found, err := GetIfExists(ctx, o.Live, "Service", c.Namespace, want.Name, live); !found {
		return false, err
	}
	if isRedirected := oldnames.IsRedirected(want, live); !isRedirected || len(want.Spec.Selector) > 0 {
		return !isRedirected, nil
	}
	if _, err := GetIfExists(ctx, o.Live, "Service", c.Namespace, names.ClientService(c.Name), target); err != nil {
		return false, err
	}

	_, err := GetIfExists(ctx, o.Live, "EndpointSlice", c.Namespace, oldnames.SliceName(want.Name), slice)
	isInSlice := slices.ContainsFunc(slice.Endpoints, func(e discoveryv1.Endpoint) bool { return slices.Contains(e.Addresses, target.Spec.ClusterIP) })
	if !isInSlice || !hasEndpoints {
		return !isInSlice, err
	}
	return o.endpointsLackAddress(ctx, c.Namespace, want.Name, target.Spec.ClusterIP)
}

// endpointsLackAddress reports whether the Endpoints of a Service, which kube-dns reads, are missing or lack an address.
func (o *Observer) endpointsLackAddress(ctx context.Context, namespace, service, address string) (bool, error) {
	endpoints := &corev1.Endpoints{} //nolint:staticcheck // kube-dns reads no EndpointSlices.
	_, err := GetIfExists(ctx, o.Live, "Endpoints", namespace, service, endpoints)
	if apierrors.IsForbidden(err) { // A role from an earlier release lacks the permission for good. An error would keep a repaired fault in the status.
		return false, nil
	}

	for _, subset := range endpoints.Subsets {
		if slices.ContainsFunc(subset.Addresses, func(a corev1.EndpointAddress) bool { return a.IP == address }) {
			return false, nil
		}
	}
	return true, err
}
