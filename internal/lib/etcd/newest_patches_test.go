//go:build goproxy

package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestEtcdPatchesAreNewest verifies that releases.txt publishes the newest patch of each supported line. Its result changes without a commit,
// so only `make check-etcd-patches` runs it.
func TestEtcdPatchesAreNewest(t *testing.T) {
	upstream, err := listUpstreamReleases(t)
	if err != nil {
		t.Fatal(err)
	}
	if err := checkPatches(PublishedReleases(), upstream); err != nil {
		t.Error(err)
	}

	t.Run("an old list fails", func(t *testing.T) {
		old := mustParseReleases("3.5.35 published\n3.6.16 published\n3.7.2 published\n3.7.3 published")
		got := fmt.Sprint(checkPatches(old.published, upstream))
		for _, line := range []string{"3.5", "3.6", "3.7"} {
			if strings.Count(got, "make etcd-release ETCD_VERSION="+line+".") != 1 {
				t.Errorf("want one advice for %s, got: %s", line, got)
			}
		}
	})
	t.Run("no answer fails", func(t *testing.T) {
		for _, proxy := range []string{"off", "http://127.0.0.1:1", "file://" + t.TempDir()} {
			t.Setenv("GOPROXY", proxy)
			if upstream, err := listUpstreamReleases(t); err == nil && checkPatches(PublishedReleases(), upstream) == nil {
				t.Errorf("the check passes with GOPROXY=%s", proxy)
			}
		}
	})
}

// listUpstreamReleases asks the Go module proxy for etcd's releases. It omits pre-releases.
func listUpstreamReleases(t *testing.T) (upstream []Version, err error) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "go", "list", "-m", "-versions", "go.etcd.io/etcd/server/v3")
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "GOWORK=off", "GOFLAGS=")
	output, err := cmd.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("the Go module proxy did not list etcd's releases; check GOPROXY, and try again: %w\n%s", err, output)
	}
	for field := range strings.FieldsSeq(string(output)) {
		if v, err := ParseVersion(strings.TrimPrefix(field, "v")); err == nil && field == "v"+v.String() {
			upstream = append(upstream, v)
		}
	}
	return upstream, nil
}

// checkPatches compares the newest patch of each line in published, which is ascending, with upstream.
func checkPatches(published, upstream []Version) (err error) {
	for i, ours := range published {
		if i+1 < len(published) && published[i+1].Line() == ours.Line() {
			continue
		}
		if !slices.Contains(upstream, ours) {
			return fmt.Errorf("the Go module proxy does not list etcd %s, so its answer is incomplete; check GOPROXY and releases.txt", ours)
		}
		patches := slices.DeleteFunc(slices.Clone(upstream), func(v Version) bool { return v.Line() != ours.Line() })
		if newest := slices.MaxFunc(patches, Version.Compare); newest != ours {
			err = errors.Join(err, fmt.Errorf("etcd has released %s, but releases.txt ends at %s; run: make etcd-release ETCD_VERSION=%[1]s", newest, ours))
		}
	}
	return err
}
