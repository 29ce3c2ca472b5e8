package sim

import (
	"fmt"
	"strings"
)

// Step is one thing that can happen next.
type Step struct {
	verb verb
	at   int8
	to   World
	text string // of what the operator does
}

type verb uint8

const (
	catchesUp verb = iota
	comesBack
	isReached
	getsPod
	starts
	isStopped
	podGoes
	claimGoes
	clientsGo
	grows
	learnsRemoval
	publishes
	replicates
	isElected
	isCopied
	getsCertificates
	forms
	isHonest
	isDeclared
	isGivenBack
	dayPasses
	// What may happen, and need not.
	podIsCollected
	writes
	arrives
	// Faults.
	crashes
	podDeleted
	podForced
	nodeDeleted
	nodeReplaced
	volumeEmptied
	volumeCorrupted
	volumeOfPeer
	volumeOfOthers
	dataDiverges
	saysWrong
	unreached
	claimDeleted
	claimsDeleted
	byteFlips
	setDeleted
	setScaled
	unmarked
	rewound
	freezes
	fails
	dies
	hangs
	isCutShort
	isCutShortAtBootstrap
	losesAll
	losesLog
	wasAway
	reapplied
	reachesOne
	missesOne
	goesApart
	goesOff
	writesAlone
	named
	withdrawn
	asks
	appliedAgain
	stripped
	timePasses
	// The spec.
	scales
	hibernates
	wakes
	pauses
	resumes
	changesClass
	growsSpec
	changesConfig
	replaces
	bloats
	rotates
	// The operator.
	decides
	acts
)

var verbTexts = [...]string{
	catchesUp: "the operator's cache catches up", comesBack: "demo-%d comes back", isReached: "demo-%d is reached again",
	getsPod: "the pod of demo-%d is created", starts: "the pod of demo-%d starts", isStopped: "the pod of demo-%d is surplus",
	podGoes: "the pod of demo-%d is gone", claimGoes: "the claim of demo-%d is gone", clientsGo: "no client is sent to demo-%d any more",
	grows: "the volume of demo-%d has grown", learnsRemoval: "demo-%d learns that it was removed",
	publishes: "demo-%d publishes itself", replicates: "demo-%d catches up", isCopied: "demo-%d is defragmented", getsCertificates: "its node brings demo-%d the Secret", bloats: "half of the database of demo-%d becomes free", isElected: "demo-%d is elected",
	isHonest: "demo-%d says again what is so", isDeclared: "demo-%d is declared lost, as the condition says",
	isGivenBack:    "the claim of demo-%d is deleted, as the condition says",
	podIsCollected: "the orphaned pod of demo-%d is collected", writes: "a write is acknowledged by %s only",
	arrives: "the late message arrives: %s",
	crashes: "demo-%d crashes", podDeleted: "somebody deletes the pod of demo-%d",
	podForced: "somebody deletes the pod of demo-%d by force, and its process still writes", nodeDeleted: "the node of demo-%d is deleted",
	nodeReplaced: "the node of demo-%d is deleted, and its volume is not of that node",

	volumeEmptied: "demo-%d loses its data", volumeCorrupted: "the log of demo-%d is corrupt",
	volumeOfPeer: "the claim of demo-%d gets the volume of another pod", volumeOfOthers: "the claim of demo-%d gets a volume of another cluster",
	saysWrong: "demo-%d names a healthy member corrupt", rewound: "the API server is restored from its backup",
	dataDiverges: "a CORRUPT alarm names demo-%d", unreached: "the operator does not reach demo-%d any more",
	claimDeleted:  "somebody deletes the claim of demo-%d",
	claimsDeleted: "somebody deletes all claims", byteFlips: "a byte flips in a value of demo-%d", dayPasses: "a day passes",
	setDeleted: "somebody deletes the StatefulSet", setScaled: "somebody scales the StatefulSet to 1",
	unmarked: "somebody takes the annotations off all claims but the first",
	freezes:  "the operator goes on seeing demo-%d as it is now",
	fails:    "the operator fails before %s", dies: "the operator dies after a part of %s", hangs: "the operator dies with a message on its way: %s",
	isCutShort: "demo-%d crashes while it joins", isCutShortAtBootstrap: "demo-%d crashes before it holds a vote",
	forms: "the members of grant %d find each other", losesAll: "demo-%d loses its claim and its volume",
	losesLog: "the log of demo-%d is corrupt, and its database is whole", wasAway: "demo-%d was away while the others acknowledged a write",
	goesApart: "demo-%d reaches only others that are apart", goesOff: "the node of demo-%d is off", writesAlone: "demo-%d alone writes another entry down",
	named: "spec.lostMembers names demo-%d", withdrawn: "the EtcdRestore is deleted",
	asks: "an EtcdRestore from a backup is applied", appliedAgain: "the EtcdCluster is deleted, and applied again",
	stripped:   "the EtcdCluster is deleted, all PVCs lose their annotations, and it is applied again",
	timePasses: "the time of the volumes that are kept is over",
	reapplied:  "the EtcdCluster is deleted without its pods, and applied again",
	reachesOne: "the operator dies having reached demo-%d only: %s", missesOne: "the operator dies having reached all but demo-%d: %s",
	scales: "spec.replicas = %d", hibernates: "spec.hibernated = true", wakes: "spec.hibernated = false",
	pauses: "spec.paused = true", resumes: "spec.paused = false", changesClass: "spec.storage.storageClassName = class %d",
	growsSpec: "spec.storage.size = %d", changesConfig: "spec.etcd is revision %d", replaces: "a person declares demo-%d lost", rotates: "the authorities are to be replaced",
	decides: "the operator looks", acts: "the operator acts",
}

// String is the step's line in a story.
func (s Step) String() string {
	text := verbTexts[s.verb]
	switch s.verb {
	case catchesUp, claimsDeleted, dayPasses, setDeleted, setScaled, unmarked, rewound, reapplied, withdrawn, asks, appliedAgain, stripped, timePasses, rotates, hibernates, wakes, pauses, resumes, decides, acts:
		return text
	case writes:
		return fmt.Sprintf(text, namesOf(uint8(s.at), " and "))
	case arrives, fails, dies, hangs:
		return fmt.Sprintf(text, s.text)
	case reachesOne, missesOne:
		return fmt.Sprintf(text, s.at, s.text)
	default:
		return fmt.Sprintf(text, s.at)
	}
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

// steps gathers what may happen next.
type steps []Step

func (s *steps) add(v verb, at int, to World) {
	*s = append(*s, Step{verb: v, at: int8(at), to: to})
	(*s)[len(*s)-1].to.normalize()
}

// addTold adds a step with the text of what the operator does in it.
func (s *steps) addTold(v verb, at int, to World, text string) {
	s.add(v, at, to)
	(*s)[len(*s)-1].text = text
}

// try adds a step that changes something.
func (w *World) try(s *steps, v verb, at int, change func(*World) bool) {
	all := append(*s, Step{verb: v, at: int8(at), to: *w})
	if next := &all[len(all)-1].to; change(next) {
		next.normalize()
		*s = all
	}
}

// Steps are all that may happen next.
func (w *World) Steps() []Step { return w.steps(&steps{}) }

// steps are the same, in memory that is used again.
func (w *World) steps(s *steps) steps {
	*s = (*s)[:0]
	w.operator(s)
	w.nature(s)
	w.chance(s)
	w.replacementSteps(s)
	w.faultsOf(s)
	w.wishes(s)
	return *s
}
