package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/output"
)

const guide = "move.md"

// The parts of the pause that the rehearsal does not measure. `make bench BENCH_ONLY=move` compares the estimate with the result.
const (
	// startTime and startBytesPerSecond cover the time from the end of the copy until the members serve.
	startTime           = 3 * time.Second
	startBytesPerSecond = 200 << 20
	// switchTime is the time to stop the source, and to open the target.
	switchTime = 3 * time.Second

	minPauseLimit = 2 * time.Minute
)

// expectedPause returns the pause of writes that follows from the target's rehearsal.
func (m *move) expectedPause() time.Duration {
	return estimatePause(m.status().SizeBytes, m.target.Status.Record.Move.CopyMillis)
}

func estimatePause(sizeBytes, copyMillis int64) time.Duration {
	// Where disks or processors slow the copy, they also slow the start.
	millis := copyMillis + max(1000*sizeBytes/startBytesPerSecond, copyMillis/4)
	return (time.Duration(millis)*time.Millisecond + startTime + switchTime).Round(time.Second)
}

func (m *move) printDryRun(ctx context.Context, target *v1alpha1.EtcdCluster) error {
	_, preview, err := m.preview(ctx, target)
	if err != nil {
		return err
	}
	c := m.manifest // This is the cluster after the move, which the user can commit to Git.
	metadata := metav1.ObjectMeta{Name: c.Name, Labels: c.Labels, Annotations: c.Annotations}
	fmt.Fprintln(m.sess.Out, formatObject(v1alpha1.GroupVersion.String(), v1alpha1.KindEtcdCluster, metadata, map[string]any{"spec": c.Spec}))
	_, err = m.sess.Confirm(ctx, m.options.confirmation, preview+"\nTo measure the pause of writes, and check the certificates, use --prepare.")
	return err
}

// preview returns what the move will do to the user's objects and clients.
func (m *move) preview(ctx context.Context, target *v1alpha1.EtcdCluster) (services []savedService, _ string, err error) {
	var obstacle string
	var lostNames, changes, notes []string
	if m.target != nil || !m.old.usesTLS() { // A dry run has no new certificates.
		obstacle, lostNames = m.checkClients(ctx, target)
	}
	switch w := m.workload; {
	case w == nil:
		changes = []string{"The old etcd gets the alarm CORRUPT, which stops writes and damages nothing. Its health checks will report it."}
		notes = []string{"The pause also lasts while you lead the applications to the new cluster and stop the old etcd. The command will ask for that.",
			"Pause the operator of the old etcd first, if it has one, and any job that runs `etcdctl alarm disarm`."}
	case w.cluster != nil:
		changes = []string{fmt.Sprintf("EtcdCluster %s stops accepting writes, is annotated, and is hibernated. Its volumes stay.", m.old.name)}
		notes = []string{"Pause any tool that manages the old EtcdCluster. Its schedules and EtcdUsers do not move."}
	default:
		if services, err = m.planServices(ctx, obstacle == ""); err != nil {
			return nil, "", err
		}
		changes, notes = describeServices(services, w.set.Spec.ServiceName, target.Name), m.describeRisks()
		changes = append(changes, fmt.Sprintf("StatefulSet %s stops accepting writes, is annotated, and is scaled to 0. Its PVCs stay.", m.old.name))
	}
	if p := target.Spec.TLS.Plaintext; p == v1alpha1.PlaintextAnonymous || p == v1alpha1.PlaintextWithPassword {
		notes = append(notes, fmt.Sprintf("%s has spec.tls.plaintext: %s. It also serves clients without TLS, whose traffic is not encrypted.", target.Name, p))
		if !m.old.hasAuth && !target.Spec.Auth.IsEnabled() {
			notes[len(notes)-1] += " Whoever reaches it can read and change all data."
		}
	}
	if target.Spec.NetworkPolicy.Ingress == v1alpha1.IngressRestricted {
		notes = append(notes, target.Name+" has spec.networkPolicy.ingress: Restricted. Clients need a NetworkPolicy of yours that selects its members.")
	}
	if target.Spec.TLS.ClientCertificates == v1alpha1.ClientCertificatesOptional {
		notes = append(notes, target.Name+" has spec.tls.clientCertificates: Optional. It also serves clients that have only a password.")
	}
	text := fmt.Sprintf("%s (etcd %s, %s) moves to EtcdCluster %s (etcd %s, volumes of %s), with its revisions, leases and users.\n",
		m.old.name, m.old.version, units.FormatBytes(m.old.dbSizeBytes), target.Name, target.Spec.Version, &target.Spec.Storage.Size)
	text += "Reads and watches continue. Writes fail during the pause, so applications must retry them." + formatList("Changes", changes)
	return services, text + formatList("Clients that cannot continue", m.describeClients(target, services, obstacle, lostNames)) + formatList("Notes", notes), nil
}

func formatList(title string, items []string) string {
	return "\n" + title + ":\n- " + strings.Join(items, "\n- ")
}

func describeServices(services []savedService, headless, target string) (changes []string) {
	for _, s := range services {
		change := "keeps pods that are not ready, and is not redirected"
		switch {
		case s.Redirect == bySlice:
			change = fmt.Sprintf("loses its selector. The new EndpointSlice %s leads it and the names of its pods to %s", oldnames.SliceName(s.Name), target)
		case s.Redirect == bySelector && s.Name == headless:
			change = "will select the members of " + target + ". The names of single pods will not resolve, because no EndpointSlice can be created"
		case s.Redirect == bySelector:
			change = "will select the members of " + target
		}
		changes = append(changes, fmt.Sprintf("Service %s %s.", s.Name, change))
	}
	return changes
}

// describeRisks returns the notes for a StatefulSet.
func (m *move) describeRisks() []string {
	w := m.workload
	notes := []string{"Pause any tool that manages " + m.old.name + ", and any job that runs `etcdctl alarm disarm`. " +
		"`helm upgrade` would start the old etcd again, and reset its Services. Repeating this command repairs that."}
	if cause := w.findRestartObstacle(); cause != "" {
		notes = append(notes, "--undo works only until the old pods stop, because "+cause+".")
	}
	if p := etcdContainer(w.pod.Spec).LivenessProbe; p != nil && (p.Exec != nil || p.HTTPGet != nil && strings.HasPrefix(p.HTTPGet.Path, "/health")) {
		notes = append(notes, fmt.Sprintf("The liveness probe may restart the old pods once writes have paused for %s. Remove it first if the pause can be as long.",
			time.Duration((p.FailureThreshold-1)*p.PeriodSeconds)*time.Second))
	}
	return append(notes, strings.Split(describeUncopiedSettings(w.pod.Spec), "\n")...)
}

// describeClients returns the kinds of clients that need the user's attention.
func (m *move) describeClients(target *v1alpha1.EtcdCluster, services []savedService, obstacle string, lostNames []string) (clients []string) {
	switch source := m.sourceCluster(); {
	case obstacle != "" && source == nil:
		clients = append(clients, fmt.Sprintf("ALL clients, because %s. They need %s. To avoid that, see %s",
			obstacle, m.describeAddress(target), output.DocsURL(guide+"#tls")))
	case source != nil || m.workload != nil && !slices.ContainsFunc(services, func(s savedService) bool { return s.Redirect != "" }):
		clients = append(clients, "ALL clients of the old address, which is not redirected. They need "+m.describeAddress(target)+".")
	case len(lostNames) > 0:
		clients = append(clients, "Clients of these names, which the new certificate lacks: "+strings.Join(lostNames, ", ")+".")
	}
	switch auth := target.Spec.Auth; {
	case auth.IsManaged() && m.sourceCluster() != nil && m.sourceCluster().Spec.Auth.IsManaged():
		clients = append(clients, "Clients of the old EtcdUsers, whose users the new cluster deletes because it has spec.auth.mode. "+
			"Remove that field to keep them until they have new credentials.")
	case auth.IsEnabled() && !m.old.hasAuth:
		clients = append(clients, "Clients without a user, because spec.auth.mode turns authentication on.")
	case auth.IsManaged() && !auth.IsEnabled() && m.old.hasAuth:
		clients = append(clients, "Clients that have only a password, because spec.auth.mode turns authentication off.")
	}
	if m.old.hasAuth {
		clients = append(clients, "Clients that log in again only by a timer, such as APISIX, fail until then, because old tokens end. Restart them.")
	}
	return append(clients, "Clients that pin etcd's cluster ID, such as Cilium's ClusterMesh, reconnect or exit.")
}

func (m *move) describeAddress(target *v1alpha1.EtcdCluster) string {
	address := fmt.Sprintf("%s:%d", names.ClientHost(target), names.PortClient)
	if p := target.Spec.TLS.Plaintext; !m.old.usesTLS() && (p == v1alpha1.PlaintextAnonymous || p == v1alpha1.PlaintextWithPassword) {
		return "http://" + address
	}
	return fmt.Sprintf("https://%s, with a certificate that it trusts, as in the Secret %s", address, access.SecretName(target))
}

// printLastSteps ends a move whose target is open. outcome continues the first sentence with what this run has seen.
func (m *move) printLastSteps(ctx context.Context, outcome string) error {
	c, err := m.getMovedCluster(ctx)
	if err == nil {
		err = m.deleteSecret(ctx)
	}
	if err != nil {
		return err
	}
	steps := []string{fmt.Sprintf("Give %s a store and a schedule, unless it has them: %s", c.Name, output.DocsURL("backup.md")),
		fmt.Sprintf("Commit its manifest to Git%s, or let Helm adopt it: %s", describeAddedFields(c.Spec), output.DocsURL("after-move.md"))}
	if m.options.file != "" {
		steps[0] = "Apply the other objects of your file, such as a store and a schedule. Only its EtcdCluster was created."
	}
	switch old, _ := oldnames.Read(c); {
	case m.options.secret != "":
		steps = append(steps, "Do not clear the alarm of the old etcd. Once the new cluster has a backup, delete the old data and its Secret.")
	case m.options.from != "":
		steps = append([]string{"Lead the applications to " + m.describeAddress(c) + "."}, steps...)
		steps = append(steps, fmt.Sprintf("Once the new cluster has a backup, delete the EtcdCluster %s, its schedules and its PVCs.", m.old.name))
	default:
		steps = append(steps, fmt.Sprintf("Once the new cluster has a backup, remove %s and its PVCs. Do not run `helm upgrade` or resume GitOps before "+
			"you have read the order of steps: %s", m.old.name, output.DocsURL("after-move.md")))
		if len(old.Services) == 0 {
			steps = append([]string{"Lead the applications to " + m.describeAddress(c) + "."}, steps...)
		} else {
			steps = append(steps, fmt.Sprintf("`helm uninstall` deletes the old Services too. To create them again: %s --print-old-names | kubectl apply -f -",
				m.options.command))
		}
	}
	m.sess.PrintLinef(m.sess.Out, "\n%s has moved to %s%s.%s", m.old.name, c.Name, outcome, formatList("Steps that are left", steps))
	return nil
}

// describeAddedFields names the fields that the command may have set. Without them, a cluster that is created again would admit other clients.
func describeAddedFields(spec v1alpha1.EtcdClusterSpec) (text string) {
	for _, field := range [][2]string{
		{"tls.plaintext", string(spec.TLS.Plaintext)}, {"tls.clientCertificates", string(spec.TLS.ClientCertificates)},
		{"networkPolicy.ingress", string(spec.NetworkPolicy.Ingress)},
	} {
		if field[1] != "" {
			text += fmt.Sprintf(", with spec.%s: %s", field[0], field[1])
		}
	}
	return text
}
