package importer

import (
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// narrator has the previews, questions and endings of a move. It changes nothing in the cluster but the move's Secret, at the very end.
type narrator struct{ *move }

// The parts of the pause that the rehearsal does not measure. `make bench BENCH_ONLY=move` compares the estimate with the result.
const (
	// startTime and startBytesPerSecond cover the time from the end of the copy until the members serve.
	startTime           = 1500 * time.Millisecond
	startBytesPerSecond = 200 << 20
	// switchTime is the time to stop the source, and to open the target. A kubelet gives a container at least two seconds.
	switchTime = 3 * time.Second
)

// expectedPause returns the pause of writes that follows from the target's rehearsal.
func expectedPause(target *v1alpha1.EtcdCluster) time.Duration {
	return estimatePause(ptr.Deref(target.Status.Move, v1alpha1.MoveStatus{}).SizeBytes, target.Status.Record.Move.CopyMillis)
}

func estimatePause(sizeBytes, copyMillis int64) time.Duration {
	// Where disks or processors slow the copy, they also slow the start.
	millis := copyMillis + max(1000*sizeBytes/startBytesPerSecond, copyMillis/4)
	return (time.Duration(millis)*time.Millisecond + startTime + switchTime).Round(time.Second)
}

func (n narrator) printDryRun(ctx context.Context) error {
	preview, err := n.preview(ctx, n.planned, false)
	if err != nil {
		return err
	}

	c := n.target.Manifest // This is the cluster after the move, which the user can commit to Git.
	metadata := metav1.ObjectMeta{Name: c.Name, Labels: c.Labels, Annotations: c.Annotations}
	fmt.Fprintln(n.sess.Out, redirect.FormatObject(v1alpha1.GroupVersion.String(), v1alpha1.KindEtcdCluster, metadata, map[string]any{"spec": c.Spec}))
	return n.confirm(ctx, preview+"\nTo measure the pause of writes, and check the certificates, use --prepare.")
}

// printAuthChange tells the user before anything is created, because the cure is another manifest. The preview repeats it.
func (n narrator) printAuthChange() {
	auth := n.source.DescribeAuthChange(n.planned)
	for _, clients := range auth.LockedOut {
		n.sess.PrintLinef(n.sess.Out, "Clients that cannot continue with this manifest: %s", clients)
	}
	for _, note := range auth.Notes {
		n.sess.PrintLinef(n.sess.Out, "%s", note)
	}
}

func (n narrator) printPrepared(ctx context.Context) error {
	preview, err := n.previewRehearsed(ctx)
	if err == nil {
		n.sess.PrintLinef(n.sess.Out, "%s\n%s is prepared, and %s was not changed.\n%s", preview, n.targetName(), n.sourceName(), n.adviseNextRun())
	}
	return err
}

func (n narrator) previewRehearsed(ctx context.Context) (string, error) {
	preview, err := n.preview(ctx, n.target.object, true)
	return fmt.Sprintf("\nExpected pause of writes: %s\n%s", expectedPause(n.target.object), preview), err
}

// preview returns what the move will do to the user's objects and clients.
func (n narrator) preview(ctx context.Context, target *v1alpha1.EtcdCluster, isCreated bool) (string, error) {
	p, err := n.source.Preview(ctx, target, isCreated)
	if err != nil {
		return "", err
	}

	old, auth := n.source.Etcd(), n.source.DescribeAuthChange(target)
	p.Clients, p.Notes = append(p.Clients, auth.LockedOut...), append(p.Notes, auth.Notes...)
	if old.HasAuth {
		p.Clients = append(p.Clients, "Clients that log in again only by a timer, such as APISIX, fail until then, because old tokens end. Restart them.",
			"Patroni 3.0 may restart PostgreSQL for that reason. Pause it for the move.")
	}
	p.Clients = append(p.Clients, "Clients that pin etcd's cluster ID, such as Cilium's ClusterMesh, reconnect or exit.")
	p.Notes = append(p.Notes, describeAccess(target, old.HasAuth)...)

	text := fmt.Sprintf("%s (etcd %s, %s) moves to EtcdCluster %s (etcd %s, volumes of %s), with its revisions, leases and users.\n",
		old.Name, old.Version, units.FormatBytes(old.SizeBytes), target.Name, target.Spec.Version, &target.Spec.Storage.Size)
	text += "Reads and watches continue. Writes fail during the pause, so applications must retry them."
	return text + formatList("Changes", p.Changes) + formatList("Clients that cannot continue", p.Clients) + formatList("Notes", p.Notes), nil
}

// describeAccess returns a note for each setting by which the target admits other clients than a default cluster does.
func describeAccess(target *v1alpha1.EtcdCluster, sourceHasAuth bool) (notes []string) {
	if p := target.Spec.TLS.Plaintext; p == v1alpha1.PlaintextAnonymous || p == v1alpha1.PlaintextWithPassword {
		note := fmt.Sprintf("%s has spec.tls.plaintext: %s. It also serves clients without TLS, whose traffic is not encrypted.", target.Name, p)
		if !sourceHasAuth && !target.Spec.Auth.IsEnabled() {
			note += " Whoever reaches it can read and change all data."
		}
		notes = append(notes, note)
	}
	if target.Spec.NetworkPolicy.Ingress == v1alpha1.IngressRestricted {
		notes = append(notes, target.Name+" has spec.networkPolicy.ingress: Restricted. Clients need a NetworkPolicy of yours that selects its members.")
	}
	if target.Spec.TLS.ClientCertificates == v1alpha1.ClientCertificatesOptional {
		notes = append(notes, target.Name+" has spec.tls.clientCertificates: Optional. It also serves clients that have only a password.")
	}
	return notes
}

func formatList(title string, items []string) string {
	return "\n" + title + ":\n- " + strings.Join(items, "\n- ")
}

// printOldNames prints only a manifest, so that it can be piped to kubectl.
func (n narrator) printOldNames(ctx context.Context) error {
	if len(n.oldNames.Services) == 0 {
		return exit.Errorf(exit.Failed, "no move has led the Services of %s to an EtcdCluster %s in the namespace %s. Check both names",
			n.sourceName(), n.targetName(), n.sess.Namespace)
	}

	manifest, err := redirect.FormatManifest(ctx, n.sess, n.target.Manifest, n.oldNames)
	fmt.Fprint(n.sess.Out, manifest)
	return err
}
