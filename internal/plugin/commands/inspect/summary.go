package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/fleet"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Summary is the output of `status NAME -o json`. Scripts depend on it, so JSON fields may be added but never changed.
type Summary struct {
	// Kind tells a cluster from a BackupSummary in a list.
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	Ready     bool   `json:"ready"`
	// State is the state under which the metric quorate_clusters counts the cluster.
	State fleet.State `json:"state"`
	// Stalled is true if the operator cannot continue without the user.
	Stalled bool `json:"stalled"`
	// Reason and Message describe the operator's current activity. NextStep is the most urgent advice, as one text.
	Reason   string `json:"reason"`
	Message  string `json:"message"`
	NextStep string `json:"next"`
	// Advice is the operator's advice from all conditions and stores, the most urgent first.
	Advice []v1alpha1.Advice `json:"advice,omitempty"`

	Quorum         string `json:"quorum"`
	Voters         int32  `json:"voters"`
	HealthyVoters  int32  `json:"healthyVoters"`
	Leader         string `json:"leader,omitempty"`
	Version        string `json:"version,omitempty"`
	DesiredVersion string `json:"wantedVersion"`
	// VersionPath lists the versions that the members have yet to reach.
	VersionPath []string `json:"versionPath,omitempty"`
	// Progress is the copy of the database that a member is receiving.
	Progress *v1alpha1.Progress `json:"progress,omitempty"`
	// PendingRestore describes an EtcdRestore that has not begun. It says why that waits, which the conditions of the cluster do not.
	PendingRestore string `json:"pendingRestore,omitempty"`
	// AgentProblem and Agents are the reason and the message of the MembersUpToDate condition if that is False.
	AgentProblem string `json:"agentProblem,omitempty"`
	Agents       string `json:"agents,omitempty"`
	// AvailableVersion is a newer patch that the operator could run.
	AvailableVersion string `json:"availableVersion,omitempty"`
	// Timeline is the value for spec.replacesClusterID of an EtcdRestore.
	Timeline string `json:"timeline,omitempty"`
	// TimelineOrigin says how the timeline began, if it has a parent.
	TimelineOrigin string `json:"timelineOrigin,omitempty"`

	// CompactsHistory is true if Quorate compacts the history before it fills the database.
	CompactsHistory bool `json:"-"`

	Members []MemberSummary `json:"members"`
	// Alarms lists etcd's active alarms. If etcd could not be queried for alarms and database sizes, QueryError has
	// the cause.
	Alarms     []string `json:"alarms"`
	QueryError string   `json:"unasked,omitempty"`

	Certificates string `json:"certificates,omitempty"`
	// ExpiringClients is the message of the condition ClientCertificateExpiring.
	ExpiringClients string     `json:"expiringClients,omitempty"`
	Security        string     `json:"security,omitempty"`
	Backups         string     `json:"backups,omitempty"`
	NextBackup      *time.Time `json:"nextBackup,omitempty"`
	// BackupProgress has the progress of each EtcdBackup that is being copied, by its name.
	BackupProgress map[string]*v1alpha1.Progress `json:"backupProgress,omitempty"`
	// BackupProblem is the reason of the BackupHealthy condition if that is False.
	BackupProblem string `json:"backupProblem,omitempty"`
	// Recovery is nil until the operator has reported a recovery point.
	Recovery *RecoverySummary `json:"recovery,omitempty"`
	// OldNamesProblem is the message of the condition OldNamesBroken.
	OldNamesProblem string `json:"oldNamesProblem,omitempty"`
	// IneffectiveSetting is the message of the condition SettingIneffective.
	IneffectiveSetting string `json:"ineffectiveSetting,omitempty"`
	// Stores lists the stores that the cluster uses. A list of clusters omits it.
	Stores []BackupSummary `json:"stores,omitempty"`

	// Auth is nil while spec.auth.mode is Unmanaged, unless a revocation fails.
	Auth  *AuthSummary  `json:"auth,omitempty"`
	Users []UserSummary `json:"users,omitempty"`

	targetFlags output.TargetFlags
	// advice and problems have the type of a condition as their key. That of the pending restore is Complete.
	advice      map[string][]v1alpha1.Advice
	problems    map[string]bool
	restoreName string
	// isRestoreStalled is true if the pending restore cannot continue without the user.
	isRestoreStalled bool
	// straySchedules have no cluster, and may have been meant for this one.
	straySchedules []BackupSummary
	// isObserved is true if the status describes the current spec.
	isObserved, isProgressing bool
	// isOutdated is true if the pods contradict the status.
	isOutdated bool
	// hasLostQuorum is true if the operator reports that, or too few pods are ready.
	hasLostQuorum bool
	// quorumCondition is the condition QuorumAvailable, or empty.
	quorumCondition metav1.Condition
}

// MemberSummary is the status of one member in a Summary.
type MemberSummary struct {
	Name    string `json:"name"`
	ID      string `json:"id,omitempty"`
	Role    string `json:"role,omitempty"`
	Version string `json:"version,omitempty"`
	Ready   bool   `json:"ready"`
	Message string `json:"message,omitempty"`
	// AgentVersion is the release of Quorate that runs in the pod.
	AgentVersion string `json:"agentVersion,omitempty"`
	// Size is the size of the database file, and InUse is the part that holds data. Both are in bytes, and zero if unknown.
	Size  int64 `json:"size,omitempty"`
	InUse int64 `json:"inUse,omitempty"`
	// Quota is the Size above which etcd rejects writes. It is zero if unknown.
	Quota int64 `json:"quota,omitempty"`
	// Lag is the number of committed entries that the member has not applied. It is nil if unknown.
	Lag  *uint64 `json:"lag,omitempty"`
	Node string  `json:"node,omitempty"`
	// Unanswered is true if the member is Ready according to the operator, but has not answered this command.
	Unanswered bool `json:"unanswered,omitempty"`
}

// summarize builds a Summary from the EtcdCluster alone, without querying etcd.
func summarize(c *v1alpha1.EtcdCluster) Summary {
	causes, advice := map[string]string{}, map[string][]v1alpha1.Advice{}
	for _, condition := range c.Status.Conditions {
		d := etcdcluster.Diagnose(c, condition.Type)
		causes[d.Condition], advice[d.Condition] = d.Cause, d.Advice
	}
	s := Summary{
		Name: c.Name, Namespace: c.Namespace, Ready: etcdcluster.IsReady(c), Quorum: c.Status.Quorum, Leader: c.Status.Leader,
		Voters: c.Status.Voters, HealthyVoters: c.Status.HealthyVoters,
		Version: c.Status.Version, DesiredVersion: c.Spec.Version, VersionPath: c.Status.VersionPath, AvailableVersion: c.Status.AvailableVersion,
		Timeline: c.Status.ClusterID, Alarms: []string{}, Members: []MemberSummary{},
		Certificates: causes[v1alpha1.ConditionCertificatesValid], Backups: causes[v1alpha1.ConditionBackupHealthy],
		Auth: summarizeAuth(c), State: fleet.StateOf(c), Kind: v1alpha1.KindEtcdCluster, Progress: c.Status.Progress,
		ExpiringClients:    causes[v1alpha1.ConditionClientCertificateExpiring],
		OldNamesProblem:    causes[v1alpha1.ConditionOldNamesBroken],
		CompactsHistory:    c.Spec.Maintenance.Compaction.Policy != v1alpha1.CompactNever,
		IneffectiveSetting: causes[v1alpha1.ConditionSettingIneffective],
		advice:             advice, problems: findProblems(c), isObserved: c.Status.ObservedGeneration >= max(1, c.Generation),
		isProgressing: !meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionProgressing),
	}
	if t := c.Status.Timeline; t != nil && t.ID == s.Timeline && len(t.Ancestors) > 0 {
		s.TimelineOrigin = fmt.Sprintf("restored from revision %d of %s by %s %s", t.ForkRevision, t.Ancestors[0], t.Request.Kind, t.Request.Name)
	}
	if !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionSecured) {
		s.Security = causes[v1alpha1.ConditionSecured]
	}
	s.BackupProblem, s.hasLostQuorum = string(findBackupProblem(c)), etcdcluster.HasLostQuorum(c)
	if problem := etcdcluster.AgentProblem(c); problem != "" {
		s.AgentProblem, s.Agents = string(problem), causes[v1alpha1.ConditionMembersUpToDate]
	}
	if quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable); quorum != nil {
		s.quorumCondition = metav1.Condition{Status: quorum.Status, Reason: quorum.Reason, Message: causes[quorum.Type]}
	}
	if r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); r != nil {
		s.Reason, s.Message = r.Reason, causes[r.Type]
	}
	if stalled := etcdcluster.FindTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); stalled != nil {
		s.Stalled, s.Reason, s.Message = true, stalled.Reason, causes[stalled.Type]
	}
	for _, m := range c.Status.Members {
		s.Members = append(s.Members, MemberSummary{
			Name: m.Name, ID: m.ID, Role: string(m.Role), Version: m.Version, Ready: m.Ready, AgentVersion: m.AgentVersion,
			Message: bounds.SanitizeText(m.Message),
		})
	}
	if c.Status.ObservedGeneration <= 0 {
		s.Reason, s.Message = "NotSeen", "The operator has not reconciled this cluster yet."
	}
	return s
}

// findProblems tells for each type of condition whether it asks the user to act although the cluster may be Ready.
func findProblems(c *v1alpha1.EtcdCluster) map[string]bool {
	problems := map[string]bool{}
	for _, condition := range c.Status.Conditions {
		switch condition.Type {
		case v1alpha1.ConditionOldNamesBroken, v1alpha1.ConditionClientCertificateExpiring, v1alpha1.ConditionSettingIneffective:
			problems[condition.Type] = condition.Status == metav1.ConditionTrue
		case v1alpha1.ConditionSecured: // Plaintext is the user's choice.
			problems[condition.Type] = condition.Status == metav1.ConditionFalse && condition.Reason != string(reason.PlaintextAllowed)
		case v1alpha1.ConditionCertificatesValid:
			problems[condition.Type] = condition.Status == metav1.ConditionFalse || etcdcluster.IsRotatingCAs(c)
		default:
			problems[condition.Type] = condition.Status == metav1.ConditionFalse
		}
	}
	return problems
}

// addRelatedObjects adds the facts from the cluster's schedules, EtcdUsers and stores.
func (s *Summary) addRelatedObjects(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) {
	s.NextBackup, s.Users, s.Stores = findNextBackupTime(ctx, sess, c), summarizeUsers(ctx, sess, c), summarizeStoresOf(ctx, sess, c.Name)
	s.BackupProgress, s.straySchedules = findBackupProgress(ctx, sess, c), listStraySchedules(ctx, sess, c.Name)
	if r := findPendingRestore(ctx, sess, c); r != nil {
		d := diagnosis.ForDisplay(r.Status.Conditions, r.Status.Diagnoses, v1alpha1.ConditionComplete)
		outlook := "is about to replace the data"
		if s.isRestoreStalled = meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionStalled); s.isRestoreStalled {
			outlook = "is stalled, and replaces the data if its cause ends"
		}
		s.PendingRestore = strings.TrimSpace(fmt.Sprintf("EtcdRestore %q %s. %s", r.Name, outlook, d.Cause))
		s.restoreName, s.advice[d.Condition] = r.Name, d.Advice
	}
}

// observeCluster returns the full Summary of c, and updates c. The error is that of the query to etcd, and is also in the Summary.
func observeCluster(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (Summary, error) {
	answers, err := queryEtcd(ctx, sess, c)
	// Members that fail make the query slow, and the operator notices them meanwhile.
	if fresh := (&v1alpha1.EtcdCluster{}); sess.Get(ctx, client.ObjectKeyFromObject(c), fresh) == nil {
		*c = *fresh
	}
	s := summarize(c)
	s.readPodsOf(ctx, sess, c)
	isOperatorDown := operatorCheck{}.isDown(ctx, sess, c.Status.Operator)
	s.Recovery = summarizeRecovery(c, recoveryFacts{now: time.Now(), live: answers, isStatusOutdated: s.isOutdated || isOperatorDown})

	for _, member := range answers.Members {
		if m := s.findMember(member.Name); m != nil {
			m.Size, m.InUse, m.Quota, m.Lag = member.Size, member.InUse, member.Quota, member.Lag
			m.Unanswered = m.Ready && member.State == health.Unreachable
		}
	}
	for _, a := range answers.Alarms {
		s.Alarms = append(s.Alarms, fmt.Sprintf("%s on %s", a.Name, a.Member))
	}
	if err != nil {
		s.addQueryError(c, err)
	}
	s.addRelatedObjects(ctx, sess, c)
	return s, err
}

func (s *Summary) addQueryError(c *v1alpha1.EtcdCluster, err error) {
	s.QueryError = formatQueryError(err)
	if s.Auth == nil && errors.Is(err, rpctypes.ErrPermissionDenied) {
		s.Auth = summarizeUnmanagedAuth(c)
	}
}

// queryEtcd returns what the EtcdCluster lacks: lag, database sizes, quotas and alarms.
func queryEtcd(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (answers health.Cluster, err error) {
	if c.Spec.Hibernated {
		return answers, errors.New("the cluster is hibernated")
	}
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second) // A hung member delays the dial, Open and Health by up to five seconds each.
	defer cancel()
	etcd, err := etcdconn.Open(ctx, sess, c)
	if err != nil {
		return answers, err
	}
	defer etcd.Close()
	return etcd.Health(ctx)
}

// findMember returns the named member, or nil.
func (s *Summary) findMember(name string) *MemberSummary {
	if i := slices.IndexFunc(s.Members, func(m MemberSummary) bool { return m.Name == name }); i >= 0 {
		return &s.Members[i]
	}
	return nil
}

// findNextBackupTime returns the earliest next run of the cluster's backup schedules, or nil if none is known.
func findNextBackupTime(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) *time.Time {
	list := &v1alpha1.EtcdBackupScheduleList{}
	if err := sess.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
		return nil // A user who may not list schedules still gets the rest of the status.
	}
	var earliest *time.Time
	for _, s := range list.Items {
		if next := s.Status.NextScheduleTime; s.Spec.ClusterName == c.Name && next != nil && (earliest == nil || next.Time.Before(*earliest)) {
			earliest = &next.Time
		}
	}
	return earliest
}

// findBackupProgress returns the progress of the cluster's running backups. It is empty if the user may not list them.
func findBackupProgress(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) map[string]*v1alpha1.Progress {
	list, progress := &v1alpha1.EtcdBackupList{}, map[string]*v1alpha1.Progress{}
	_ = sess.List(ctx, list, client.InNamespace(c.Namespace))
	for _, b := range list.Items {
		if b.Spec.ClusterName == c.Name && b.Status.Progress != nil {
			progress[b.Name] = b.Status.Progress
		}
	}
	return progress
}

// findPendingRestore returns a restore from a backup that may run but has not begun, or nil. It is nil if the user may not list them.
func findPendingRestore(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) *v1alpha1.EtcdRestore {
	list, record := &v1alpha1.EtcdRestoreList{}, c.Status.Record.Restore
	_ = sess.List(ctx, list, client.InNamespace(c.Namespace))
	for _, r := range list.Items {
		mayRun := r.Spec.ClusterName == c.Name && r.Spec.Source == v1alpha1.RestoreSourceBackup && !r.Spec.DryRun && !r.IsFinished()
		if mayRun && c.Status.ClusterID != "" && r.Spec.ReplacesClusterID == c.Status.ClusterID && (record == nil || record.UID != string(r.UID)) {
			return &r
		}
	}
	return nil
}
