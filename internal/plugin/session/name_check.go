package session

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/movedto"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// CheckNameAvailable returns a usage error if a new cluster cannot use its name, because one of these exists:
//   - an EtcdCluster of that name, or its leftover PVCs, whose data the new cluster would resume;
//   - a StatefulSet or Service with a name that the cluster needs, which would block an import while the source is fenced;
//   - an unrelated PVC that a new member would mount, such as a volume of the import's source.
func (s *Session) CheckNameAvailable(ctx context.Context, target *v1alpha1.EtcdCluster) error {
	existing := &v1alpha1.EtcdCluster{}
	switch err := s.Get(ctx, client.ObjectKeyFromObject(target), existing); {
	case err == nil:
		return explainExistingCluster(existing)
	case !apierrors.IsNotFound(err):
		return err
	}
	for _, needed := range []struct {
		kind, name string
		object     client.Object
	}{
		{"StatefulSet", target.Name, &appsv1.StatefulSet{}},
		{"Service", names.PeersService(target.Name), &corev1.Service{}},
		{"Service", names.ClientService(target.Name), &corev1.Service{}},
	} {
		switch err := s.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: needed.name}, needed.object); {
		case err == nil:
			return exit.UsageErrorf("%s %s already exists and the new cluster needs that name, so nothing was done. Choose another name for the new cluster",
				needed.kind, needed.name)
		case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err): // Without read permission, the operator reports the conflict later.
			return err
		}
	}
	pvcs := &corev1.PersistentVolumeClaimList{}
	if err := s.List(ctx, pvcs, client.InNamespace(target.Namespace)); err != nil {
		return err
	}
	for _, pvc := range pvcs.Items {
		switch {
		case pvc.Labels[v1alpha1.LabelCluster] == target.Name:
			return exit.UsageErrorf("PVCs of an earlier EtcdCluster %[1]s still hold its data, so nothing was done. "+
				"Choose another name for the new cluster, or delete them: kubectl delete pvc -l %[2]s=%[1]s", target.Name, v1alpha1.LabelCluster)
		case etcdcluster.IsMemberPVC(target.Name, pvc.Name):
			return exit.UsageErrorf("the new cluster would use the existing PVC %s, which does not belong to it, so nothing was done. "+
				"Choose another name for the new cluster", pvc.Name)
		}
	}
	return nil
}

// explainExistingCluster returns the error for a name that a cluster has. If that has moved away, the error's last line frees the name.
func explainExistingCluster(c *v1alpha1.EtcdCluster) error {
	target, isMoved := movedto.Read(c)
	if !isMoved || !target.Open {
		return exit.UsageErrorf("EtcdCluster %s already exists, so nothing was done. Choose another name for the new cluster", c.Name)
	}

	cause := fmt.Sprintf("EtcdCluster %s has moved to %s, but still has this name and its old data, so nothing was done.", c.Name, target)
	kubectl := "kubectl -n " + c.Namespace // In the shell's default namespace, the same name may be that of the moved cluster.
	object := "etcdcluster." + v1alpha1.GroupName + " " + c.Name

	// This is a step of its own, because an admission policy refuses the deletion until the operator has released the CAs.
	if c.Spec.Storage.WhenDeleted == v1alpha1.RetentionDelete {
		return exit.UsageErrorf("%s Its CAs, which its clients trust, would be deleted with it. Keep them, and then repeat this command:\n"+
			`  %s patch %s --type merge -p '{"spec":{"storage":{"whenDeleted":"Retain"}}}'`+"\n", cause, kubectl, object)
	}

	// The foreground deletion waits for the StatefulSet and the Services, whose names the new cluster needs. It also ends the protection of the PVCs.
	return exit.UsageErrorf("%s If the moved cluster has your data, free the name, and then repeat this command. "+
		"This deletes the old EtcdCluster and its data. Its CAs, EtcdUsers, schedules and backups stay:\n"+
		"  %s delete %s --cascade=foreground && %s delete pvc -l %s=%s\n",
		cause, kubectl, object, kubectl, v1alpha1.LabelCluster, c.Name)
}
