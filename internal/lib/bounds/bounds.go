package bounds

import "time"

// What an answer may be. Nine members with the longest names that Kubernetes takes
// make a report, or a member list, of 6 KiB with 150 parts.
const (
	// MaxAnswer is the size of an answer in bytes, after decompression.
	MaxAnswer = 64 << 10
	// MaxParts is how many values an answer may have: an empty one takes two bytes
	// on the wire and a hundred and more in memory.
	MaxParts = 2048
	// MaxItems is the length of each list in an answer.
	MaxItems = 64
	// MaxText is the length of each text in bytes: as much as an Event, or the status of a
	// member, can say.
	MaxText = 1024
	// MaxHeader is the size of an answer's header in bytes. An error of gRPC is one.
	MaxHeader = 16 << 10
)

// MaxSecret is how much of a Secret's data is kept: a bundle of all public authorities
// is smaller.
const MaxSecret = 256 << 10

// MaxSecrets is how many bytes of one namespace's Secrets are kept, with their keys and annotations:
// enough for hundreds of clusters. Further ones are read each time they are needed.
const MaxSecrets = 16 << 20

// How long a call may take as a whole, whatever arrives meanwhile: one hung cluster
// must not hold a worker. What changes something is answered once it is durable on a
// disk, or on a quorum of disks, and may have been done when it fails: it is given
// longer.
const (
	AskAgent   = time.Second
	TellAgent  = 5 * time.Second
	AskEtcd    = 2 * time.Second
	ChangeEtcd = 5 * time.Second
	// HashKeys is for all members of a drill's cluster, which read all their keys one after the other: 8 GiB take about 20 s each.
	HashKeys = 3 * time.Minute
)

// What a connection may bring, asked for or not: first a burst, then bytes a second.
// A cluster that is being formed is asked twenty times a second, which makes 120 KiB.
const (
	burst     = 1 << 20
	perSecond = 256 << 10
)

// MaxEvents is the size of a list of Events in bytes: whoever may write to a namespace
// makes each as long as a megabyte, in any number.
const MaxEvents = 1 << 20

// How often one cluster is looked at: as often as it wants for a while, then so many times
// a second. A rollout of nine members takes half as many.
const (
	Passes          = 1000
	PassesPerSecond = 2
)
