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

// etcd hears of its own removal from its log, or from a peer that its database
// lists. A learner that was removed before it caught up has neither: nobody
// sends to it any more, and it knows no one to ask. Its authorization does.

const (
	askEvery    = 2 * time.Second
	askPatience = time.Second
)

// RemovedUnseen asks the members of the authorization whether this one was removed,
// for as long as etcd does not list it and hears from no leader. It returns once one
// says so, or once there is no need to ask.
func (s *Server) RemovedUnseen(authorized memberapi.Authorization, log *zap.Logger) bool {
	rt, err := rafthttp.NewRoundTripper(s.Config().PeerTLSInfo, askPatience)
	if err != nil {
		log.Warn("peers cannot be asked whether this member was removed", zap.Error(err))
		return false
	}
	client := &http.Client{Transport: rt, Timeout: askPatience}
	defer client.CloseIdleConnections()
	tick := time.NewTicker(askEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-s.Ended:
			return false
		case <-s.Server.StopNotify():
			return false
		}
		if s.Self() != nil {
			return false
		}
		if s.Server.Lead() == 0 && s.anySaysRemoved(client, authorized, log) {
			return true
		}
	}
}

func (s *Server) anySaysRemoved(client *http.Client, authorized memberapi.Authorization, log *zap.Logger) bool {
	for _, p := range authorized.Members {
		if p.PeerURL == s.config.PeerURL {
			continue
		}
		gone, err := SaysGone(client, p.PeerURL, authorized)
		if err != nil {
			log.Debug("a peer cannot be asked", zap.String("peerURL", p.PeerURL), zap.Error(err))
		}
		if gone {
			log.Info("a peer says that this member was removed", zap.String("peerURL", p.PeerURL))
			return true
		}
	}
	return false
}

// SaysGone asks for a stream of raft messages, as each etcd does of its peers.
// One that has applied the removal answers 410 before anything else; the
// addressee is left out, so that any other answer is a refusal and no stream.
func SaysGone(client *http.Client, peerURL string, authorized memberapi.Authorization) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), askPatience)
	defer cancel()
	url := peerURL + rafthttp.RaftStreamPrefix + "/message/" + authorized.MemberID.String()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false, fmt.Errorf("build question: %w", err)
	}
	req.Header.Set("X-Server-From", authorized.MemberID.String())
	req.Header.Set("X-Server-Version", version.Version)
	req.Header.Set("X-Min-Cluster-Version", version.MinClusterVersion)
	req.Header.Set("X-Etcd-Cluster-ID", authorized.ClusterID.String())
	resp, err := client.Do(req)
	if err != nil {
		return false, fmt.Errorf("ask: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	return resp.StatusCode == http.StatusGone, nil
}
