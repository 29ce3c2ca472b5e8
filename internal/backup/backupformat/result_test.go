package backupformat

import (
	"encoding/json"
	"reflect"
	"testing"
)

// TestResultKeepsItsJSON verifies the keys with which Jobs of other releases report each operation, in both directions.
func TestResultKeepsItsJSON(t *testing.T) {
	m := &Manifest{Name: "prod/demo/a.u1"}
	text, _ := json.Marshal(m)
	manifest := `"manifest":` + string(text)

	for operation, c := range map[string]struct {
		result Result
		text   string
	}{
		"failure": {
			Result{Reason: Damaged, Message: "m", Advice: []string{"a"}, Choice: &Choice{MovedTo: "a/b"}, Warning: "w", Location: "l", PeakBytes: 1},
			`{"reason":"Damaged","message":"m","advice":["a"],"choice":{"movedTo":"a/b"},"warning":"w","location":"l","peakBytes":1}`,
		},
		"save": {Result{Save: SaveResult{Manifest: m, Existing: true, NameReused: true}}, `{` + manifest + `,"existing":true,"nameReused":true}`},
		"find": {Result{Find: FindResult{Manifest: m}}, `{` + manifest + `}`},
		"read": {
			Result{Fetch: FetchResult{Manifest: m, Key: "k", Plain: &Content{1, "ab"}, Point: &Point{Revision: 2}, Kept: true, VerifiedSegments: 3}},
			`{` + manifest + `,"key":"k","plain":{"size":1,"sha256":"ab"},"point":{"revision":2,"time":"0001-01-01T00:00:00Z"},"kept":true,"verifiedSegments":3}`,
		},
		"send": {Result{Fetch: FetchResult{StoreEmpty: true, LookAlikes: LookAlikes{HasOthers: true}}}, `{"storeEmpty":true,"lookAlikes":{"hasOthers":true}}`},
		"check": {
			Result{Check: CheckResult{
				Recovery: &Recovery{Backup: "b"}, Missing: []int{0}, Unreadable: 1, UnknownFormat: 2, UnknownSegments: 3, ExpiredSegments: 4, Cleaned: 5,
			}},
			`{"recovery":{"backup":"b"},"missing":[0],"unreadable":1,"unknownFormat":2,"unknownSegments":3,"expiredSegments":4,"cleaned":5}`,
		},
		"witness": {Result{Witness: WitnessResult{Testimony: &Testimony{}}}, `{"testimony":{}}`},
	} {
		if got := string(c.result.Encode()); got != c.text {
			t.Errorf("%s: encoded %s, want %s", operation, got, c.text)
		}

		want := c.result
		if want.Save.Manifest != nil || want.Find.Manifest != nil || want.Fetch.Manifest != nil {
			want.Save.Manifest, want.Find.Manifest, want.Fetch.Manifest = m, m, m
		}
		if got, err := DecodeResult([]byte(c.text)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: decoded %+v (%v), want %+v", operation, got, err, want)
		}
	}
}
