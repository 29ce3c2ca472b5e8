package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
)

// Operator is what the reconcilers of all kinds work with.
type Operator struct {
	Client   client.Client
	Observer *observe.Observer
	Actor    *act.Actor
	Recorder events.EventRecorder
	Room     *Room
}

// ours reports whether this operator acts on a backup or a schedule: it is the one that acts on
// the cluster or, where there is none, the one that the object has recorded, if any.
func (o Operator) ours(cluster *v1alpha1.EtcdCluster, recorded string) bool {
	if cluster != nil {
		return cluster.Status.Operator == o.Observer.Self
	}
	return recorded == o.Observer.Self || recorded == ""
}

// now is the time as a status keeps it.
func (o Operator) now() metav1.Time { return metav1.NewTime(o.Observer.Now().Truncate(time.Second)) }

// applyStatus applies a status to this very object: one of the same name that was made later is
// not touched. It returns the object as it is afterwards.
func (o Operator) applyStatus(ctx context.Context, kind string, of client.Object, status any) (*unstructured.Unstructured, error) {
	encoded, err := json.Marshal(status)
	if err != nil {
		return nil, fmt.Errorf("encode status: %w", err)
	}
	fields := map[string]any{}
	if err := json.Unmarshal(encoded, &fields); err != nil {
		return nil, fmt.Errorf("decode status: %w", err)
	}
	patch := &unstructured.Unstructured{Object: map[string]any{"status": fields}}
	patch.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	patch.SetNamespace(of.GetNamespace())
	patch.SetName(of.GetName())
	patch.SetUID(of.GetUID())
	if err := o.Client.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(patch), client.FieldOwner(statusManager), client.ForceOwnership); err != nil {
		return nil, fmt.Errorf("apply status: %w", err)
	}
	return patch, nil
}

// event records an Event on an object; a warning where a person should look. about may be nil.
func (o Operator) event(on, about runtime.Object, warn bool, reason, action, message string) {
	kind := corev1.EventTypeNormal
	if warn {
		kind = corev1.EventTypeWarning
	}
	const maxNote = 1024 // what the API server accepts
	o.Recorder.Eventf(on, about, kind, reason, action, "%s", bounds.Cut(message, maxNote))
}
