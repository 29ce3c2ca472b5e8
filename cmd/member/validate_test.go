package main

import (
	"bytes"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

func TestValidate(t *testing.T) {
	t.Parallel()
	version := etcdline.BinaryVersion().String()
	for name, c := range map[string]struct {
		args        []string
		wantMessage string // substring of the error; empty if the settings are valid
	}{
		"nothing set":           {},
		"good settings":         {args: []string{"--etcd=snapshot-count=5000", "--etcd=election-timeout=2000", "--etcd=log-level=warn"}},
		"all that run takes":    {args: []string{"--name=demo-0", "--namespace=ns", "--plaintext=WithPassword", "--etcd=max-txn-ops=200"}},
		"unknown":               {[]string{"--etcd=no-such-setting=1"}, "etcd " + version + ` has no setting "no-such-setting"`},
		"Quorate's own":         {[]string{"--etcd=data-dir=/elsewhere"}, "set by Quorate"},
		"the v2 API":            {[]string{"--etcd=enable-v2=true"}, "set by Quorate"},
		"no such gate":          {[]string{"--etcd=feature-gates=NoSuchGate=true"}, "feature-gates"},
		"not a URL":             {[]string{"--etcd=cors=://no-scheme"}, "cors"},
		"no value":              {[]string{"--etcd=snapshot-count"}, "want KEY=VALUE"},
		"not a number":          {[]string{"--etcd=quota-backend-bytes=much"}, "quota-backend-bytes"},
		"rejected by etcd":      {[]string{"--etcd=election-timeout=100"}, "election-timeout"},
		"a wrong retention":     {[]string{"--etcd=auto-compaction-retention=now"}, "auto-compaction-retention"},
		"a wrong level":         {[]string{"--etcd=log-level=loud"}, "log-level"},
		"a flag that run lacks": {[]string{"--etcd-options=a"}, "etcd-options"},
		"an argument":           {[]string{"snapshot-count=5000"}, "unexpected arguments"},
	} {
		var out, errOut bytes.Buffer
		code := validate(c.args, &out, &errOut)
		output, otherOutput, want := out.String(), errOut.String(), 0
		if c.wantMessage != "" {
			output, otherOutput, want = errOut.String(), out.String(), 1
		}
		if code != want || otherOutput != "" || strings.Count(output, "\n") != 1 {
			t.Errorf("%s: exit %d, %q and %q", name, code, output, otherOutput)
		}
		if !strings.Contains(output, c.wantMessage) || (c.wantMessage == "" && !strings.Contains(output, version)) {
			t.Errorf("%s: says %q", name, output)
		}
	}
}

// TestValidateVolumeFormat verifies that the image of a rollback is rejected if it cannot read the members' volumes.
func TestValidateVolumeFormat(t *testing.T) {
	for format, want := range map[int]int{volume.Format: 0, volume.Format + 100: 1} {
		t.Setenv(memberapi.EnvVolumeFormat, strconv.Itoa(format))
		var out bytes.Buffer
		if code := validate(nil, &out, &out); code != want || want != 0 && !strings.Contains(out.String(), "has format "+strconv.Itoa(format)) {
			t.Errorf("format %d: exit %d, %s", format, code, &out)
		}
	}
}
