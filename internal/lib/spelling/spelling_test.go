package spelling

import "testing"

func TestFindIntended(t *testing.T) {
	t.Parallel()
	names := []string{"demo", "production", "shard-1", "nightly-202611280300", "eu", "cache-a", "cache-b"}
	for typed, want := range map[string]string{
		"dmeo": "demo", "prodution": "production", "productions": "production", "shrad-1": "shard-1",
		"demo": "", "staging": "", "us": "", "shard-2": "", "nightly-202611270300": "", "cache-c": "", "": "",
	} {
		if got := FindIntended(typed, names); got != want {
			t.Errorf("%q: got %q, want %q", typed, got, want)
		}
	}
}
