package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestDefectsHaveTests verifies that each defect in the comments of the member has a description, a project and existing tests.
func TestDefectsHaveTests(t *testing.T) {
	defects, err := loadDefects("../../internal/member")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range defects {
		if d.description == "" {
			t.Errorf("%s does not describe the defect", d.position)
		}
	}
	if len(defects) == 0 {
		t.Error("no defect was found")
	}
}

func TestDefectComments(t *testing.T) {
	const tests = "package p\nfunc TestCrash(t *testing.T) { t.Run(\"long name\", nil) }\n"
	for comment, want := range map[string]string{
		"Affects: etcd 3.7.\nTests: TestCrash/long_name.":                     "security@etcd.io\n\n1. f avoids a crash.\n   - Affects: etcd 3.7\n",
		"Affects: gRPC-Go.\nTests: TestCrash.":                                "# gRPC-Go\n",
		"Affects: etcd 3.7 (https://example.com/1).\nTests: TestCrash.":       "Tests: TestCrash\n",
		"Affects: etcd 3.7.\nReported: https://example.com\nTests: TestCrash": "Every defect has an upstream report",
		"Affects: 3.7.\nTests: TestCrash.":                                    "no known project",
		"Affects: etcd 3.7.":                                                  "names no test",
		"Affects: etcd 3.7.\nTests: TestCrash, TestOther.":                    "TestOther does not exist",
		"Affects: etcd 3.7.\nTests: TestCrash/short_name.":                    "TestCrash/short_name does not exist",
	} {
		dir := t.TempDir()
		code := "package p\n// f avoids a crash.\n//\n// " + strings.ReplaceAll(comment, "\n", "\n// ") + "\nfunc f() {}\n"
		for name, source := range map[string]string{"p.go": code, "p_test.go": tests} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		defects, err := loadDefects(dir)
		got := fmt.Sprint(err)
		if err == nil {
			got = formatUnreported(defects)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q gives %q, want %q", comment, got, want)
		}
	}
}
