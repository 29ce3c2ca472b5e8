// Package diagnosis writes messages to the status of an object, and reads them back.
//
// A condition has its message as one text. If that has advice, status.diagnoses also has it in parts, so that no reader parses text.
package diagnosis

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
)

// The limits of v1alpha1.Diagnosis. The longest message stays below the API server's limit for that of a condition.
const (
	maxCauseBytes   = 8192
	maxAdvice       = 8
	maxTextBytes    = 1024
	maxCommandBytes = 1536
)

// Printer prints the messages of one status, and remembers their parts.
type Printer struct {
	scope advice.Scope
	parts map[string]message.Message
}

// NewPrinter returns a printer for an object in a namespace. cluster is the EtcdCluster that it belongs to, or "". previous is
// its status.diagnoses, for the conditions that keep their message.
func NewPrinter(namespace, cluster string, previous []v1alpha1.Diagnosis) *Printer {
	p := &Printer{scope: advice.Scope{Namespace: namespace, Cluster: cluster}, parts: map[string]message.Message{}}
	for _, d := range previous {
		p.parts[toMessage(d).String()] = toMessage(d)
	}
	return p
}

// Print returns the text of a message for a condition.
func (p *Printer) Print(m message.Message) string {
	m = m.In(p.scope)
	m = message.New(bounds.Truncate(m.Explanation(), maxCauseBytes), m.Advice[:min(len(m.Advice), maxAdvice)]...)
	for i, a := range m.Advice {
		if m.Advice[i].Text = bounds.Truncate(a.Text, maxTextBytes); len(a.Command) > maxCommandBytes {
			m.Advice[i].Command = "" // A part of a command might do harm.
		}
	}
	text := m.String()
	p.parts[text] = m
	return text
}

// Diagnoses returns status.diagnoses for these conditions. Of the conditions that have the same message, only the first gets one.
func (p *Printer) Diagnoses(conditions []metav1.Condition) (diagnoses []v1alpha1.Diagnosis) {
	for i, c := range conditions {
		m := p.parts[c.Message]
		if len(m.Advice) == 0 || slices.ContainsFunc(conditions[:i], func(earlier metav1.Condition) bool { return earlier.Message == c.Message }) {
			continue
		}
		d := v1alpha1.Diagnosis{Condition: c.Type, Cause: m.Explanation()}
		for _, a := range m.Advice {
			d.Advice = append(d.Advice, v1alpha1.Advice{Name: a.Name, Text: a.Text, Command: a.Command, Link: a.Link, DeletesData: a.DeletesData})
		}
		diagnoses = append(diagnoses, d)
	}
	return diagnoses
}

// Read returns the message of a condition in parts. It is empty if the condition is absent.
func Read(conditions []metav1.Condition, diagnoses []v1alpha1.Diagnosis, conditionType string) message.Message {
	c := meta.FindStatusCondition(conditions, conditionType)
	if c == nil {
		return message.Message{}
	}
	for _, d := range diagnoses {
		if m := toMessage(d); m.String() == c.Message {
			return m
		}
	}
	return message.New(c.Message)
}

// toMessage counts all advice as proven, because whoever wrote it has already waited for its state to last.
func toMessage(d v1alpha1.Diagnosis) message.Message {
	m := message.New(d.Cause)
	for _, a := range d.Advice {
		m = m.Advise(advice.Advice{
			Name: a.Name, Text: a.Text, Command: a.Command, Link: a.Link,
			IsLastResort: advice.Lookup(a.Name).IsLastResort, DeletesData: a.DeletesData, IsProven: true,
		})
	}
	return m
}
