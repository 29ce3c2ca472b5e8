package scope

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Scope is an EtcdBackupSchedule with the objects that it refers to. No part changes it.
type Scope struct {
	// Schedule has only the results that hold for ResultInputs. StoredStatus is its status in Kubernetes.
	Schedule     *v1alpha1.EtcdBackupSchedule
	StoredStatus v1alpha1.EtcdBackupScheduleStatus
	ResultInputs ResultInputs
	Source
	// Store is the store that the schedule writes to. It is nil if it does not exist.
	Store *v1alpha1.EtcdBackupStore
	// Slots is nil if spec.schedule or spec.timeZone is invalid.
	Slots   *timetable.Cron
	Summary summary.Schedule

	// Backups are the EtcdBackups that belong to the schedule, by name. SourceBackups are all those of its cluster or external etcd.
	Backups       map[string]*v1alpha1.EtcdBackup
	SourceBackups []v1alpha1.EtcdBackup
	// ClusterBackups are the schedule's backups and the verified manual backups in its store, without those of an
	// earlier cluster with the same name.
	ClusterBackups []summary.Backup
	// BusyBackups names the SourceBackups that are being written or deleted.
	BusyBackups []string
	// TakenSlots lists the slots whose names belong to EtcdBackups that the schedule has not made.
	TakenSlots []time.Time

	// Inputs are those of a backup that would start now, and JobDefaults is what its Job would inherit. Both are empty while none can start.
	Inputs      v1alpha1.InputHashes
	JobDefaults v1alpha1.PodTemplate
}

// CanBackUp reports whether the cluster is formed, and a Job could use the store.
func (sc *Scope) CanBackUp() bool { return sc.Inputs.Store != "" }

// Observe reads the scope of a schedule, and drops the outdated results from its status. An error means that Kubernetes could not be read.
func Observe(ctx context.Context, o *observe.Observer, s *v1alpha1.EtcdBackupSchedule) (sc *Scope, err error) {
	sc = &Scope{Schedule: s, StoredStatus: s.Status, Backups: map[string]*v1alpha1.EtcdBackup{}}
	if sc.Source, err = ObserveSource(ctx, o, s.Namespace, s.Spec.SourceName(), s.Spec.StoreName, s.Spec.External); err != nil {
		return nil, err
	}

	var storeProblem *state.Problem
	storeName := storeref.Name(s.Spec.StoreName, sc.Cluster)
	if sc.Store, storeProblem, err = o.GetStore(ctx, s.Namespace, storeName, observe.AdviseOnStoreName(s, s.Spec.StoreName, sc.Cluster)); err != nil {
		return nil, err
	}

	sc.summarizeSchedule()
	if err := sc.observeBackups(ctx, o); err != nil {
		return nil, err
	}

	if storeProblem == nil {
		if storeProblem, err = o.CheckWritable(ctx, sc.Store, sc.Cluster); err != nil {
			return nil, err
		}
	}
	sc.ResultInputs = HashResultInputs(s, sc.Cluster, sc.Store, sc.SourceBackups)
	if sc.Summary.StoreProblem = SummarizeProblem(storeProblem); storeProblem == nil {
		if err := sc.observeInputs(ctx, o); err != nil {
			return nil, err
		}
	}

	s.Status = sc.ResultInputs.DropOutdated(s.Status, o.Now())
	return sc, nil
}

func (sc *Scope) summarizeSchedule() {
	s, cluster, c := sc.Schedule, sc.Cluster, sc.State
	slots, specError := ParseBackupSlots(s)

	sc.Slots = slots
	sc.Summary = summary.Schedule{
		Deleting: s.DeletionTimestamp != nil, Timing: TimingOf(s, slots), SpecError: specError, Created: s.CreationTimestamp.Time,
		Cluster: summary.Cluster{
			Name: c.Name, Found: c.Found, Formed: c.Formed, Hibernated: c.Hibernated, MovedAway: c.MovedAway, Fenced: c.Fenced, HasFinding: c.HasFinding,
			IntendedName: c.IntendedName,
			Restored:     cluster != nil && cluster.Status.Record.Restore != nil,
			IsUnchecked:  cluster != nil && cluster.Status.Record.DataCheck != "" && !c.HasFinding,
		},
	}
	if t := s.Status.LastScheduleTime; t != nil {
		sc.Summary.StartedSlots = []time.Time{t.Time}
	}
}

// observeInputs reads the Secrets and the ServiceAccount of a backup that would start now.
func (sc *Scope) observeInputs(ctx context.Context, o *observe.Observer) error {
	job := resource.JobDefaults(sc.Cluster, slices.Collect(maps.Values(sc.Backups))...)
	secrets, problem, err := o.CheckStoreInputs(ctx, sc.Store, &job)
	sc.ResultInputs.Secrets = resource.Scope(secrets.Source, secrets.VolumeUID) // The loss of a Secret is a change too.
	sc.Summary.TemplateProblem = SummarizeProblem(cmp.Or(sc.SecretProblem, problem))
	if err != nil || sc.Summary.TemplateProblem != nil || !sc.State.Formed {
		return err
	}

	destination := sc.Store.Spec
	destination.Job, destination.TrustedPublicKeys = v1alpha1.JobTemplate{}, nil // A needless backup would displace an older one.
	sc.JobDefaults = job
	sc.Inputs = v1alpha1.InputHashes{
		Store: resource.Scope(destination, secrets.Destination), Timeline: resource.Scope(sc.ClusterID()), Secrets: secrets.Version,
	}
	return nil
}

// ClusterID returns the ID of the EtcdCluster, or "" if there is none.
func (sc *Scope) ClusterID() string {
	if sc.Cluster == nil {
		return ""
	}
	return sc.Cluster.Status.ClusterID
}

// SummarizeProblem converts a problem, which may be nil.
func SummarizeProblem(p *state.Problem) *summary.Problem {
	if p == nil {
		return nil
	}
	return &summary.Problem{Reason: p.Reason, Message: message.New(p.Message, p.Advice...)}
}
