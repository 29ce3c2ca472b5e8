package controllers

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// coalescePeriod is how long the events of inherited backups are collected before a reconcile.
const coalescePeriod = 5 * time.Second

// coalesceInherited delays the requests that a handler makes for inherited backups. Thousands of them are created and changed at once,
// and each reconcile of their schedule, cluster or store reads them all.
func coalesceInherited(next handler.EventHandler) handler.EventHandler {
	queueFor := func(o client.Object, q requestQueue) requestQueue {
		if _, inherited := resource.InheritedBackup(o.(*v1alpha1.EtcdBackup)); inherited {
			return delayingQueue{q}
		}
		return q
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q requestQueue) {
			next.Create(ctx, e, queueFor(e.Object, q))
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q requestQueue) {
			next.Update(ctx, e, queueFor(e.ObjectNew, q))
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q requestQueue) {
			next.Delete(ctx, e, queueFor(e.Object, q))
		},
	}
}

// delayingQueue adds each request after coalescePeriod. A request that already waits keeps its earlier time.
type delayingQueue struct{ requestQueue }

func (q delayingQueue) Add(request reconcile.Request) { q.AddAfter(request, coalescePeriod) }
