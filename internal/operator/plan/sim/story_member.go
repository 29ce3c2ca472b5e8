package sim

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// toldMember is what a story says of an ordinal, and its node has no place for. See podWords and
// volumeWords for the fields.
type toldMember struct {
	pod          toldPod
	volume       toldVolume
	host, binary string
	cordoned     bool
	step         *memberapi.Step
	// made is how many seconds after all pods its claim was made.
	made int64
	// ids and volumes are how many the ordinal has had.
	ids, volumes uint8
}

// toldPod ends with the pod.
type toldPod struct {
	// These hold steps back.
	held, stays, leaving, behind, copies bool

	silent, stale, adjust, adjusting string
	outdated, hangs, emptied, early  bool
	alone                            bool
	trust                            state.Trust
	trouble, next                    *state.Problem
	// says is why etcd does not run.
	says agentSays
	// late is what the next start finds on a volume that this one has found empty.
	late *node
}

// toldVolume ends with the claim.
type toldVolume struct {
	stuck, byHand, inherited, cannotGrow, staged bool
	evidence, growing, blocks, kept              string
	size                                         int64
	ahead, whole                                 uint64
	odd, untold                                  []string
	twice, joining, hashing                      bool
	db                                           database
	// damage words what the World knows as a corrupt log.
	damage agentSays
	// other is the ID that borrowed stands for.
	other etcd.MemberID
}

type agentSays struct {
	state   memberapi.State
	reason  memberapi.Reason
	message string
}

// borrowed is the number of an ID that is not the ordinal's own: a World cannot name such a one.
const borrowed = fresh - 1

// number gives what is new a number that the ordinal never had, so that a reader can tell them apart.
func (t *toldMember) number(n *node) {
	for _, id := range []*uint8{&n.id, &n.authorized} {
		if *id == fresh {
			t.ids++
			*id = t.ids
		}
	}
	if n.volume == fresh {
		t.volumes++
		n.volume = t.volumes
	}
}

// impose keeps true what was told, perhaps before the pod ran.
func (t *toldMember) impose(n *node) {
	n.hidden, n.blocked = t.pod.silent != "", t.pod.says.state != ""
	n.joined = false // without a leader it reports as one that has just started; normalize undoes this for the others
	if t.pod.behind {
		n.log = far
	}
}

func (t *toldMember) endPod(n *node) {
	if was := t.pod.late; was != nil {
		*n = *was
		n.pod = absent
	}
	t.pod = toldPod{trouble: t.pod.next, held: t.pod.next != nil}
}

func (s *Story) tellMember(name etcd.MemberName, args []string) error {
	i := int(ordinal(name))
	if i < 0 {
		return fmt.Errorf("want one of %q", names)
	}
	for _, arg := range args {
		known := s.podWords(i)
		if key, _, _ := strings.Cut(arg, "="); known[key] == nil {
			known = s.volumeWords(i)
			s.w.claim(&s.w.nodes[i]) // what is spoken of exists
		}
		if err := known.read([]string{arg}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Story) podWords(i int) words {
	n, t := &s.w.nodes[i], &s.members[i]
	p := &t.pod
	return words{
		"silent":    &p.silent,    // why the operator does not reach its agent
		"hangs":     &p.hangs,     // its disk does not answer
		"alone":     &p.alone,     // it finds no leader
		"behind":    &p.behind,    // it lags behind the leader, until: caughtup
		"stays":     &p.stays,     // if it is deleted, until: stopped
		"outdated":  &p.outdated,  // it follows an older template
		"adjust":    &p.adjust,    // what can change on it as it runs
		"adjusting": &p.adjusting, // what its node has not done yet of that
		"trust":     &p.trust,     // how far a change of whom to trust has come
		"binary":    &t.binary,    // the release that it runs
		"on":        &t.host,      // its node
		"cordoned":  &t.cordoned,  // that takes no new pods, until: uncordoned
		"nodegone":  &n.nodeGone,  // or does not exist any more
		"removed":   &n.removed,   // its agent says so

		"caughtup":   func() { p.behind = false },
		"stopped":    func() { p.stays = false },
		"uncordoned": func() { t.cordoned = false },
		// It is kept in that state. Kubernetes says why: for good, for a while, or of the pod that comes next.
		"pod":     oneOf(podStates[:], func(state uint8) { s.holdPod(i, podState(state)) }),
		"trouble": func(why string) { p.trouble = trouble(why) },
		"passing": func(why string) { p.trouble = trouble(why); p.trouble.Transient = true },
		"next":    func(why string) { p.next = trouble(why) },
		// What of the spec it was not made from; empty: it follows the spec.
		"stale": func(what string) { p.stale, n.config = what, s.w.spec.config },
		// Neither the operator nor its peers reach it.
		"cut": func(why string) { p.silent, n.down = why, true },
		// Reason:"message". Each start finds that; only this one does; an agent that does not look twice does.
		"refuses":    func(why string) { t.refuse(n, refusal(why)) },
		"misreads":   func(why string) { t.volume.damage, n.written = refusal(why), true; n.start() },
		"incomplete": func(why string) { p.says = refusal(why) },
		"starting":   func(why string) { p.says = agentSays{state: memberapi.StateStarting, message: why} },
		// Its database came from the leader, and nobody has written since.
		"idle": func() { s.w.options.Idle, n.unapplied = true, true },
		// It is being defragmented.
		"copies": parsed(func(does bool) { p.copies, n.copying = does, does }),
		// Clients are about to be sent elsewhere, or have been.
		"leaving": func() { p.leaving, n.clients = true, leaving },
		"gone":    func() { n.clients = gone },
		// What hinders it ends.
		"free": func() { t.free(n) },
		// It is gone with claim and volume.
		"lost": func() { n.pod, n.claim, p.held, t.volume = absent, noClaim, false, toldVolume{}; n.forgetDeleted() },
	}
}

func (s *Story) holdPod(i int, state podState) {
	n := &s.w.nodes[i]
	if n.pod == absent {
		n.podUID, n.config = fresh, s.w.spec.config
	}
	if state == running {
		s.w.claim(n)
	}
	n.pod, s.members[i].pod.held = state, true
}

func refusal(value string) agentSays {
	reason, message, _ := strings.Cut(value, ":")
	return agentSays{memberapi.StateRefused, memberapi.Reason(reason), message}
}

func (t *toldMember) refuse(n *node, says agentSays) {
	switch says.reason {
	case memberapi.ReasonCorruptWAL, memberapi.ReasonCorruptDatabase, memberapi.ReasonDataLost:
		t.volume.damage, n.data = says, corrupt
		n.start()
	case memberapi.ReasonCopiedVolume:
		t.pod.says, n.foreign = says, max(n.foreign, ofPeer)
	default:
		t.pod.says = says
	}
}

func (t *toldMember) free(n *node) {
	t.pod = toldPod{}
	n.down, n.removed, n.found = false, false, 0
	if n.data == corrupt {
		n.data = data
	}
}

func (s *Story) volumeWords(i int) words {
	n, t := &s.w.nodes[i], &s.members[i]
	v := &t.volume
	another := func() { n.wiped(); n.volume = fresh }
	return words{
		"byhand":     &v.byHand,                                        // a person made its claim
		"inherited":  &v.inherited,                                     // its claim is older than the EtcdCluster, and has no annotations
		"made":       &t.made,                                          // its claim, so many seconds after the pods
		"joining":    &v.joining,                                       // its claim says that it was given to a learner
		"hashing":    &v.hashing,                                       // it still reads its keys for a comparison
		"cannotgrow": &v.cannotGrow,                                    // its StorageClass does not allow it
		"size":       &v.size,                                          // what its claim requests, in bytes
		"growing":    &v.growing,                                       // what of that is not done yet
		"blocks":     func(why string) { v.blocks, t.step = why, nil }, // a step to another release line
		"ahead":      &v.ahead,                                         // its log has so many entries more than others
		"whole":      &v.whole,                                         // up to which index its database can be read, whatever it refuses
		"odd":        &v.odd,                                           // the compactions (100) and comparisons (r1) at which its keys differ
		"untold":     &v.untold,                                        // those of which it has no result
		"twice":      &v.twice,                                         // it tells each result twice
		"db":         v.db.tell,                                        // MiB: size/in use/quota[/in use once it is compacted]
		// Its last defragmentation took so many seconds, or failed.
		"copied": parsed(func(seconds float64) { v.db.last = &memberapi.Defragmentation{Seconds: seconds} }),
		"failed": func(why string) { v.db.last = &memberapi.Defragmentation{Error: why} },
		// Kubernetes says that the volume is gone for good.
		"evidence": func(what string) { v.evidence, n.stranded = what, true },
		// It has another volume, empty; one start finds it so; the next one finds all; that was a moment ago.
		"newvolume": another,
		"emptied":   func() { t.pod.emptied = true; another() },
		"late":      func() { was := *n; t.pod.emptied, t.pod.late = true, &was; another() },
		"early":     &t.pod.early,
		// Its ID cannot be read.
		"unidentified": func() { n.volume = 0 },
		// What lies on it; the bootstrap that it remembers; the member that it is: a101, or d01/d0101 of another cluster.
		"contents":   oneOf(contentNames[:], func(c uint8) { n.data = contents(c) }),
		"authorized": oneOf(tokens[:], func(token uint8) { s.foundedUnder(i, token, false) }),
		"formed":     oneOf(tokens[:], func(token uint8) { s.foundedUnder(i, token, true) }),
		"holds": func(id string) error {
			n.data, n.authorized, n.token, n.founder, n.told = data, borrowed, s.w.bootstrap.formed, false, true
			id, other := strings.CutPrefix(id, otherCluster.String()+"/")
			if other {
				n.foreign = ofOtherCluster
			}
			return assign(&v.other, id)
		},
		// Its claim is being deleted (leaving), or will not go when it is (stuck).
		"claim": func(how string) error {
			return words{"leaving": func() { n.claim = deleting }, "stuck": &v.stuck}.read([]string{how})
		},
		// Its claim bears the mark of that cluster; no annotations; those of that member's claim.
		"marked":       parsed(func(id etcd.ClusterID) { n.marked, n.mark = tokenOf(id), n.authorized }),
		"unmarked":     func() { n.marked, n.mark = 0, 0 },
		"copied-marks": parsed(func(id etcd.MemberID) { n.marked, n.mark, v.other = s.w.bootstrap.formed, borrowed, id }),
	}
}

// foundedUnder makes a volume one of the bootstrap of that token. Its member has the token's number,
// as those of t1 have anyway.
func (s *Story) foundedUnder(i int, token uint8, formed bool) {
	n := &s.w.nodes[i]
	n.data, n.log, n.authorized, n.token, n.founder, n.told = data, current, token, token, true, formed
	s.members[i].ids, s.w.bootstrap.grants = max(s.members[i].ids, token), max(s.w.bootstrap.grants, token)
}
