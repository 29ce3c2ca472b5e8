package main

import (
	"fmt"
	"os"
	"strings"
)

// project is an upstream project, with the private way to report a vulnerability to it.
type project struct{ name, contact string }

var projects = []project{
	{"etcd", "security@etcd.io"},
	{"gRPC-Go", "https://github.com/grpc/proposal/blob/master/P4-grpc-cve-process.md"},
}

func main() {
	defects, err := loadDefects("internal/member")
	if err != nil {
		fmt.Fprintln(os.Stderr, "defects:", err)
		os.Exit(1)
	}
	fmt.Print(formatUnreported(defects))
}

// formatUnreported returns Markdown with a section for each project that has unreported defects.
func formatUnreported(defects []defect) string {
	var sections []string
	for _, p := range projects {
		var items []string
		for _, d := range defects {
			if d.project == p.name && d.report == "" {
				items = append(items, fmt.Sprintf("%d. %s\n   - Affects: %s\n   - Workaround: %s\n   - Tests: %s\n",
					len(items)+1, d.description, d.affects, d.position, strings.Join(d.tests, ", ")))
			}
		}
		if len(items) > 0 {
			sections = append(sections, fmt.Sprintf("# %s\n\nReport in private: %s\n\n%s", p.name, p.contact, strings.Join(items, "\n")))
		}
	}
	if len(sections) == 0 {
		return "Every defect has an upstream report.\n"
	}
	return strings.Join(sections, "\n")
}
