package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// loadOldNames reads what a completed move has left on its target. The command in the operator's advice has no credentials, so they come from there.
func (m *move) loadOldNames(ctx context.Context) error {
	c := &v1alpha1.EtcdCluster{}
	if m.options.statefulSet == "" || m.options.undo {
		return nil
	}
	if err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.manifest), c); err != nil {
		return client.IgnoreNotFound(err)
	}
	if old, found := oldnames.Read(c); found && old.StatefulSet == m.options.statefulSet {
		if m.oldNames, m.manifest = old, c; m.options.credentials.passwordSecret+m.options.credentials.tlsSecret == "" {
			m.options.credentials = credentialOptions{user: old.User, passwordSecret: old.PasswordSecret, tlsSecret: old.TLSSecret}
		}
	}
	return nil
}

// rebuildOldNames takes the old names from the claim, if the target was created again or replaced without its annotation.
func (m *move) rebuildOldNames(ctx context.Context) (err error) {
	w := m.workload
	if m.oldNames.UID != "" || m.record.Source != "" || m.options.undo || m.recordFromClaim().Source == "" || !w.claim.Open || w.set == nil {
		return nil
	}
	if m.manifest, err = m.getMovedCluster(ctx); err == nil {
		m.oldNames, err = m.buildOldNames(ctx, m.recordFromClaim())
	}
	return err
}

// printOldNames prints only a manifest, so that it can be piped to kubectl.
func (m *move) printOldNames(ctx context.Context) error {
	if len(m.oldNames.Services) == 0 {
		return exit.Errorf(exit.Failed, "no move has led the Services of %s to an EtcdCluster %s in the namespace %s. Check both names",
			cmp.Or(m.options.statefulSet, "a StatefulSet"), m.manifest.Name, m.sess.Namespace)
	}
	manifest := ""
	for _, s := range m.oldNames.Services {
		s.Namespace = m.sess.Namespace // The kubectl that reads the pipe has its own default.
		if manifest += formatObject("v1", "Service", s.ObjectMeta, map[string]any{"spec": s.Spec}); len(s.Spec.Selector) > 0 {
			continue
		}
		slice, err := m.buildSlice(ctx, s.Name, clientPortOf(s).Name, m.oldNames.Pods)
		if err != nil {
			return err
		}
		metadata := metav1.ObjectMeta{Namespace: s.Namespace, Name: slice.Name, Labels: slice.Labels}
		manifest += formatObject(discoveryv1.SchemeGroupVersion.String(), "EndpointSlice", metadata,
			map[string]any{"addressType": slice.AddressType, "ports": slice.Ports, "endpoints": slice.Endpoints})
	}
	fmt.Fprint(m.sess.Out, manifest)
	return nil
}

// getMovedCluster returns the target of a completed move.
func (m *move) getMovedCluster(ctx context.Context) (*v1alpha1.EtcdCluster, error) {
	c := &v1alpha1.EtcdCluster{}
	err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.manifest), c)
	if err == nil && (c.DeletionTimestamp != nil || m.manifest.UID != "" && c.UID != m.manifest.UID) {
		err = errTargetGone
	}
	if apierrors.IsNotFound(err) || errors.Is(err, errTargetGone) {
		err = fmt.Errorf("%s was moved to %s: %w. Its PVCs have the newest data: apply that EtcdCluster again, and repeat the command. "+
			"To return to the old data instead, see %s", m.old.name, m.manifest.Name, err, output.DocsURL(guide+"#go-back"))
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// repair makes a completed move true again, after a deployment tool has started the source or reset its Services.
func (m *move) repair(ctx context.Context) error {
	w, old := m.workload, m.oldNames
	if old.UID == "" {
		return m.printLastSteps(ctx, "")
	}
	if w != nil && w.uid != old.UID {
		return exit.Errorf(exit.Stalled, "the StatefulSet %s was created after the move to %s, so nothing was done. If it should not run, delete it, "+
			"and repeat the command", m.old.name, m.manifest.Name)
	}
	m.record = record{Fence: old.Fence, Revision: old.Revision}
	confirmation, description := m.options.confirmation, fmt.Sprintf("The Services of %s will lead to %s.", m.old.name, m.manifest.Name)
	_, isKnown := oldnames.Read(m.manifest) // Otherwise only the user knows that this cluster has the data of the move.
	confirmation.Yes, confirmation.DryRun = confirmation.Yes || isKnown, confirmation.DryRun || m.options.prepare
	wasRunning := w != nil && !w.isStopped()
	if wasRunning {
		source := m.old.observe(ctx)
		confirmation.Yes = m.options.confirmation.Yes || isKnown && source.isAt(old.Fence, old.Revision)
		description = m.describeStop(source, old.Fence, old.Revision) + "\n" + description
	}
	if proceed, err := m.sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := m.renewRecords(ctx, wasRunning); err != nil {
		return err
	}
	err := m.poll(ctx, m.options.timeout, "Pods of "+m.old.name+" still exist", func(ctx context.Context) (progress string, done bool, err error) {
		if done = true; w != nil {
			if done, err = w.stop(ctx, m.record); !done {
				progress = "Stopping " + m.old.name + "."
			}
		}
		if err == nil { // also after the last pod, which a controller may have listed again
			err = m.redirectServices(ctx, old)
		}
		return progress, done && err == nil, err
	})
	if err != nil {
		return err
	}
	return m.printLastSteps(ctx, ", and does not run. Those of its Services that exist lead there")
}

// renewRecords restores the annotations of both sides. It fails if one is no longer what the repair has asked about.
func (m *move) renewRecords(ctx context.Context, wasRunning bool) error {
	c, err := m.getMovedCluster(ctx)
	if err == nil {
		err = m.sess.PatchCluster(ctx, c, func() { writeAnnotation(c, v1alpha1.AnnotationMovedFrom, m.oldNames) })
	}
	if err != nil || m.workload == nil {
		return err
	}
	return m.workload.updateClaim(ctx, "", func(c *claim) error {
		switch {
		case !wasRunning && !m.workload.isStopped(), c.Fence == m.record.Fence && !c.Open:
			return session.OutdatedError(m.old.name + " has changed")
		case c.Fence == 0: // A tool has replaced the whole object.
			*c = m.newClaim()
			c.Replicas, c.Open = int32(len(m.oldNames.Pods)), true
		case c.Fence != m.record.Fence:
			return m.explainClaim()
		}
		return nil
	})
}

// describeStop says what is lost if a source is stopped that has run since its copy.
func (m *move) describeStop(source sourceState, fence etcd.Fence, copied int64) string {
	text := fmt.Sprintf("%s has accepted writes that %s lacks: it has revision %d, and had %d at the move.", m.old.name, m.manifest.Name, source.revision, copied)
	switch {
	case source.isAt(fence, copied):
		return m.old.name + " runs again, and has accepted no write since the move. It will be stopped."
	case source.err != nil:
		text = fmt.Sprintf("%s does not answer (%v), so it is unknown whether it has accepted writes that %s lacks.", m.old.name, source.err, m.manifest.Name)
	case source.revision == 1:
		text = m.old.name + " has started without its data. It has accepted no write yet, but would."
	case source.revision == copied: // An etcd that has started empty can reach the same revision with other writes.
		text = fmt.Sprintf("%s no longer refuses writes, and may have accepted writes that %s lacks.", m.old.name, m.manifest.Name)
	}
	text += "\nIt will be stopped, and its writes are not copied. If you need them, answer no, and save them with `etcdctl snapshot save`."
	if w := m.workload; w != nil && w.findRestartObstacle() != "" {
		text += " It cannot start again, because " + w.findRestartObstacle() + "."
	}
	return text
}
