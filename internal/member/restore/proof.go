package restore

import "github.com/quorate/quorate/internal/member/memberapi"

// Expected is what HashKV said of the cluster before the snapshot was taken. A
// Revision of zero: nobody has asked, and only the sums and the start count.
type Expected struct {
	Revision        int64
	CompactRevision int64
	Hash            uint32
}

// Proof is what came out. It fits into a termination message.
type Proof struct {
	// Proven: the file has its SHA-256, etcd starts on it, and nothing that could be
	// compared differs.
	Proven bool `json:"proven"`
	// Compared is the last thing that was compared, each after the one before.
	Compared Compared `json:"compared,omitempty"`
	// Reason and Message say why it is not verified, or why HashKV was not compared.
	Reason  memberapi.Reason `json:"reason,omitempty"`
	Message string           `json:"message,omitempty"`
	// Revision is the last one in the snapshot, TotalKeys how many keys there are at it.
	Revision  int64 `json:"revision,omitempty"`
	TotalKeys int   `json:"totalKeys"`
	// HashRevision, CompactRevision and Hash are what HashKV says of the restored data.
	HashRevision    int64  `json:"hashRevision,omitempty"`
	CompactRevision int64  `json:"compactRevision,omitempty"`
	Hash            uint32 `json:"hash,omitempty"`
	Size            int64  `json:"size,omitempty"` // bytes of the file
	Etcd            string `json:"etcd"`           // the release that restored it
	Seconds         struct {
		Restore float64 `json:"restore"`
		Total   float64 `json:"total"`
	} `json:"seconds"`
}

// Compared is a step of a proof.
type Compared string

const (
	// ComparedSHA256: the file is the one that was announced.
	ComparedSHA256 Compared = "SHA256"
	// ComparedRevision: etcd has started on it, and it reaches the revision.
	ComparedRevision Compared = "Revision"
	// ComparedHashKV: its keys and their history are those of the cluster.
	ComparedHashKV Compared = "HashKV"
)

// The reasons for which a snapshot is not verified, beside those of package memberapi.
const (
	ReasonDifferent     memberapi.Reason = "Different"     // it holds other data than the cluster
	ReasonDoesNotStart  memberapi.Reason = "DoesNotStart"  // etcd does not start on it
	ReasonNotComparable memberapi.Reason = "NotComparable" // the history was compacted meanwhile: HashKV was not compared
)
