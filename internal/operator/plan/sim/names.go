package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// What the planner calls that which a World numbers. The strings are made once, and not for each observation.
var (
	names      [ordinals]etcd.MemberName
	peerURLs   [ordinals][]string
	clientURLs [ordinals][]string
	claimNames [epochs][ordinals]string
	volumeIDs  [ordinals][16]string // volume zero is none, and has no ID
	tokens     [16]string
	revisions  [16]string
	classes    = [...]string{"", "standard", "fast"}
)

func init() {
	for t := range tokens {
		tokens[t], revisions[t] = fmt.Sprintf("t%d", t), fmt.Sprintf("r%d", t)
	}
	for i := range ordinals {
		names[i] = etcd.MemberName(fmt.Sprintf("demo-%d", i))
		peerURLs[i] = []string{fmt.Sprintf("https://demo-%d.demo-peers:2380", i)}
		clientURLs[i] = []string{fmt.Sprintf("https://demo-%d:2379", i)}
		for e := range epochs {
			claimNames[e][i] = fmt.Sprintf("data-%d-demo-%d", e, i)
		}
		claimNames[1][i] = fmt.Sprintf("data-demo-%d", i)
		for k := 1; k < len(volumeIDs[i]); k++ {
			volumeIDs[i][k] = fmt.Sprintf("volume-%d.%d", i, k)
		}
	}
}

func ordinal(name etcd.MemberName) int8 {
	return int8(slices.Index(names[:], name))
}

// maskOf finds the members that are named, or whose claims are.
func maskOf[S ~string](all []S) (mask uint8) {
	for _, s := range all {
		for i := range ordinals {
			if strings.HasSuffix(string(s), string(names[i])) {
				mask |= 1 << i
			}
		}
	}
	return mask
}

// namesOf joins the names of a set of ordinals.
func namesOf(set uint8, between string) string {
	var of []string
	for i := range ordinals {
		if set&(1<<i) != 0 {
			of = append(of, string(names[i]))
		}
	}
	return strings.Join(of, between)
}

func volumeNumber(id string) (number uint8) {
	var at int
	_, _ = fmt.Sscanf(id, "volume-%d.%d", &at, &number)
	return number
}

func tokenNumber(token string) uint8 {
	return uint8(max(0, slices.Index(tokens[:], token)))
}

// clusterID is the ID of the cluster that forms under a token; others have higher ones.
func clusterID(token uint8) etcd.ClusterID {
	if token == 0 {
		return 0
	}
	return 0xc00 + etcd.ClusterID(token)
}

// tokenOf is the inverse of clusterID.
func tokenOf(id etcd.ClusterID) uint8 { return uint8(id & 0xff) }

const otherCluster = etcd.ClusterID(0xd01)

// memberID is the ID of the member with that number.
func memberID(i int, number uint8) etcd.MemberID {
	if number == 0 {
		return 0
	}
	return etcd.MemberID(0xa000 + i<<8 + int(number))
}

func (r ref) memberID() etcd.MemberID { return memberID(int(r.ordinal), r.id) }

// refOf is the inverse of memberID.
func refOf(id etcd.MemberID) ref {
	if id == 0 {
		return ref{}
	}
	return ref{ordinal: int8(id>>8) & 0xf, id: uint8(id & 0xff)}
}
