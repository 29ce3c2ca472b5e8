package timeline

import (
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

type ids = []etcd.ClusterID

// TestForks follows data through an in-place restore of an older backup, two recoveries and a disaster.
func TestForks(t *testing.T) {
	empty := Origin{}.Begin(1, 0)
	abandoned := Origin{Parent: &empty, MinRevision: 100, FromSurvivor: true}.Begin(2, 7)
	restored := Origin{Parent: &empty, MinRevision: 200, Replaces: abandoned.WithSuperseded()}.Begin(3, 5)
	once := Origin{Parent: &restored, MinRevision: 300, FromSurvivor: true}.Begin(4, 210)
	twice := Origin{Parent: &once, MinRevision: 400, FromSurvivor: true, Request: Request{Name: "back"}}.Begin(5, 310)
	disaster := Origin{Parent: &twice, MinRevision: 500}.Begin(6, 900)
	drill := Origin{Parent: &twice}.Begin(7, 410)

	want := Record{
		ID: 5, Lineage: 1, Ancestors: ids{4, 3, 1}, Recoveries: 2, Replaced: ids{2, 1}, ForkRevision: 310, FirstRevision: 400, Request: Request{Name: "back"},
	}
	if !reflect.DeepEqual(twice, want) {
		t.Errorf("got %+v, want %+v", twice, want)
	}
	if empty.FirstRevision != 1 || drill.FirstRevision != 410 || disaster.FirstRevision <= 900 {
		t.Errorf("first revisions: empty %d, drill %d, data above the floor %d", empty.FirstRevision, drill.FirstRevision, disaster.FirstRevision)
	}
	for _, r := range []Record{empty, abandoned, restored, once, twice, disaster, drill} {
		if twice.Supersedes(r.ID) != (r.ID < 5) || twice.RecoveredFrom(r.ID) != (r.ID == 3 || r.ID == 4) || disaster.RecoveredFrom(r.ID) {
			t.Errorf("timeline %s has a wrong relation to later ones", r.ID)
		}
		if again := r.Origin().Begin(r.ID, r.ForkRevision); r.Validate() != nil || !reflect.DeepEqual(again, r) {
			t.Errorf("%+v (%v) is resumed as %+v", r, r.Validate(), again)
		}
	}
}

func TestRecordIsBounded(t *testing.T) {
	r := Origin{}.Begin(1, 0)
	for range 3 * MaxAncestors {
		r = Origin{Parent: &r, Replaces: r.WithSuperseded(), FromSurvivor: true}.Begin(r.ID+1, 1)
	}
	if r.Validate() != nil || r.Lineage != 1 || !r.RecoveredFrom(r.ID-MaxAncestors) {
		t.Errorf("%+v: %v", r, r.Validate())
	}
	for name, damage := range map[string]func(*Record){
		"no ID":     func(r *Record) { r.ID = 0 },
		"cycle":     func(r *Record) { r.ID-- },
		"long list": func(r *Record) { r.Replaced = make(ids, MaxAncestors+1) },
		"long name": func(r *Record) { r.Request.Name = strings.Repeat("x", maxNameLength+1) },
		"backwards": func(r *Record) { r.ForkRevision = r.FirstRevision + 1 },
	} {
		damaged := r
		if damage(&damaged); damaged.Validate() == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestMinRevision(t *testing.T) {
	now := epoch.Add(time.Hour)
	for name, c := range map[string]struct {
		now         time.Time
		known, want int64
	}{
		"nothing is known":   {now, 0, 360_000_000},
		"the same second":    {now.Add(time.Second / 2), 360_000_007, 360_050_000},
		"below 10^14":        {epoch.AddDate(30, 0, 0), 0, 94_668_480_000_000},
		"the clock is late":  {now, 500_000_000, 506_000_000},
		"the clock is unset": {time.Unix(0, 0), 0, 6_000_000},
		"no overflow":        {now, math.MaxInt64, math.MaxInt64/2 + 6_000_000},
	} {
		if got := MinRevision(c.now, c.known); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
