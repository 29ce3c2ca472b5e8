package filter

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// listExecutions returns each sequence of operations that a transaction can perform.
func listExecutions(txn *pb.TxnRequest) (all [][]*pb.RequestOp) {
	for _, branch := range etcdrpc.BranchesOf(txn) {
		executions := [][]*pb.RequestOp{nil}
		for _, op := range branch {
			tails, heads := [][]*pb.RequestOp{{op}}, executions
			if op.GetRequestTxn() != nil {
				tails = listExecutions(op.GetRequestTxn())
			}
			executions = nil
			for _, head := range heads {
				for _, tail := range tails {
					executions = append(executions, slices.Concat(head, tail))
				}
			}
		}
		all = append(all, executions...)
	}
	return all
}

// TestPutsAgainstDeletes compares the check with its definition, so that it refuses neither too little nor too much.
func TestPutsAgainstDeletes(t *testing.T) {
	g, refused := newGenerator(nil), 0
	for range 20000 {
		txn, want := g.txn(3), false
		for _, execution := range listExecutions(txn) {
			for _, a := range execution {
				for _, b := range execution {
					if put, d := a.GetRequestPut(), b.GetRequestDeleteRange(); put != nil && d != nil {
						order := bytes.Compare(put.Key, d.Key)
						want = want || len(d.RangeEnd) == 0 && order == 0 || order >= 0 && (string(d.RangeEnd) == "\x00" || bytes.Compare(put.Key, d.RangeEnd) < 0)
					}
				}
			}
		}
		if err := new(Filter).checkPutsAgainstDeletes(&request{message: txn}); (err != nil) != want {
			t.Fatalf("got %v for %v", err, txn)
		} else if want {
			refused++
		}
	}
	if refused < 1000 {
		t.Errorf("only %d transactions overlap", refused)
	}
}

func TestLimitedJSON(t *testing.T) {
	for name, c := range map[string]struct {
		body     string
		isStream bool
		want     error
	}{
		"many messages on a stream":  {strings.Repeat(`{"a":["\\","}"]}`+"\n", 100), true, nil},
		"many messages in a request": {strings.Repeat(`{"key":"value"}`, 100), false, rpctypes.ErrGRPCRequestTooLarge},
		"braces in a string":         {`{"a":"\"` + strings.Repeat("}{", 200), true, rpctypes.ErrGRPCRequestTooLarge},
		"line breaks":                {"{" + strings.Repeat("\n", 300), true, rpctypes.ErrGRPCRequestTooLarge},
		"depth":                      {strings.Repeat("[", maxJSONDepth+1), true, rpctypes.ErrGRPCTooManyOps},
		"values":                     {"[" + strings.Repeat("0,", 70), true, rpctypes.ErrGRPCTooManyOps},
	} {
		body := io.NopCloser(iotest.HalfReader(strings.NewReader(c.body)))
		_, err := io.ReadAll(&limitedJSON{ReadCloser: body, call: &membudget.Call{}, refuse: func(error) {}, maxBytes: 200, maxValues: 60, isStream: c.isStream})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestLabelsAreBounded(t *testing.T) {
	var table loadTable
	labels := map[string]bool{table.find(&authn.Caller{Name: "\xff"}).label: true}
	for i := range 2 * maxUserLabels {
		labels[table.find(&authn.Caller{Name: fmt.Sprint("certificate-", i)}).label] = true
	}
	if len(labels) > maxUserLabels+1 || len(table.byName) > maxUserLabels+1 {
		t.Errorf("%d labels for %d names", len(labels), len(table.byName))
	}
	if table.find(&authn.Caller{Name: "a", Authenticated: true}) == table.find(&authn.Caller{Name: "b", Authenticated: true}) {
		t.Error("two users share their rate limits")
	}
	table.retain(func(string) bool { return false })
	if requestsTotal.DeleteLabelValues("certificate-0") || table.find(&authn.Caller{Name: "new"}).label != "new" {
		t.Error("names that are not users keep their labels")
	}
}

func newRootCall(t *testing.T, f *Filter) *membudget.Call {
	return &membudget.Call{Context: t.Context(), Caller: authn.Caller{Account: authn.Account{IsRoot: true}, State: f.Auth.State()}}
}

// TestWatchIDReuse plays the responses that a slow client gets if it cancels a compacted watch and reuses its ID.
func TestWatchIDReuse(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		f, event := New(e.Server, Config{Member: healthyMember{}}), []*mvccpb.Event{{}}
		s := &stream{filter: f, call: &membudget.Call{}, opening: f.newRequest(newRootCall(t, f), etcdrpc.WatchMethod, nil), reads: map[int64]openRead{}}
		s.pending = []openRead{{keys: etcdrpc.KeyRange{Key: []byte("first")}}, {keys: etcdrpc.KeyRange{Key: []byte("second")}}}
		for _, response := range []*pb.WatchResponse{{Created: true}, {Canceled: true}, {Created: true}, {Canceled: true, CompactRevision: 5}, {Events: event}} {
			if response.WatchId = 7; !s.trackWatch(response) {
				t.Fatalf("%v ends the stream", response)
			}
		}
		if string(s.reads[7].keys.Key) != "second" {
			t.Errorf("the open watches are %v", s.reads)
		}
		if s.trackWatch(&pb.WatchResponse{WatchId: 8, Events: event}) {
			t.Error("the event of an unknown watch is sent")
		}
	})
}

func TestWatchFiltersAreDeduplicated(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		f := New(e.Server, Config{Member: healthyMember{}})
		create := &pb.WatchCreateRequest{Filters: slices.Repeat([]pb.WatchCreateRequest_FilterType{1, 99, 0}, 1000)}
		message := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
		must(t, f.admit(f.newRequest(newRootCall(t, f), etcdrpc.WatchMethod, message)))
		if !slices.Equal(create.Filters, []pb.WatchCreateRequest_FilterType{0, 1}) {
			t.Errorf("etcd gets %d filters", len(create.Filters))
		}
	})
}

// TestPutsAreCounted fails if a release of etcd changes the metric from which the estimates of reads grow.
func TestPutsAreCounted(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		f := New(e.Server, Config{Member: healthyMember{}})
		before := f.describeDatabase()
		_, err := pb.NewKVClient(e.conn).Put(t.Context(), &pb.PutRequest{Key: []byte("k"), Value: make([]byte, 1<<20)})
		must(t, err)

		if after := f.describeDatabase(); after.PutBytes-before.PutBytes < 1<<20 {
			t.Errorf("a put has changed %+v to %+v", before, after)
		}
	})
}
