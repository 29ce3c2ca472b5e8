package inspect

import (
	"cmp"
	"io"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/plugin/output"
)

// topic is a paragraph of the status, with the operator's advice on it.
type topic struct {
	label, text string
	advice      []v1alpha1.Advice
	// isProblem is true if the topic is a reason to act, even for a cluster that is Ready.
	isProblem bool
}

const (
	noNextStep   = "None."
	restoreLabel = "Restore"
)

// listTopics returns the topics that have a text, the most urgent first. An advice appears only in the first topic that has it.
func (s Summary) listTopics() []topic {
	auth := cmp.Or(s.Auth, &AuthSummary{})
	backups := cmp.Or(s.Backups, s.targetFlags.AddToCommands("None yet. To create one now: kubectl quorate backup "+s.Name))
	if s.NextBackup != nil {
		backups += " The next backup starts at " + s.NextBackup.UTC().Format(time.RFC3339) + "."
	}
	fromCondition := func(label, text, conditionType string) topic {
		return topic{label, text, s.advice[conditionType], s.problems[conditionType]}
	}
	topics := []topic{
		{"Now", cmp.Or(s.Reason, "Unknown") + ": " + s.Message, s.currentAdvice(), s.Reason == string(reason.DatabaseNearlyFull)},
		{restoreLabel, s.PendingRestore, s.advice[v1alpha1.ConditionComplete], true},
		fromCondition("Old names", s.OldNamesProblem, v1alpha1.ConditionOldNamesBroken),
		fromCondition("Auth", auth.Message, v1alpha1.ConditionAuthReady),
		fromCondition("Certificates", s.Certificates, v1alpha1.ConditionCertificatesValid),
		fromCondition("Clients", s.ExpiringClients, v1alpha1.ConditionClientCertificateExpiring),
	}
	if s.Recovery != nil {
		topics = append(topics, topic{label: "Recovery", text: s.Recovery.Message})
	}
	for _, cause := range slices.Concat(s.Stores, s.straySchedules) { // Each may be why backups fail.
		topics = append(topics, cause.asTopic())
	}
	topics = append(topics,
		fromCondition("Backups", backups, v1alpha1.ConditionBackupHealthy),
		fromCondition("Settings", s.IneffectiveSetting, v1alpha1.ConditionSettingIneffective),
		fromCondition("Security", s.Security, v1alpha1.ConditionSecured),
		fromCondition("Agents", s.Agents, v1alpha1.ConditionMembersUpToDate))
	topics = slices.DeleteFunc(topics, func(t topic) bool { return t.text == "" })
	var shown diagnosis.Shown
	for i, t := range topics {
		topics[i].advice = shown.Add(t.advice)
	}
	return topics
}

func (s Summary) currentAdvice() []v1alpha1.Advice {
	return slices.Concat(s.advice[v1alpha1.ConditionStalled], s.advice[v1alpha1.ConditionReady], s.advice[v1alpha1.ConditionQuorumAvailable])
}

// findNextStep returns the index of the topic whose advice is the next step. If there is none, it returns 0 and the plugin's own text.
// That is empty if the user must act, but the operator is too old to give its advice apart from the message.
func (s Summary) findNextStep(topics []topic) (index int, ownText string) {
	const watch = " To follow the progress: kubectl quorate status "
	urgent := slices.IndexFunc(topics, func(t topic) bool { return t.isProblem && len(t.advice) > 0 })
	switch {
	case len(topics[0].advice) > 0 && (s.Reason != string(reason.Steady) || urgent < 0): // A steady cluster has only notes, which yield to a problem.
	case !s.isObserved:
		ownText = "Wait a moment. If nothing changes, check that the operator is running: kubectl get pods -A -l app.kubernetes.io/name=quorate"
	case s.Stalled:
	case s.Reason == string(reason.QuorumLost):
		ownText = "Delete no pod or PVC: the members may come back by themselves." + watch + s.Name + " --watch"
	case !s.Ready && s.isProgressing:
		ownText = "Wait: Quorate is working on it." + watch + s.Name + " --watch"
	case s.restoreName != "" && len(s.advice[v1alpha1.ConditionComplete]) == 0:
		ownText = "All members stop when the restore begins. To follow it: kubectl get etcdrestore " + s.restoreName + " --watch"
	case urgent > 0:
		index = urgent
	case s.Ready && !slices.ContainsFunc(topics, func(t topic) bool { return t.isProblem }):
		ownText = noNextStep
	}
	return index, s.targetFlags.AddToCommands(ownText)
}

// complete adds the flags to the commands of the advice and of the plugin's own texts, and sets the fields that repeat the topics for scripts.
func (s *Summary) complete(flags output.TargetFlags) {
	s.targetFlags, s.QueryError = flags, flags.AddToCommands(s.QueryError)
	for conditionType, all := range s.advice {
		s.advice[conditionType] = flags.AddToAdvice(all)
	}
	topics := s.listTopics()
	next, ownText := s.findNextStep(topics)
	s.NextStep = ownText
	if urgent := topics[next].advice; len(urgent) > 0 {
		s.NextStep = advice.Advice{Text: urgent[0].Text, Command: urgent[0].Command, Link: urgent[0].Link}.String()
	}
	s.Advice = topics[next].advice
	for _, t := range slices.Delete(topics, next, next+1) {
		s.Advice = append(s.Advice, t.advice...)
	}
}

func (t topic) print(out io.Writer, adviceLabel string) {
	output.PrintParagraph(out, t.label, t.text)
	output.PrintAdvice(out, adviceLabel, t.advice)
}
