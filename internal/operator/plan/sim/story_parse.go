package sim

import (
	"encoding"
	"fmt"
	"strings"
	"unicode"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// keywords maps each key of a story line to a pointer that receives its value, or to a function to call.
type keywords map[string]any

// applyArgs applies "key=value" arguments from left to right. A key without a value sets a bool to true.
func (k keywords) applyArgs(args []string) error {
	for _, arg := range args {
		key, value, _ := strings.Cut(arg, "=")
		if k[key] == nil {
			return fmt.Errorf("unknown key %q", key)
		}
		if err := assignValue(k[key], value); err != nil {
			return fmt.Errorf("%s: %w", arg, err)
		}
	}
	return nil
}

func assignValue(to any, value string) (err error) {
	switch to := to.(type) {
	case func():
		to()
	case func(string):
		to(value)
	case func(string) error:
		err = to(value)
	case *string:
		*to = value
	case *bool:
		*to = value != "false"
	case *[]string:
		*to = splitCommas(value)
	case encoding.TextUnmarshaler:
		err = to.UnmarshalText([]byte(value))
	default:
		_, err = fmt.Sscan(value, to)
	}
	return err
}

// withParsed returns a keyword handler that parses its value as a T and passes it to set.
func withParsed[T any](set func(T)) func(string) error {
	return func(value string) error {
		var v T
		err := assignValue(&v, value)
		set(v)
		return err
	}
}

// oneOf returns a keyword handler that passes the index of its value in choices to set.
func oneOf[S ~string](choices []S, set func(uint8)) func(string) error {
	return func(value string) error {
		for i, name := range choices {
			if string(name) == value {
				set(uint8(i))
				return nil
			}
		}
		return fmt.Errorf("want one of %q", choices)
	}
}

func splitCommas(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' })
}

// parseProblem parses Reason:"message". It returns nil if the value has no colon.
func parseProblem(value string) *state.Problem {
	reasonName, message, ok := strings.Cut(value, ":")
	if !ok {
		return nil
	}
	problemReason := reason.Reason(reasonName)
	return &state.Problem{Reason: problemReason, Message: message, Causes: classify.Scheduling(message), Advice: []advice.Advice{problemAdvice[problemReason]}}
}

// problemAdvice and agentAdvice stand in for the advice of package observe and of the agent, which their own tests follow.
var (
	problemAdvice = map[reason.Reason]advice.Advice{
		reason.QuotaExceeded: advice.RaiseResourceQuota, reason.PodRejected: advice.AllowRequest, reason.Unschedulable: advice.AddFittingNode,
		reason.ImagePullFailed: advice.ProvideMemberImage, reason.NodeNotReady: advice.BringNodeBack, reason.NoStorageClass: advice.SetStorageClass,
		reason.PodCrashLooping: advice.ReadCrashLog, reason.BackupMissing: advice.ShowEvents,
	}
	agentAdvice = map[memberapi.Reason]advice.Advice{
		memberapi.ReasonCrashed: advice.RestartPod, memberapi.ReasonApplyCrashed: advice.RestartPod, memberapi.ReasonBadConfig: advice.CorrectSpec,
		memberapi.ReasonCopiedVolume: advice.UseCopy, memberapi.ReasonNotAuthorized: advice.DiscardVolume, memberapi.ReasonNewerData: advice.ChangeVersion,
		memberapi.ReasonUnknownVolumeFormat: advice.ReinstallQuorate, memberapi.ReasonVolumeUnusable: advice.CheckDisk,
	}
)

// parseChanges parses a story's "spec.version 3.7.2 -> 3.7.3". An empty text is no change.
func parseChanges(text string) state.Changes {
	if text == "" {
		return nil
	}
	field, detail, _ := strings.Cut(text, " ")
	return state.Changes{{Field: state.Field(field), Detail: detail}}
}

// splitFields splits a line at spaces that are not within double quotes.
func splitFields(line string) []string {
	quoted := false
	words := strings.FieldsFunc(line, func(r rune) bool {
		if r == '"' {
			quoted = !quoted
		}
		return unicode.IsSpace(r) && !quoted
	})
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], `"`, "")
	}
	return words
}
