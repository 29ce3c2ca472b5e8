package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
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
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/fair"
	"github.com/quorate/quorate/internal/operator/observe"
)

// Operator holds the dependencies that all reconcilers share.
type Operator struct {
	Client      client.Client
	Observer    *observe.Observer
	Actor       *act.Actor
	Recorder    events.EventRecorder
	CacheBudget *CacheBudget
	// BackupSlots and RolloutSlots limit the concurrent backups and rollouts. They are nil if there is no limit.
	BackupSlots, RolloutSlots *fair.Slots
	// ValidationSlots limits the concurrent validations of a new member image. It is nil if there is no limit.
	ValidationSlots *fair.Slots
	// IdlePollingAbove is the number of clusters above which steady ones become idle. Nil means never.
	IdlePollingAbove *int
}

func (o Operator) backupObserver() backups.Observer { return backups.Observer{Observer: o.Observer} }

func (o Operator) backupActor() backups.Actor { return backups.Actor{Actor: o.Actor} }

// now returns the current time in whole seconds, which is the precision of a status.
func (o Operator) now() metav1.Time { return metav1.NewTime(o.Observer.Now().Truncate(time.Second)) }

// applyStatus writes a status with server-side apply and returns the updated object. The patch includes the UID, so it
// cannot change a recreated object of the same name.
func (o Operator) applyStatus(ctx context.Context, kind string, obj client.Object, status any) (*unstructured.Unstructured, error) {
	return o.applyStatusAs(ctx, statusFieldManager, kind, obj, status)
}

func (o Operator) applyStatusAs(ctx context.Context, fieldManager, kind string, obj client.Object, status any) (*unstructured.Unstructured, error) {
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
	patch.SetNamespace(obj.GetNamespace())
	patch.SetName(obj.GetName())
	patch.SetUID(obj.GetUID())
	// The status of a schedule or a store records what was done. If one from a stale cache replaced it, that would be done again.
	if o.isContested(obj) || kind == v1alpha1.KindEtcdBackupSchedule || kind == v1alpha1.KindEtcdBackupStore {
		patch.SetResourceVersion(obj.GetResourceVersion())
	}
	err = o.Client.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(patch), client.FieldOwner(fieldManager), client.ForceOwnership)
	if err != nil {
		return nil, fmt.Errorf("apply status: %w", err)
	}
	return patch, nil
}

// recordEvent records an Event for the object regarding, as a Warning if warn is set. related may be nil.
func (o Operator) recordEvent(regarding, related runtime.Object, warn bool, reason, action, message string) {
	eventType := corev1.EventTypeNormal
	if warn {
		eventType = corev1.EventTypeWarning
	}
	const maxNoteBytes = 1024 // the API server's limit
	note := bounds.Truncate(message, maxNoteBytes)
	if note != message && strings.Count(note, "`")%2 == 1 { // A part of a command might do harm. The condition has all of it.
		note = note[:strings.LastIndex(note, "`")] + "..."
	}
	o.Recorder.Eventf(regarding, related, eventType, reason, action, "%s", note)
}
