package health

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

const quotaSample = "etcd_server_quota_backend_bytes 1\n"

func TestParseUserLoad(t *testing.T) {
	got := ParseMetrics(strings.NewReader(quotaSample + `quorate_member_user_requests_total{user="a"} 7
quorate_member_user_written_bytes_total{user="a"} 1.5e+06
quorate_member_user_read_bytes_total{user="a"} 9
quorate_member_user_request_seconds_total{user="a"} 5e-05
quorate_member_user_refusals_total{check="one",user="a"} 1
quorate_member_user_refusals_total{check="two",user="a"} 2
quorate_member_user_watches{user="\"} \\\né"} 4
quorate_member_user_watches{user="negative"} -1
quorate_member_user_watches{user="not a number"} NaN
quorate_member_user_refusals_total{check="one",user="a"} 1e308
quorate_member_user_watches{user="` + strings.Repeat("n", maxNameBytes+1) + `"} 1
`)).Users
	want := map[string]UserLoad{"a": {Seconds: 5e-5, Requests: 7, ReadBytes: 9, WrittenBytes: 1.5e6, Refusals: 3, CountsReads: true}, "\"} \\\né": {Watches: 4}}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestParseManyUsers verifies that the most series of a real member fit beside etcd's own, and that further names are dropped.
func TestParseManyUsers(t *testing.T) {
	for _, c := range []struct{ users, seriesPerUser, want int }{{602, 30, 602}, {5000, 1, maxUsers}} {
		var text strings.Builder
		text.WriteString(quotaSample + strings.Repeat("# etcd's metrics\n", 60_000))
		for i := range c.users * c.seriesPerUser {
			fmt.Fprintf(&text, "quorate_member_user_refusals_total{check=\"%024d\",user=\"%064d\"} 1.234567e+06\n", i/c.users, i%c.users)
		}
		if got := len(ParseMetrics(strings.NewReader(text.String())).Users); got != c.want {
			t.Errorf("%+v: got %d users from %d bytes", c, got, text.Len())
		}
	}
}
