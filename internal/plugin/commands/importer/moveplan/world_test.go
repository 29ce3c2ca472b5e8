package moveplan_test

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

// world is a system and the commands that run on it. It is a comparable value. It models no decision of a command: those come from
// the real Start, Next, After and Observe.
type world struct {
	system
	runs [2]run
}

// system is a source, and the targets of two names.
type system struct {
	source  source
	targets [2]target
	// lastID is the ID of the newest cluster. IDs count from 1.
	lastID etcd.Fence
	// acknowledged is the revision of the last write that a client was told about.
	acknowledged int64
}

// The indexes of system.targets.
const (
	demo = iota
	other
)

type sourceKind string

const (
	statefulSet sourceKind = "statefulset"
	// withoutVolumes loses its data when it stops, and its spec shows that. losesData does so without a sign.
	withoutVolumes sourceKind = "without-volumes"
	losesData      sourceKind = "loses-data"
	external       sourceKind = "external"
)

type source struct {
	kind sourceKind

	claim      moveplan.Claim
	claimName  int
	generation int64
	// isStopped is the spec, which isRunning follows.
	isStopped, isRunning bool
	services             services

	hasData  bool
	revision int64
	auth     etcd.AuthVersion
	// fences has a bit for each ID.
	fences uint8
}

type services struct{ leadToTarget, keepUnreadyPods bool }

// target is everything that has one name.
type target struct {
	// id is zero if the EtcdCluster does not exist.
	id                     etcd.Fence
	record                 moveplan.Record
	oldNames               moveplan.OldNames
	isRehearsed, isOpening bool
	// hasPods outlasts the EtcdCluster for a while.
	hasPods bool
	volumes volumes
	// saved is the record in the move's Secret.
	saved moveplan.Record
}

type volumes struct {
	// owner is the ID of the cluster that has created them, whose fence the copy has until it is open.
	owner etcd.Fence
	// revision is zero without the last copy.
	revision int64
	isOpen   bool
}

const firstRevision = 5

func newWorld(kind sourceKind) world {
	return world{system: system{source: source{kind: kind, isRunning: true, hasData: true, revision: firstRevision}, acknowledged: firstRevision}}
}

func (s source) hasFence(fence etcd.Fence) bool { return s.fences&(1<<fence) != 0 }

func (s source) acceptsWrites() bool { return s.isRunning && s.fences == 0 }

func (t target) acceptsWrites() bool { return t.hasPods && t.volumes.isOpen }

func (s source) describe(name int) moveplan.Source {
	if s.kind == external {
		return moveplan.Source{Control: moveplan.External}
	}
	return moveplan.Source{
		Control: moveplan.Managed, Claim: s.claim, ClaimNamesTarget: s.claim.Fence != 0 && s.claimName == name, Generation: s.generation,
		IsStopped: s.isStopped, IsDown: s.isStopped && !s.isRunning, CannotRestart: s.kind == withoutVolumes,
		AwaitsReadiness: s.claim.Canceled && !s.acceptsWrites(),
	}
}

func (s source) inspect(own etcd.Fence) moveplan.Inspection {
	if !s.isRunning {
		return moveplan.Inspection{IsDone: true}
	}

	inspection := moveplan.Inspection{IsDone: true, HasAnswered: true, HasFence: s.hasFence(own), Revision: s.revision, Auth: s.auth}
	for fence := etcd.Fence(1); fence < 8; fence++ {
		if fence != own && s.hasFence(fence) {
			inspection.OtherFence = fence
		}
	}
	return inspection
}

// describe gives a cluster on kept volumes the record of the claim, as the command does.
func (t target) describe(source moveplan.Source) moveplan.Target {
	if t.id == 0 {
		return moveplan.Target{HasPods: t.hasPods}
	}

	isFenced := !t.volumes.isOpen
	if t.record.Fence == 0 && isFenced && source.ClaimNamesTarget && source.Claim.Fence == t.volumes.owner {
		t.record = source.Claim.Record()
	}
	return moveplan.Target{
		ID: t.id, Record: t.record, IsOpening: t.isOpening, IsOpen: t.volumes.isOpen, HasOperator: true, AwaitsMove: isFenced,
		IsRehearsed: t.isRehearsed && t.volumes.revision == 0, HasStarted: t.volumes.revision != 0, Revision: t.volumes.revision,
		HasPods: t.hasPods, OldNames: t.oldNames,
	}
}

// event changes the world, and reports whether it could happen.
type event func(*world) bool

type namedEvent struct {
	name  string
	apply event
}

// progress is what Kubernetes and the operator do by themselves.
var progress = []namedEvent{
	{"the source's pods follow its spec", followSpec},
	{"the operator advances demo", func(w *world) bool { return w.advanceTarget(demo) }},
	{"the operator advances other", func(w *world) bool { return w.advanceTarget(other) }},
}

func followSpec(w *world) bool {
	s := &w.source
	if s.kind == external || s.isRunning != s.isStopped {
		return false
	}

	if s.isRunning = !s.isStopped; s.isStopped && s.kind != statefulSet {
		s.hasData, s.revision, s.fences, s.auth = false, 1, 0, etcd.AuthVersion{}
	}
	return true
}

func (w *world) advanceTarget(name int) bool {
	t, before := &w.targets[name], w.targets[name]
	switch {
	case t.id == 0:
		t.hasPods = false
	case t.volumes.revision == 0 && !t.isRehearsed:
		t.isRehearsed = true
	case t.volumes.revision == 0 && w.source.isRunning && w.source.hasFence(t.id):
		t.volumes.revision = w.source.revision
	case t.isOpening && t.record.Revision == t.volumes.revision:
		t.volumes.isOpen = true
	}
	return *t != before
}

// settle lets Kubernetes and the operator finish, and reports whether they have done anything.
func (w *world) settle() (hasChanged bool) {
	for _, e := range progress {
		for e.apply(w) {
			hasChanged = true
		}
	}
	return hasChanged
}

// write is a client that writes to whichever side accepts it. An etcd that has started empty counts revisions too.
func write(w *world) bool {
	for name, t := range w.targets {
		if t.acceptsWrites() {
			w.targets[name].volumes.revision++
			w.acknowledged = t.volumes.revision + 1
			return true
		}
	}
	if !w.source.acceptsWrites() {
		return false
	}

	if w.source.revision++; w.source.hasData {
		w.acknowledged = w.source.revision
	} else {
		w.source.revision = max(w.source.revision, w.acknowledged)
	}
	return true
}

func disarm(w *world) bool {
	hadFence := w.source.isRunning && w.source.fences != 0
	if hadFence {
		w.source.fences = 0
	}
	return hadFence
}

func deleteTarget(w *world) bool {
	t := &w.targets[demo]
	existed := t.id != 0
	*t = target{hasPods: t.hasPods, volumes: t.volumes, saved: t.saved}
	return existed
}

// recreateTarget applies the EtcdCluster again, without spec.bootstrap.
func recreateTarget(w *world) bool {
	t := &w.targets[demo]
	if t.id != 0 || t.volumes.revision == 0 {
		return false
	}

	w.lastID++
	t.id, t.hasPods = w.lastID, true
	return true
}

// redeploy is `helm upgrade` of the old release.
func redeploy(w *world) bool {
	s := &w.source
	if s.kind == external || !s.isStopped {
		return false
	}

	s.isStopped, s.services = false, services{}
	s.generation++
	return true
}

func setExternalRunning(isRunning bool) event {
	return func(w *world) bool {
		isChange := w.source.kind == external && w.source.isRunning != isRunning
		if isChange {
			w.source.isRunning = isRunning
		}
		return isChange
	}
}

// findViolation returns the promise that the world breaks, or "".
func (w *world) findViolation() string {
	writable, isKept := 0, w.source.hasData && w.source.revision == w.acknowledged
	if w.source.acceptsWrites() {
		writable++
	}
	if w.source.acceptsWrites() && w.source.hasData && !isKept {
		return "the source accepts writes, and lacks an acknowledged one"
	}

	for _, t := range w.targets {
		hasAllWrites := t.volumes.revision == w.acknowledged
		if t.acceptsWrites() {
			writable++
		}
		if t.acceptsWrites() && !hasAllWrites {
			return "a target accepts writes, and lacks an acknowledged one"
		}
		isKept = isKept || hasAllWrites
	}

	switch {
	case writable > 1:
		return "two sides accept writes"
	case !isKept:
		return "the last copy is deleted"
	}
	return ""
}

// isServing reports whether a side with all data accepts writes.
func (w *world) isServing() bool {
	return w.source.acceptsWrites() && w.source.hasData || w.targets[demo].acceptsWrites() || w.targets[other].acceptsWrites()
}
