package server

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// etcd learns of its own removal from its log, or from a peer that its database lists. A learner that was removed
// before it caught up has neither: it receives no more entries and knows no peers. The agent therefore asks the peers
// that the authorization lists.

const (
	removalPollInterval = 2 * time.Second
	removalCheckTimeout = time.Second
)

// PollForRemoval asks the authorization's peers whether this member was removed, as long as etcd knows no leader. It
// returns true once a peer confirms the removal, and false once etcd lists this member or stops.
func (s *Server) PollForRemoval(authorization memberapi.Authorization, log *zap.Logger) bool {
	rt, err := rafthttp.NewRoundTripper(s.Config().PeerTLSInfo, removalCheckTimeout)
	if err != nil {
		log.Warn("peers cannot be asked whether this member was removed", zap.Error(err))
		return false
	}
	client := &http.Client{Transport: rt, Timeout: removalCheckTimeout}
	defer client.CloseIdleConnections()
	tick := time.NewTicker(removalPollInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-s.Stopped:
			return false
		case <-s.Server.StopNotify():
			return false
		}
		if s.Self() != nil {
			return false
		}
		if s.Server.Lead() == 0 && s.anyPeerReportsRemoved(client, authorization, log) {
			return true
		}
	}
}

func (s *Server) anyPeerReportsRemoved(client *http.Client, authorization memberapi.Authorization, log *zap.Logger) bool {
	for _, p := range authorization.Members {
		if p.PeerURL == s.config.PeerURL {
			continue
		}
		removed, err := PeerReportsRemoved(client, p.PeerURL, authorization)
		if err != nil {
			log.Debug("a peer cannot be asked", zap.String("peerURL", p.PeerURL), zap.Error(err))
		}
		if removed {
			log.Info("a peer says that this member was removed", zap.String("peerURL", p.PeerURL))
			return true
		}
	}
	return false
}

// PeerReportsRemoved requests a raft message stream from a peer, as etcd does. A peer that has applied the removal
// responds with 410 before any other check. The request omits the recipient's ID, so any other peer rejects it instead
// of opening a stream.
func PeerReportsRemoved(client *http.Client, peerURL string, authorization memberapi.Authorization) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), removalCheckTimeout)
	defer cancel()
	url := peerURL + rafthttp.RaftStreamPrefix + "/message/" + authorization.MemberID.String()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false, fmt.Errorf("build question: %w", err)
	}
	req.Header.Set("X-Server-From", authorization.MemberID.String())
	req.Header.Set("X-Server-Version", version.Version)
	req.Header.Set("X-Min-Cluster-Version", version.MinClusterVersion)
	req.Header.Set("X-Etcd-Cluster-ID", authorization.ClusterID.String())
	resp, err := client.Do(req)
	if err != nil {
		return false, fmt.Errorf("ask: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	return resp.StatusCode == http.StatusGone, nil
}
