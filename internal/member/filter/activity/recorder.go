// Package activity counts the recent load of a member by client and by prefix of the keys, in bounded memory.
package activity

import (
	"iter"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/load"
)

// period is the time for which one generation of tables counts. A report covers the current generation and the previous one.
const period = 5 * time.Second

// Entry is some load with its origin.
type Entry struct {
	Client Client
	// Prefix is common to all keys that the load concerns. It is nil if that concerns no key.
	Prefix []byte
	load.Figures
}

// generation holds the load since its start.
type generation struct {
	start    time.Time
	clients  table[Client]
	prefixes table[prefix]
}

func (g *generation) add(e *Entry) {
	g.clients.add(e.Client, e.Figures)
	if e.Prefix != nil {
		g.prefixes.add(newPrefix(e.Prefix), e.Figures)
	}
}

// Recorder holds the recent load. It is safe for concurrent use.
type Recorder struct {
	mu                sync.Mutex
	current, previous generation
}

// NewRecorder returns a Recorder that counts from now on. The caller must call Expire about every second.
func NewRecorder(now time.Time) *Recorder {
	return &Recorder{current: generation{start: now}, previous: generation{start: now}}
}

// Add counts load. It keeps no reference to the entry.
func (r *Recorder) Add(e *Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.current.add(e)
}

// Expire drops the load that is no longer recent.
func (r *Recorder) Expire(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.current.start) >= period {
		r.current, r.previous = generation{start: now}, r.current
	}
}

// Viewer says what the caller of Report may know.
type Viewer struct {
	SeesAddressesOf func(user string) bool
	MayRead         func(prefix []byte) bool
}

// Report returns the recent load as rates, together with the open watches.
func (r *Recorder) Report(now time.Time, watches iter.Seq[Entry], viewer Viewer) load.Report {
	sum := r.sumGenerations()
	for watch := range watches {
		sum.add(&watch)
	}
	for level := maxLevel; level > 1; level-- { // A folder says more than many keys with little load.
		sum.prefixes.fold(level)
	}
	sum = sum.visibleTo(viewer)

	var report load.Report
	seconds := max(1, now.Sub(sum.start).Seconds())
	for client, figures := range sum.clients.all() {
		report.Clients = append(report.Clients, load.Client{User: client.User, Address: client.Address, Figures: figures.Per(seconds)})
	}
	for p, figures := range sum.prefixes.all() {
		report.Prefixes = append(report.Prefixes, load.Prefix{Prefix: []byte(p), Figures: figures.Per(seconds)})
	}
	return report
}

func (r *Recorder) sumGenerations() *generation {
	r.mu.Lock()
	defer r.mu.Unlock()

	sum := &generation{start: r.previous.start}
	for _, g := range []*generation{&r.previous, &r.current} {
		sum.clients.merge(&g.clients)
		sum.prefixes.merge(&g.prefixes)
	}
	return sum
}

// visibleTo returns a copy in which the rows that the viewer may not know are part of the top level.
func (g *generation) visibleTo(viewer Viewer) *generation {
	visible := &generation{start: g.start}
	for client, figures := range g.clients.all() {
		if !viewer.SeesAddressesOf(client.User) {
			client = client.parent()
		}
		visible.clients.add(client, figures)
	}
	for p, figures := range g.prefixes.all() {
		if p != "" && !viewer.MayRead([]byte(p)) {
			p = ""
		}
		visible.prefixes.add(p, figures)
	}
	return visible
}
