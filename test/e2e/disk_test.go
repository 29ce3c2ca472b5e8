//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// holdFinalizer keeps the Pod object after its containers have exited.
const holdFinalizer = "e2e.quorate.dev/held"

// stopMember terminates a member's pod and blocks its replacement with a finalizer. The member is down, its DNS name
// does not resolve, and its volume is unused until release is called or the test ends.
func (c *cluster) stopMember(ordinal int) (release func()) {
	c.t.Helper()
	name, pod := c.memberName(ordinal), &corev1.Pod{}
	updateObject(c.namespace, name, pod, func(p *corev1.Pod) { controllerutil.AddFinalizer(p, holdFinalizer) })
	removeFinalizer := func(ctx context.Context) error {
		live := &corev1.Pod{}
		err := testEnv.Get(ctx, c.key(name), live)
		if err != nil || live.UID != pod.UID {
			return client.IgnoreNotFound(err)
		}
		base := live.DeepCopy()
		if !controllerutil.RemoveFinalizer(live, holdFinalizer) {
			return nil
		}
		return client.IgnoreNotFound(testEnv.Patch(ctx, live, client.MergeFrom(base)))
	}
	c.t.Cleanup(func() {
		if err := pollUntil(shortTimeout, removeFinalizer); err != nil {
			c.t.Errorf("release pod %s: %v", name, err)
		}
	})
	c.remove(&corev1.Pod{ObjectMeta: pod.ObjectMeta})
	c.waitForPod(name, "has ended", func(p *corev1.Pod) error {
		for _, s := range p.Status.ContainerStatuses {
			if s.State.Terminated == nil {
				return fmt.Errorf("container %s runs", s.Name)
			}
		}
		return nil
	})
	return func() {
		c.t.Helper()
		eventually(c.t, shortTimeout, "pod "+name+" is released", removeFinalizer)
	}
}

// volumeDir returns the local directory that backs a member's volume.
func (c *cluster) volumeDir(ordinal int) string {
	c.t.Helper()
	return c.pvcDir(c.pvcName(ordinal))
}

// pvcDir returns the local directory that backs a PVC.
func (ns *namespace) pvcDir(pvcName string) string {
	ns.t.Helper()
	pvc, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	ns.read(pvcName, pvc)
	if err := testEnv.Get(callContext(ns.t), client.ObjectKey{Name: pvc.Spec.VolumeName}, volume); err != nil {
		ns.t.Fatalf("read volume %s: %v", pvc.Spec.VolumeName, err)
	}
	if volume.Spec.Local == nil {
		ns.t.Fatalf("volume %s is not on this machine", volume.Name)
	}
	return volume.Spec.Local.Path
}

// wipeVolume deletes all files on a volume.
func wipeVolume(volumeDir string) error {
	entries, err := os.ReadDir(volumeDir)
	if err != nil {
		return err
	}
	if len(entries) == 0 {
		return fmt.Errorf("%s is empty already", volumeDir)
	}
	for _, e := range entries {
		if err := os.RemoveAll(filepath.Join(volumeDir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// damageWAL overwrites a few bytes in the middle of the write-ahead log's records.
func damageWAL(volumeDir string) error {
	files, err := filepath.Glob(filepath.Join(volumeDir, "data", "member", "wal", "*.wal"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("no write-ahead log below %s (%w)", volumeDir, err)
	}
	slices.Sort(files)
	raw, err := os.ReadFile(files[0])
	if err != nil {
		return err
	}
	usedBytes := len(raw)
	for usedBytes > 0 && raw[usedBytes-1] == 0 { // trailing zeros are preallocated space
		usedBytes--
	}
	return overwriteBytes(files[0], int64(usedBytes/2), 16)
}

// damageDatabase overwrites both bbolt meta pages.
func damageDatabase(volumeDir string) error {
	return overwriteBytes(filepath.Join(volumeDir, "data", "member", "snap", "db"), 0, 2*os.Getpagesize())
}

func overwriteBytes(file string, offset int64, n int) error {
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(slices.Repeat([]byte{0xa5}, n), offset)
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	return err
}

// updateClusterScoped applies mutate to a cluster-scoped object, and retries on conflicts. It ignores a deleted object.
func updateClusterScoped(t testing.TB, o client.Object, mutate func()) {
	t.Helper()
	eventually(t, shortTimeout, fmt.Sprintf("change %T %s", o, o.GetName()), func(ctx context.Context) error {
		if err := testEnv.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return client.IgnoreNotFound(err)
		}
		mutate()
		return testEnv.Update(ctx, o)
	})
}
