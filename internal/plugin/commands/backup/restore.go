package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// restoreOptions holds the flags of the restore command.
type restoreOptions struct {
	request     storejob.Request
	into, image string
	survivor    bool
	lostMembers []string
	// keepOldFor is nil for the operator's default.
	keepOldFor *v1alpha1.Duration
	// source is the backup that request stands for, and backupSummary describes it in the confirmation.
	source        *v1alpha1.BackupSelector
	job           *v1alpha1.JobTemplate
	backupSummary string
	// state is what source selects in the archive, or nil if the operator must find that out.
	state *backupformat.SelectedState
	// backup is the EtcdBackup that source names, or nil.
	backup *v1alpha1.EtcdBackup
}

// NewRestoreCommand returns the command `kubectl quorate restore`.
func NewRestoreCommand(sess *session.Session) *cobra.Command {
	var options restoreOptions
	var confirmation session.ConfirmOptions
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "restore [NAME]",
		Short: "Restore a backup or a moment in place or into a new cluster",
		Long: `Replace the data of a cluster with a backup. Before you confirm, the operator reports what would be lost. The old
volumes are kept for a week, or for --keep-old-for. With --into, a new cluster is created and this one is not changed.

With an archive, --at and --revision restore exactly that moment, and the default is the archive's end. Without one,
--at selects the newest backup until then, and the default is the newest in --store or spec.storeName. A backup needs
no EtcdBackup.

With --survivor, the data comes from the most up-to-date member instead of a backup. This is the last resort when
quorum is permanently lost.`,
		Example: `  kubectl quorate restore demo --at 10m --dry-run
  kubectl quorate restore demo --backup demo-first
  kubectl quorate restore demo --backup demo-first --into demo-copy
  kubectl quorate restore staging --store production --keep-old-for 1h`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			c, err := sess.GetCluster(ctx, args)
			if err != nil {
				return cmp.Or(explainExternalSource(ctx, sess, args, options.request), err)
			}
			if err := options.resolve(ctx, sess, c); err != nil {
				return err
			}
			if options.into != "" {
				return restoreIntoNewCluster(ctx, sess, c, options, confirmation, w)
			}
			return restoreInPlace(ctx, sess, c, options, confirmation, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.request.Backup, "backup", "", "name of the backup, as the backups command lists it")
	flags.StringVar(&options.image, "image", "", "image of the Job that lists the store; defaults to the operator's backup image")
	options.request.AddFlags(cmd, sess)
	options.request.Moment.AddFlags(cmd)
	flags.StringVar(&options.into, "into", "", "restore into a new cluster with this name and the same spec")
	flags.BoolVar(&options.survivor, "survivor", false, "restore from the most up-to-date member; when quorum is lost, or when the status offers it")
	flags.StringSliceVar(&options.lostMembers, "lost-member", nil, "with --survivor: ID of a member that will never run again, anywhere")
	flags.Func("keep-old-for", "`DURATION` for which the old volumes are kept, such as 0s, 1h or 3d; defaults to 7d", options.setKeepOldFor)
	confirmation.AddFlags(flags)
	w.AddFlags(flags)
	_ = cmd.RegisterFlagCompletionFunc("backup", sess.CompleteWith(func(ctx context.Context, args []string) ([]string, error) {
		return backupNames(ctx, sess, args)
	}))
	return cmd
}

func (o *restoreOptions) setKeepOldFor(text string) error {
	const limit = 365 * 24 * time.Hour // that of spec.keepOldFor
	d, err := v1alpha1.ParseDuration(text)
	if err != nil || d < 0 || d > limit || d%time.Second != 0 {
		return errors.New("use whole seconds up to 365d, such as 0s, 1h or 3d")
	}
	o.keepOldFor = &v1alpha1.Duration{Duration: d}
	return nil
}

// explainExternalSource returns a usage error if a command without an EtcdCluster refers to an external etcd, or else nil.
func explainExternalSource(ctx context.Context, sess *session.Session, args []string, request storejob.Request) error {
	if len(args) > 0 && !strings.HasPrefix(args[0], v1alpha1.ExternalSourcePrefix) {
		return nil
	}
	source := path.Base(request.From)
	if len(args) > 0 && request.From == "" {
		source = args[0]
	}
	selector := fmt.Sprintf("storeName: %s, clusterName: %s", cmp.Or(request.Store, "STORE"), source)
	if namespace := path.Dir(request.From); namespace != "." {
		selector += ", clusterNamespace: " + namespace
	}
	if request.Backup != "" {
		selector += ", storedName: NAME.UID"
		b := &v1alpha1.EtcdBackup{}
		if sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: path.Base(request.Backup)}, b) == nil {
			source, selector = b.Spec.SourceName(), "backupName: "+b.Name
		}
	} else if at := request.Moment.At; !at.IsZero() {
		selector += fmt.Sprintf(", at: %q", backupformat.FormatMoment(at))
	}
	if !strings.HasPrefix(source, v1alpha1.ExternalSourcePrefix) {
		return nil
	}
	return exit.UsageErrorf("Quorate does not run %s, so it has no EtcdCluster to restore or to copy the settings from. "+
		"For a new cluster, name an EtcdCluster whose settings --into copies, or apply one with spec.bootstrap.restore: {%s}. "+
		"To restore that etcd itself, see %s", source, selector, output.DocsURL("external-etcd.md"))
}

// missingBackupFlagError returns a usage error that lists the complete backups of the cluster.
func missingBackupFlagError(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	backups, err := listBackups(ctx, sess, c)
	if err != nil {
		return err
	}
	var names []string
	for _, b := range backups {
		if storejob.IsComplete(&b) {
			createdAt := storejob.EntryOf(&b).CreatedAt.UTC().Format(time.RFC3339)
			names = append(names, fmt.Sprintf("  --backup %s   # %s, %s", b.Name, createdAt, units.FormatBytes(b.Status.SizeBytes)))
		}
	}
	if len(names) == 0 {
		return exit.UsageErrorf("no EtcdBackup of %s is complete. --backup also takes the names in its stores: kubectl quorate backups %[1]s", c.Name)
	}
	return exit.UsageErrorf("specify a backup. Available backups, newest first:\n%s\nIts stores may have more: kubectl quorate backups %s",
		strings.Join(names, "\n"), c.Name)
}

// checkCombination returns a usage error for flags that exclude each other.
func (o *restoreOptions) checkCombination() error {
	switch {
	case o.survivor && (o.request != storejob.Request{} || o.into != ""):
		return exit.UsageErrorf("--survivor restores from a member's data and cannot be combined with --backup or --into, nor with a moment or a store")
	case o.keepOldFor != nil && (o.survivor || o.into != ""):
		return exit.UsageErrorf("--keep-old-for cannot be combined with --survivor or --into, which replace no volumes")
	default:
		return nil
	}
}

// resolve checks the flags, and sets source and backupSummary.
func (o *restoreOptions) resolve(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	if err := o.checkCombination(); err != nil || o.survivor {
		return err
	}

	if o.request.Backup == "" && o.request.Store == "" && o.request.Moment.IsZero() {
		inv, err := storejob.LoadInventory(ctx, sess)
		if err != nil {
			return err
		}
		isAdvised := c.Status.Record.DataCheck == v1alpha1.DataCheckFailed // The status offers the newest state of any own store.
		if inv.ArchiveStore(c.Name) == "" && !isAdvised {
			if o.request.Store = c.Spec.StoreName; o.request.Store == "" {
				return missingBackupFlagError(ctx, sess, c)
			}
		}
	}
	jobs := &storejob.Jobs{Session: sess, Image: o.image}
	defer jobs.Close()
	selected, err := o.request.Resolve(ctx, jobs, c.Name)
	if err != nil {
		return err
	}
	if selected.Point != nil && o.request.Moment.IsZero() {
		selected.NameEndByTime(ctx)
	}
	o.backup, o.job, o.state = selected.Object, selected.JobTemplate(), selected.StateForDryRun()
	o.source, o.backupSummary = selected.BackupSelector(), selected.Describe(time.Now())+adviseOnArchive(o.request, selected)
	if p := selected.Point; p != nil && p.OtherHistory != "" && o.into != "" { // For a restore in place, the operator says this.
		o.backupSummary += ". A later backup has another history, as after a volume was reverted. For that, use --backup " + p.OtherHistory
	}
	return nil
}

// adviseOnArchive continues the description of a state that may be newer or older than the user expects, or returns "".
func adviseOnArchive(request storejob.Request, selected *storejob.Selected) string {
	switch {
	case !request.Moment.IsZero():
		return ""
	case selected.Point != nil:
		return ". This is the end of the archive, so it includes any mistake made until then. " + adviseOnHistory(selected.Name)
	case !selected.HasArchive:
		return ""
	case request.Backup == "":
		return ". No archive continues this backup in that store, so later writes are not restored"
	}
	return fmt.Sprintf(". Only this backup is restored, although %s archives its later writes. For those, replace --backup with --at or --revision",
		selected.Cluster.Name)
}

// adviseOnHistory names the cluster whose writes are restored. For a copy, that is not the cluster of the command.
func adviseOnHistory(backup backupformat.Name) string {
	if !advice.IsPlainWord(backup.Namespace()) || !advice.IsPlainWord(backup.Cluster()) {
		return "To undo one, add --at or --revision"
	}
	return fmt.Sprintf("To undo one, find it with `kubectl quorate -n %s history %s`, and add --at or --revision", backup.Namespace(), backup.Cluster())
}

// restoreIntoNewCluster creates a cluster with the spec of c that bootstraps from the backup. It is a copy only if c is
// one, because the new cluster often replaces c, and BackupHealthy does not cover the disaster recovery of a copy.
func restoreIntoNewCluster(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restoreOptions, confirmation session.ConfirmOptions, w session.WaitOptions,
) error {
	target := &v1alpha1.EtcdCluster{Namespace: c.Namespace, Name: options.into, Spec: *c.Spec.DeepCopy()}
	podsettings.AddMetadata(target, c.Spec.CommonMetadata)
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: options.source, Job: options.job, Copy: c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Copy}
	target.Spec.Hibernated, target.Spec.Paused = false, false
	if err := sess.CheckNameAvailable(ctx, target); err != nil {
		return err
	}
	origin := options.backupSummary
	if !namesMoment(options.source) {
		origin = "the backup " + origin
	}
	description := fmt.Sprintf("A new cluster %s will be created from %s. It gets the size and settings of %s, which is not changed.",
		target.Name, origin, c.Name)
	if line := etcdcluster.LineOfDroppedPatch(c); line != "" {
		target.Spec.Version = line
		description += fmt.Sprintf(" It runs the newest patch of etcd %s, because the operator has no image for %s.", line, c.Status.Version)
	}
	if c.Spec.TLS.SecretRefs != nil {
		description += fmt.Sprintf(" It starts only if the certificates in spec.tls.secretRefs cover the names of %s too. Otherwise use a manifest.", target.Name)
	}
	if storeref.OfRecovery(c) != "" {
		description += fmt.Sprintf(" To prepare %s for a disaster too, give it a schedule, and set its spec.bootstrap.restore to {} once it is Ready.", target.Name)
	}
	if c.Spec.Auth.IsEnabled() {
		description += fmt.Sprintf(" EtcdUsers are not copied: create new ones with clusterName: %s.", target.Name)
	}
	if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := sess.Create(ctx, target); err != nil {
		return exit.InvalidAsUsage(err)
	}
	return sess.WaitForCluster(ctx, w.NeverSilent(), target, "Creation of the new cluster continues in the background.", etcdcluster.ReadyOrStalled)
}

// namesMoment reports whether a source, which may be nil, selects a time or a revision.
func namesMoment(s *v1alpha1.BackupSelector) bool { return s != nil && (s.At != "" || s.Revision != 0) }

func backupNames(ctx context.Context, sess *session.Session, args []string) ([]string, error) {
	c, err := sess.GetCluster(ctx, args)
	if err != nil {
		return nil, err
	}
	backups, err := listBackups(ctx, sess, c)
	names := make([]string, len(backups))
	for i, b := range backups {
		names[i] = b.Name
	}
	return names, err
}

// listBackups returns the EtcdBackups of a cluster, newest first.
func listBackups(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) ([]v1alpha1.EtcdBackup, error) {
	inv, err := storejob.LoadInventory(ctx, sess)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(inv.Backups, func(b v1alpha1.EtcdBackup) bool { return b.Spec.SourceName() != c.Name }), nil
}
