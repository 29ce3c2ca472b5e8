package main

// explainTime turns the pattern of a time that people type into a rule with an example. The API server would print the pattern,
// which is hundreds of characters about leap years.
func explainTime(s schema) {
	if s["pattern"] != dateTimePattern {
		return
	}

	delete(s, "pattern")
	addRule(s, schema{
		"rule":    "self.matches(r'" + dateTimePattern + "')",
		"message": "must be a date that exists, a T, a time with seconds, and a zone, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00",
	})
}
