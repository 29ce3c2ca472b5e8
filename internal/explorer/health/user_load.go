package health

import (
	"regexp"
	"strconv"
)

// UserLoad is the load of one user on one member. Watches is a current number. The other fields count since the member started.
type UserLoad struct {
	Seconds      float64 `json:"seconds"`
	Requests     float64 `json:"requests"`
	ReadBytes    float64 `json:"readBytes"`
	WrittenBytes float64 `json:"writtenBytes"`
	Watches      float64 `json:"watches"`
	Refusals     float64 `json:"refusals"`
	// CountsReads is false for a member of an earlier release. It has neither Seconds nor ReadBytes, and ignores limits on reads and space.
	CountsReads bool `json:"countsReads,omitempty"`
}

// These limits apply to the untrusted metrics of one member. Quorate's members report about 600 names at most.
const (
	maxUsers     = 1000
	maxNameBytes = 256
	// maxCount keeps sums finite.
	maxCount = 1 << 63
)

const userMetricPrefix = "quorate_member_user_"

// userSamplePattern matches the rest of a metric's name, the quoted user and the value. Labels are sorted by name.
var userSamplePattern = regexp.MustCompile(`^` + userMetricPrefix + `(\w+)\{(?:check="[^"]*",)?user=("(?:[^"\\]|\\.)*")\} (\d[-+.\de]*)$`)

// addUserSample adds one line of the metrics to m.Users. It ignores a line that is malformed or exceeds a limit.
func (m *Metrics) addUserSample(line []byte) {
	match := userSamplePattern.FindSubmatch(line)
	if match == nil {
		return
	}
	name, nameErr := strconv.Unquote(string(match[2]))
	value, valueErr := strconv.ParseFloat(string(match[3]), 64)
	load, isKnown := m.Users[name]
	if nameErr != nil || valueErr != nil || len(name) > maxNameBytes || value > maxCount || !isKnown && len(m.Users) == maxUsers {
		return
	}
	switch string(match[1]) {
	case "requests_total":
		load.Requests = value
	case "request_seconds_total":
		load.Seconds = value
	case "read_bytes_total":
		load.ReadBytes, load.CountsReads = value, true
	case "written_bytes_total":
		load.WrittenBytes = value
	case "watches":
		load.Watches = value
	case "refusals_total":
		load.Refusals += value // Each check has a series.
	}
	if m.Users == nil {
		m.Users = map[string]UserLoad{}
	}
	m.Users[name] = load
}
