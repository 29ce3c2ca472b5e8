package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// These tables map the model's numbers to the names that the planner sees. They are built once, not for each observation.
var (
	memberNames    [maxPods]etcd.MemberName
	peerURLs       [maxPods][]string
	clientURLs     [maxPods][]string
	pvcNames       [epochSlots][maxPods]string
	volumeIDs      [maxPods][16]string // Volume 0 means no volume and has no ID.
	pvNames        [maxPods][16]string // Number 0 means that no identity is recorded.
	tokens         [16]string
	revisions      [16]string
	storageClasses = [...]string{"", "standard", "fast"}
)

func init() {
	for t := range tokens {
		tokens[t], revisions[t] = fmt.Sprintf("t%d", t), fmt.Sprintf("r%d", t)
	}
	for i := range maxPods {
		memberNames[i] = etcd.MemberName(fmt.Sprintf("demo-%d", i))
		peerURLs[i] = []string{fmt.Sprintf("https://demo-%d.demo-peers:2380", i)}
		clientURLs[i] = []string{fmt.Sprintf("https://demo-%d:2379", i)}
		for e := range epochSlots {
			pvcNames[e][i] = fmt.Sprintf("data-%d-demo-%d", e, i)
		}
		pvcNames[1][i] = fmt.Sprintf("data-demo-%d", i)
		for k := 1; k < len(volumeIDs[i]); k++ {
			volumeIDs[i][k] = fmt.Sprintf("volume-%d.%d", i, k)
			pvNames[i][k] = fmt.Sprintf("pv-%d.%d", i, k)
		}
	}
}

func ordinalOf(name etcd.MemberName) int8 {
	return int8(slices.Index(memberNames[:], name))
}

// maskOf returns the bit mask of the ordinals of the given member or PVC names.
func maskOf[S ~string](names []S) (mask uint8) {
	for _, s := range names {
		for i := range maxPods {
			if strings.HasSuffix(string(s), string(memberNames[i])) {
				mask |= 1 << i
			}
		}
	}
	return mask
}

// joinNames joins the member names of a bit mask of ordinals.
func joinNames(mask uint8, separator string) string {
	var names []string
	for i := range maxPods {
		if mask&(1<<i) != 0 {
			names = append(names, string(memberNames[i]))
		}
	}
	return strings.Join(names, separator)
}

func volumeNumber(id string) (number uint8) {
	var ordinal int
	_, _ = fmt.Sscanf(id, "volume-%d.%d", &ordinal, &number)
	return number
}

func tokenNumber(token string) uint8 {
	return uint8(max(0, slices.Index(tokens[:], token)))
}

// clusterID returns the ID of the cluster that forms under a token, or zero for token 0. Foreign clusters have higher IDs.
func clusterID(token uint8) etcd.ClusterID {
	if token == 0 {
		return 0
	}
	return 0xc00 + etcd.ClusterID(token)
}

// tokenOf is the inverse of clusterID.
func tokenOf(id etcd.ClusterID) uint8 { return uint8(id & 0xff) }

const foreignClusterID = etcd.ClusterID(0xd01)

// memberID returns the etcd ID for a member number at ordinal i, or zero for number 0.
func memberID(i int, number uint8) etcd.MemberID {
	if number == 0 {
		return 0
	}
	return etcd.MemberID(0xa000 + i<<8 + int(number))
}

func (r memberRef) memberID() etcd.MemberID { return memberID(int(r.ordinal), r.id) }

// refOf is the inverse of memberID.
func refOf(id etcd.MemberID) memberRef {
	if id == 0 {
		return memberRef{}
	}
	return memberRef{ordinal: int8(id>>8) & 0xf, id: uint8(id & 0xff)}
}
