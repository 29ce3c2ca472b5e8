package timetable

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// cronFields lists the fields of an expression, in order.
var cronFields = []struct {
	name   string
	option cron.ParseOption
}{
	{"minute", cron.Minute}, {"hour", cron.Hour}, {"day of the month", cron.Dom}, {"month", cron.Month}, {"day of the week", cron.Dow},
}

// fieldPattern is the syntax of one field. It is stricter than robfig/cron, which reads `*-5` as `*` and accepts an
// empty list.
var fieldPattern = regexp.MustCompile(`^([*?]|[0-9A-Za-z]+(-[0-9A-Za-z]+)?)(/[0-9]+)?(,([*?]|[0-9A-Za-z]+(-[0-9A-Za-z]+)?)(/[0-9]+)?)*$`)

// shorthands maps the supported descriptors to five-field expressions. `@every 1h` is not supported, because it
// defines no fixed slots.
var shorthands = map[string]string{
	"@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0",
	"@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@hourly": "0 * * * *",
}

// Parse parses a five-field cron expression, or one of @hourly, @daily, @weekly, @monthly and @yearly. timeZone is an
// IANA name, or empty for UTC. An expression that never matches is an error. Every error starts with the name of the
// field, schedule or timeZone, so that callers can prefix it with "spec.".
func Parse(expression, timeZone string) (*Cron, error) {
	zone, err := parseZone(timeZone)
	if err != nil {
		return nil, fmt.Errorf("timeZone %q: %w", timeZone, err)
	}
	c := &Cron{expression: expression, zone: zone}
	if c.spec, err = parseFields(expression); err != nil {
		return nil, fmt.Errorf("schedule %q: %w", expression, err)
	}
	if c.nextAtFixedOffset(0, time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return nil, fmt.Errorf("schedule %q: it never matches, because no month that it names has such a day", expression)
	}
	return c, nil
}

func parseZone(name string) (*time.Location, error) {
	// time.LoadLocation resolves "Local" to the time zone of the host.
	if name == "Local" {
		return nil, errors.New("it depends on the machine, unlike an IANA name such as Europe/Berlin or UTC")
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, errors.New("it is not the IANA name of a time zone, such as Europe/Berlin or UTC")
	}
	return zone, nil
}

func parseFields(expression string) (cron.SpecSchedule, error) {
	empty := cron.SpecSchedule{}
	if strings.Contains(strings.ToUpper(expression), "TZ=") {
		return empty, errors.New("it contains a time zone, which belongs in timeZone")
	}
	expanded := expression
	if strings.HasPrefix(expression, "@") {
		if expanded = shorthands[expression]; expanded == "" {
			return empty, errors.New("it is not @hourly, @daily, @weekly, @monthly or @yearly, and does not have five fields such as '30 2 * * *'")
		}
	}
	words := strings.Fields(expanded)
	if len(words) != len(cronFields) {
		return empty, fmt.Errorf("it has %d fields instead of five (minute, hour, day of the month, month, day of the week), such as '30 2 * * *'", len(words))
	}
	options := cron.ParseOption(0)
	for i, f := range cronFields {
		options |= f.option
		if !fieldPattern.MatchString(words[i]) {
			return empty, fmt.Errorf("%s %q cannot be read", f.name, words[i])
		}
		// Parse each field separately, because the errors of robfig/cron do not name the field.
		if _, err := cron.NewParser(f.option).Parse(words[i]); err != nil {
			return empty, fmt.Errorf("%s: %w", f.name, err)
		}
	}
	parsed, err := cron.NewParser(options).Parse(expanded)
	if err != nil {
		return empty, err
	}
	return *parsed.(*cron.SpecSchedule), nil
}
