package storeref

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Use is a store with a cluster's own backups, and the settings of the Jobs that reach it.
type Use struct {
	Store string
	Job   v1alpha1.JobTemplate
	// Schedule is the schedule that writes to the store, or nil.
	Schedule *v1alpha1.EtcdBackupSchedule
}

// OfOwnBackups returns the stores that a cluster's backups go to. The first is the most likely to have its newest data: that of
// the schedule which archives, those of the other schedules, spec.storeName, and the store from which it recovers under its own name.
// archiving is one of schedules, or nil. A store can appear more than once.
func OfOwnBackups(c *v1alpha1.EtcdCluster, schedules []v1alpha1.EtcdBackupSchedule, archiving *v1alpha1.EtcdBackupSchedule) (uses []Use) {
	for i := range schedules {
		s := &schedules[i]
		uses = append(uses, Use{Name(s.Spec.StoreName, c), s.Spec.Template.Job, s})
	}
	rank := func(u Use) int {
		switch {
		case u.Schedule.Spec.Suspend:
			return 3
		case u.Schedule == archiving:
			return 0
		case u.Store == cmp.Or(OfRecovery(c), c.Spec.StoreName):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(uses, func(a, b Use) int { return cmp.Compare(rank(a), rank(b)) })

	for _, name := range []string{c.Spec.StoreName, ofOwnRecovery(c)} {
		use := Use{Store: name}
		if name != "" && name == OfBootstrap(c) && c.Spec.Bootstrap.Job != nil {
			use.Job = *c.Spec.Bootstrap.Job
		}
		uses = append(uses, use)
	}
	return slices.DeleteFunc(uses, func(u Use) bool { return u.Store == "" })
}

// ofOwnRecovery is OfRecovery, unless the bootstrap reads a file or the backups of another cluster.
func ofOwnRecovery(c *v1alpha1.EtcdCluster) string {
	name := OfRecovery(c)
	if name == "" {
		return ""
	}

	s := c.Spec.Bootstrap.Restore
	hasOwnName := cmp.Or(s.ClusterNamespace, c.Namespace) == c.Namespace && cmp.Or(s.ClusterName, c.Name) == c.Name
	if !hasOwnName || s.File != "" {
		return ""
	}
	return name
}
