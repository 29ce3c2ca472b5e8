package etcdsettings

import (
	"reflect"
	"testing"
)

func TestTranslate(t *testing.T) {
	t.Parallel()
	type flags = map[string]string
	for _, tc := range []struct {
		line     string
		in, want flags
	}{
		{"3.5", flags{"corrupt-check-time": "4h", "feature-gates": "LeaseCheckpoint=true"}, flags{"experimental-corrupt-check-time": "4h"}},
		{"3.6", flags{"experimental-corrupt-check-time": "4h", "experimental-initial-corrupt-check": "true"}, flags{"corrupt-check-time": "4h"}},
		{"3.6", flags{"feature-gates": "LeaseCheckpoint=true, PriorityRequest=true,Typo=true"}, flags{"feature-gates": "LeaseCheckpoint=true,Typo=true"}},
		{"3.6", flags{"feature-gates": "FastLeaseKeepAlive=false"}, nil},
		{"3.6", flags{"max-txn-ops": "256", "typo": "1"}, flags{"max-txn-ops": "256", "typo": "1"}},
	} {
		if got := Translate(tc.in, tc.line); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%v in %s: %#v, want %#v", tc.in, tc.line, got, tc.want)
		}
	}
}
