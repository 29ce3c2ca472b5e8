//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"sync"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// namespacedManifests returns the objects of config/namespaced, rendered once by kustomize.
var namespacedManifests = sync.OnceValues(func() ([]client.Object, error) { return renderKustomization("config", "namespaced") })

// renderKustomization builds a kustomization of this checkout.
func renderKustomization(dir ...string) ([]client.Object, error) {
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), testEnv.repoPath(dir...))
	if err != nil {
		return nil, fmt.Errorf("kustomize build %v: %w", dir, err)
	}
	decoder := serializer.NewCodecFactory(testEnv.Scheme()).UniversalDeserializer()
	var objects []client.Object
	for _, r := range resources.Resources() {
		text, err := r.AsYAML()
		if err != nil {
			return nil, err
		}
		decoded, _, err := decoder.Decode(text, nil, nil)
		if err != nil {
			return nil, fmt.Errorf("decode %s: %w", r.CurId(), err)
		}
		o, ok := decoded.(client.Object)
		if !ok {
			return nil, fmt.Errorf("%s is no object", r.CurId())
		}
		objects = append(objects, o)
	}
	return objects, nil
}

// operatorManifests returns config/namespaced for this namespace, with permissions in watchNamespace. Objects outside
// this namespace get its name as a suffix.
func (ns *namespace) operatorManifests(watchNamespace string) []client.Object {
	ns.t.Helper()
	rendered, err := namespacedManifests()
	if err != nil {
		ns.t.Fatal(err)
	}
	var objects []client.Object
	for _, r := range rendered {
		o := r.DeepCopyObject().(client.Object)
		switch o := o.(type) {
		case *rbacv1.ClusterRole:
			o.Name += "-" + ns.name
		case *rbacv1.ClusterRoleBinding:
			if o.RoleRef.Name == o.Name {
				o.RoleRef.Name += "-" + ns.name
			}
			o.Name += "-" + ns.name
			ns.setSubjectNamespace(o.Subjects)
		case *rbacv1.RoleBinding:
			o.Namespace = watchNamespace
			ns.setSubjectNamespace(o.Subjects)
		case *rbacv1.Role:
			o.Namespace = watchNamespace
		default:
			o.SetNamespace(ns.name)
		}
		if o.GetNamespace() == "" {
			deleteOnCleanup(ns.t, o)
		} else if o.GetNamespace() != ns.name {
			o.SetName(o.GetName() + "-" + ns.name)
			if b, ok := o.(*rbacv1.RoleBinding); ok {
				b.RoleRef.Name += "-" + ns.name
			}
		}
		objects = append(objects, o)
	}
	return objects
}

func (ns *namespace) setSubjectNamespace(subjects []rbacv1.Subject) {
	for i := range subjects {
		subjects[i].Namespace = ns.name
	}
}

// deleteOnCleanup deletes a cluster-scoped object when the test ends.
func deleteOnCleanup(t testing.TB, o client.Object) {
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
		defer cancel()
		if err := testEnv.Delete(ctx, o); client.IgnoreNotFound(err) != nil {
			t.Errorf("delete %T %s: %v", o, o.GetName(), err)
		}
	})
}
