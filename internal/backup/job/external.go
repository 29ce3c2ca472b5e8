package job

import (
	"context"
	"errors"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// oldestEtcd is the first release whose member list proves a quorum, and the oldest that a member can restore.
var oldestEtcd = etcd.Version{Major: 3, Minor: 5}

// ErrNoAnswer means that no endpoint of an ExternalSource has returned its status.
var ErrNoAnswer = errors.New("no endpoint answers")

// ExternalSource is an etcd that Quorate does not run. It checks what the operator knows of an EtcdCluster in advance.
type ExternalSource struct {
	Source
	// VerifyWith is the release line of the etcd that will verify the snapshot, or empty.
	VerifyWith string
}

// Statuses implements Source. It fails unless the members that respond form one cluster of a supported release.
func (e ExternalSource) Statuses(ctx context.Context) ([]etcdclient.MemberStatus, error) {
	statuses, err := e.Source.Statuses(ctx)
	if err != nil {
		return nil, backupformat.NoMember.Errorf("%w: %w", ErrNoAnswer, err)
	}
	var members []etcdclient.MemberStatus
	seen := map[etcd.MemberID]bool{}
	for _, s := range statuses {
		if first := statuses[0]; s.ClusterID != first.ClusterID {
			return nil, backupformat.DifferentClusters.Errorf("%s belongs to etcd cluster %s, and %s to cluster %s. "+
				"List only the members of one cluster in spec.external.endpoints", first.Endpoint, first.ClusterID, s.Endpoint, s.ClusterID)
		}
		s.Version, _, _ = strings.Cut(s.Version, "-") // Distributions add a suffix.
		if err := e.checkVersion(s); err != nil {
			return nil, err
		}
		if !seen[s.ID] { // A member with two addresses must not confirm its own keys.
			seen[s.ID], members = true, append(members, s)
		}
	}
	return members, nil
}

func (e ExternalSource) checkVersion(s etcdclient.MemberStatus) error {
	v, err := etcd.ParseVersion(s.Version)
	if err != nil || v.Compare(oldestEtcd) < 0 {
		return backupformat.UnsupportedEtcd.Errorf("%s runs etcd %.20q, and a backup needs %s or later. Upgrade it, or use etcdctl snapshot save",
			s.Endpoint, s.Version, oldestEtcd.Line())
	}
	if next := (etcd.Version{Major: v.Major, Minor: v.Minor + 1}); e.VerifyWith != "" && e.VerifyWith != v.Line() && e.VerifyWith != next.Line() {
		return backupformat.UnsupportedEtcd.Errorf("%s runs etcd %s, whose data etcd %s cannot read. Set spec.external.verifyWith to %q, or verification to Hash",
			s.Endpoint, v, e.VerifyWith, v.Line())
	}
	return nil
}
