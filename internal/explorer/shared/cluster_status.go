package shared

import (
	"context"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer/clusterstatus"
)

func (u kubeUser) newClusterStatusFunc(cluster client.ObjectKey) func(context.Context) clusterstatus.Status {
	return func(ctx context.Context) clusterstatus.Status {
		ctx, release := u.readBudget.Track(ctx, cluster.Namespace) // A tenant controls the size of the lists.
		defer release()
		return clusterstatus.Read(ctx, userReader{u}, cluster)
	}
}

// userReader reads with the pod's ServiceAccount, but only objects that the user may read too.
type userReader struct{ kubeUser }

// Get implements client.Reader.
func (r userReader) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if err := r.authorizeRead(ctx, "get", object, key); err != nil {
		return err
	}
	return r.kubeClient.Get(ctx, key, object, options...)
}

// List implements client.Reader.
func (r userReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	namespace := (&client.ListOptions{}).ApplyOptions(options).Namespace
	if err := r.authorizeRead(ctx, "list", list, client.ObjectKey{Namespace: namespace}); err != nil {
		return err
	}
	return r.kubeClient.List(ctx, list, options...)
}

func (r userReader) authorizeRead(ctx context.Context, verb string, object runtime.Object, key client.ObjectKey) error {
	kind, err := r.kubeClient.GroupVersionKindFor(object)
	if err != nil {
		return err
	}
	kind.Kind = strings.TrimSuffix(kind.Kind, "List")
	resource, _ := meta.UnsafeGuessKindToResource(kind) // The guess is right for regular plurals.
	allowed, err := r.isAllowed(ctx, &authorizationv1.ResourceAttributes{
		Group: kind.Group, Version: "*", Resource: resource.Resource, Verb: verb, Namespace: key.Namespace, Name: key.Name,
	})
	if err == nil && !allowed {
		err = fmt.Errorf("you need the verb %s on %s in the namespace %s", verb, resource.Resource, key.Namespace)
	}
	return err
}
