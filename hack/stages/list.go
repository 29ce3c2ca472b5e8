package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// timesFile has how long each stage took when it last passed here, in seconds.
const timesFile = "dist/test/times.json"

// stage is a line of the list.
type stage struct {
	target  string
	takes   time.Duration // 0 if nobody knows
	here    bool          // it took that on this machine; otherwise the list says so
	purpose string
	files   []string // that can break it, as git's pathspecs: it need not run again on the same ones. None: it always runs
	after   string   // the one stage that it waits for. None: all above it that are not spare
	spare   bool     // it runs with the lowest priority
}

// list is what `make test` or `make soak` runs.
type list struct {
	command string // what a person types
	stages  []stage
	anew    bool // also what passed on the same files
}

func readList(path string) (list, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return list{}, err
	}
	times, err := readTimes()
	if err != nil {
		return list{}, err
	}
	l := list{command: "make " + strings.TrimSuffix(filepath.Base(path), ".stages")}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		if line[0] == ' ' && len(l.stages) > 0 {
			if !l.qualifyLast(fields[0], fields[1:]) {
				return list{}, fmt.Errorf("%s: %q is not files, spare, or after with a stage above", path, strings.TrimSpace(line))
			}
			continue
		}
		if len(fields) < 3 {
			return list{}, fmt.Errorf("%s: %q is not a target, seconds and a purpose", path, strings.TrimSpace(line))
		}
		seconds, err := strconv.Atoi(fields[1])
		if err != nil {
			return list{}, fmt.Errorf("%s: %w", path, err)
		}
		last, here := times[fields[0]]
		if here {
			seconds = last
		}
		l.stages = append(l.stages, stage{
			target: fields[0], takes: time.Duration(seconds) * time.Second, here: here, purpose: strings.Join(fields[2:], " "),
		})
	}
	return l, nil
}

// qualifyLast takes a line below the last stage, and reports whether it is valid.
func (l list) qualifyLast(word string, values []string) bool {
	last := len(l.stages) - 1
	switch s := &l.stages[last]; word {
	case "files":
		s.files = values
	case "spare":
		s.spare = true
	case "after":
		s.after = strings.Join(values, " ")
		return len(l.awaited(last)) == 1
	default:
		return false
	}
	return true
}

// only leaves the stages that are named, in the list's order. They run in any case.
func (l list) only(names []string) (list, error) {
	if len(names) == 0 {
		return l, nil
	}
	var known []string
	for _, s := range l.stages {
		known = append(known, s.target)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return list{}, fmt.Errorf("there is no stage %q. These exist: %s", name, strings.Join(known, " "))
		}
	}
	l.stages = slices.DeleteFunc(slices.Clone(l.stages), func(s stage) bool { return !slices.Contains(names, s.target) })
	l.anew = true
	return l, nil
}

// serial lets each stage wait for the one before.
func (l list) serial() list {
	l.stages = slices.Clone(l.stages)
	for i := range l.stages {
		l.stages[i].after, l.stages[i].spare = "", false
	}
	return l
}

// awaited are the stages that have to pass before this one begins.
func (l list) awaited(i int) []stage {
	after := l.stages[i].after
	return slices.DeleteFunc(slices.Clone(l.stages[:i]), func(above stage) bool {
		if after != "" {
			return above.target != after
		}
		return above.spare
	})
}

// outlook is what is known of the time that a stage takes, and of all that follow.
func (l list) outlook(i int) string {
	s := l.stages[i]
	if s.spare {
		return "\n   beside the other stages, with the processor time that they leave"
	}
	if s.takes == 0 && !s.here {
		return ""
	}
	text := fmt.Sprintf("\n   about %s on two quiet cores", brief(s.takes))
	if s.here {
		text = fmt.Sprintf("\n   %s the last time", brief(s.takes))
	}
	if begins, whole := l.timetable(); len(l.stages) > 1 && whole > 0 {
		done := begins[s.target]
		text += fmt.Sprintf("; %d %% of all is done, about %s to go", done*100/whole, brief(max((whole-done).Round(time.Minute), time.Minute)))
	}
	return text
}

// timetable tells when each stage begins and when the last one ends, as far as known.
func (l list) timetable() (begins map[string]time.Duration, end time.Duration) {
	begins = map[string]time.Duration{}
	for i, s := range l.stages {
		for _, before := range l.awaited(i) {
			begins[s.target] = max(begins[s.target], begins[before.target]+before.takes)
		}
		end = max(end, begins[s.target]+s.takes)
	}
	return begins, end
}

func readTimes() (map[string]int, error) {
	times := map[string]int{}
	text, err := os.ReadFile(timesFile)
	if errors.Is(err, fs.ErrNotExist) {
		return times, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &times); err != nil {
		return nil, fmt.Errorf("%s: %w. Remove it", timesFile, err)
	}
	return times, nil
}

func recordTime(target string, took time.Duration) error {
	times, err := readTimes()
	if err != nil {
		return err
	}
	times[target] = int(took.Round(time.Second).Seconds())
	return writeJSON(timesFile, times)
}

func writeJSON(path string, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	// A file that is cut short would stop the next run.
	if err := os.WriteFile(path+".new", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
