package volume

import (
	"encoding/json"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
)

// maxPeersBytes fits the names of many more members than a cluster has.
const maxPeersBytes = 16 << 10

func (l Layout) peersFile() string { return filepath.Join(string(l), "peers.json") }

// ReadPeerAddresses returns the last addresses of the other members, by host name. They are only hints, so it returns nil if
// the file is missing or damaged.
func (l Layout) ReadPeerAddresses() (addresses map[string]netip.Addr) {
	file, err := os.Open(l.peersFile())
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // only read from

	if json.NewDecoder(io.LimitReader(file, maxPeersBytes)).Decode(&addresses) != nil {
		return nil
	}
	return addresses
}

// WritePeerAddresses replaces the result of ReadPeerAddresses.
func (l Layout) WritePeerAddresses(addresses map[string]netip.Addr) error {
	encoded, err := json.Marshal(addresses)
	if err != nil {
		return fmt.Errorf("encode the addresses of the peers: %w", err)
	}
	return writeDurable(l.peersFile(), encoded)
}
