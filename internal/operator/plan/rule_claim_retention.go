package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Retain has volumes and authorities outlive the EtcdCluster.
type Retain struct {
	Claims, Secrets []string
	// Recorded: the status says that some may go with it. Its deletion is refused until that is taken back.
	Recorded bool
}

func (Retain) action() {}

func (a Retain) String() string { return "Retain " + a.names() }

func (a Retain) names() string {
	return cmp.Or(strings.Join(slices.Concat(a.Claims, a.Secrets), ", "), "Volumes")
}

// claimRetention does what spec.storage.whenDeleted has come to say, also while the
// cluster is paused: it destroys nothing, and what a person wants to keep would go
// with the EtcdCluster until then.
func claimRetention(w *world) *Decision {
	if !w.Unretained.Recorded && len(w.Unretained.Claims)+len(w.Unretained.Secrets) == 0 {
		return nil
	}
	return act(w.Unretained, ReasonMarking, fmt.Sprintf("%s are kept when the EtcdCluster is deleted, as spec.storage.whenDeleted asks.", w.Unretained.names()))
}

// OwnOldVolumes has claims from before a restore go with the EtcdCluster.
type OwnOldVolumes struct{ Claims []string }

func (OwnOldVolumes) action() {}

func (a OwnOldVolumes) String() string { return "OwnOldVolumes " + strings.Join(a.Claims, ", ") }

// oldVolumeOwners has whenDeleted: Delete hold for all data of the cluster. Not before a restore
// is complete: until then the old volumes are the way back.
func oldVolumeOwners(w *world) *Decision {
	if len(w.Unowned) == 0 || !w.formed() || w.Record.Restore.active() {
		return nil
	}
	return act(OwnOldVolumes{w.Unowned}, ReasonMarking, fmt.Sprintf("PVC %s from before a restore will be deleted with the EtcdCluster, as spec.storage.whenDeleted asks.", Quoted(w.Unowned)))
}
