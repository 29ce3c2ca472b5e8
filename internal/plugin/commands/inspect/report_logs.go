package inspect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// etcd logs keys and values in many fields, and each release may add one. So a report keeps only the text that is known to have none.
var (
	// safeFields matches the names of fields about members, files, versions and the program itself.
	safeFields = regexp.MustCompile(`^(level|ts|time|caller|logger|stack|stacktrace|operation|method|response type|grpc\.method|grpc\.service|alarm|` +
		`name|member|cluster|timeline|fence|grant|from|to|leadershipTo|remote|user|user-name|role-name|contents|log|database|etcd|status|store|` +
		`location|path|dir|size|address|initial-cluster(-state)?|entry-type|message-type|` +
		`stream-(reader-|writer-)?type|raft-conf-change|server-name|auto-compaction-mode|git-sha|go-os|go-arch)$|` +
		`(-id|-ids|ID|-urls?|URL|-addr|-version|-size|-size-in-use|-dir|-path|-peer-name)$`)
	// proseFields hold sentences, which can quote a key.
	proseFields = regexp.MustCompile(`^(msg|error|message|reason|cause|problem|warning)$`)
	// keyFields are left out even if they look like a time.
	keyFields = regexp.MustCompile(`key|value|range|^end$`)
	// safeValues are etcd's summaries of a read.
	safeValues = regexp.MustCompile(`^(|read-only \w+ |(range_response_count:\d+ )?size:\d+)$`)
	// quotations are the forms in which Go prints bytes: quoted, as a list of numbers, or as a long hexadecimal number.
	quotations = regexp.MustCompile(`"(\\.|[^"\\])*("|\\?$)|\[\d+( \d+){2,}\]|\[\](byte|uint8)\{[^}]*\}?|\b[0-9a-f]{17,}\b`)
)

// redactLog returns a pod's log without the names and values of etcd's keys. Its lines may begin with the kubelet's timestamp.
func redactLog(log []byte) []byte {
	var out bytes.Buffer
	for line := range strings.Lines(string(log)) {
		line = strings.TrimRight(line, "\r\n")
		if timestamp, rest, _ := strings.Cut(line, " "); isTime(timestamp) {
			out.WriteString(timestamp + " ")
			line = rest
		}
		switch {
		case strings.HasPrefix(line, "{") && json.Valid([]byte(line)):
			line = redactEntry(line)
		case strings.HasPrefix(line, "{") || strings.HasSuffix(line, "}"): // a part of an entry, at either end of the log
			line = redactedValue
		default: // such as a panic
			line = redactQuotations(line)
		}
		out.WriteString(line + "\n")
	}
	return out.Bytes()
}

// redactEntry keeps the order of the fields of a valid JSON object.
func redactEntry(entry string) string {
	var fields []string
	decoder := json.NewDecoder(strings.NewReader(entry))
	decoder.UseNumber()
	_, _ = decoder.Token() // the opening brace
	for decoder.More() {
		var value any
		name, err := decoder.Token()
		if err != nil || decoder.Decode(&value) != nil {
			return redactedValue
		}
		encodedName, _ := json.Marshal(name)
		encodedValue, _ := json.Marshal(redactField(fmt.Sprint(name), value))
		fields = append(fields, string(encodedName)+":"+string(encodedValue))
	}
	return "{" + strings.Join(fields, ",") + "}"
}

func redactField(name string, value any) any {
	switch value := value.(type) {
	case json.Number, bool, nil:
		return value
	case string:
		if proseFields.MatchString(name) {
			return redactQuotations(value)
		}
		if _, err := time.ParseDuration(value); !keyFields.MatchString(name) && (err == nil || isTime(value) || safeValues.MatchString(value)) {
			return value
		}
	}
	if safeFields.MatchString(name) {
		return value
	}
	return redactedValue
}

// redactQuotations keeps URLs, which Go's errors quote to name a member or a store.
func redactQuotations(text string) string {
	return quotations.ReplaceAllStringFunc(text, func(quotation string) string {
		if strings.HasPrefix(quotation, `"https://`) || strings.HasPrefix(quotation, `"http://`) {
			return quotation
		}
		return redactedValue
	})
}

func isTime(text string) bool {
	_, err := time.Parse(time.RFC3339Nano, text)
	return err == nil
}
