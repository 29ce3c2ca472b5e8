package job

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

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
			return nil, backupformat.DifferentClusters.Errorf("%s belongs to etcd cluster %s, and %s to cluster %s",
				first.Endpoint, first.ClusterID, s.Endpoint, s.ClusterID)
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
	if err != nil || v.Compare(etcd.OldestReadable) < 0 {
		return backupformat.UnsupportedEtcd.Errorf("%s runs etcd %.20q, and Quorate needs %s or later", s.Endpoint, s.Version, etcd.OldestReadable.Line())
	}
	if e.VerifyWith == "" || slices.Contains(v.ReaderLines(), e.VerifyWith) {
		return nil
	}
	return backupformat.Advise(backupformat.UnsupportedEtcd.Errorf("%s runs etcd %s, whose data etcd %s cannot read. %s",
		s.Endpoint, v, e.VerifyWith, v.DescribeReaders()), advice.SetVerifyWith)
}
