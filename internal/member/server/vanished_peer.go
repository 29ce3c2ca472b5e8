package server

import (
	"net"
	"time"
)

const (
	// peerSilenceLimit is how long a peer may acknowledge nothing. It must outlast the stalls of a disk that receives a snapshot,
	// because Linux also counts the time for which the peer reads nothing.
	peerSilenceLimit = 20 * time.Second
	// peerKeepAlive is the interval of the probes on a connection that is idle or waits for an answer.
	peerKeepAlive = 5 * time.Second
)

// detectVanishedPeer makes TCP close a connection to a pod that is gone without having closed it.
//
// etcd pools its connections by the peer's name, and sets no timeout on them. Without this, it sends to the former pod of that name for
// the 15 minutes that TCP retransmits. Meanwhile a learner gets no message, and a follower no new snapshot.
func detectVanishedPeer(conn *net.TCPConn) {
	// These fail only for a closed connection.
	_ = conn.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: peerKeepAlive, Interval: peerKeepAlive})
	_ = setUserTimeout(conn, peerSilenceLimit)
}
