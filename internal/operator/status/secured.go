package status

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// securedCondition returns the Secured condition, which is false if plaintext is allowed or the etcd version has known
// vulnerabilities. Its message also warns if the data came from a backup of unchecked origin.
func securedCondition(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionSecured, Status: metav1.ConditionFalse}
	plaintext, vulnerabilities := describePlaintext(v), findVulnerabilities(v)
	switch {
	case plaintext != "":
		c.Reason, c.Message = string(reason.PlaintextAllowed), strings.TrimSpace(plaintext+" "+vulnerabilities)
	case vulnerabilities != "":
		c.Reason, c.Message = string(reason.KnownVulnerabilities), vulnerabilities
	case v.Desired.OptionalClientCerts:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.ClientCertificatesOptional)
		c.Message = "Peers authenticate each other by certificates. Clients need a certificate or, only while etcd's authentication is on, a password."
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, string(reason.MutualTLS), "Clients and peers authenticate each other by certificates."
	}
	if v.Desired.OriginUnchecked {
		c.Message += " The cluster began with a backup whose origin was not checked: whoever can write to the store may have made it."
	}
	return c
}

// findVulnerabilities describes the known vulnerabilities of the etcd version that a member runs, or of spec.version
// if no member runs. It returns "" if there are none.
func findVulnerabilities(v View) string {
	fallbackVersion := v.Desired.Version
	for _, m := range v.Observation.Members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		fallbackVersion = ""
		if message := describeVulnerabilities(m.Agent.Binary, v.Desired); message != "" {
			return message
		}
	}
	return describeVulnerabilities(fallbackVersion, v.Desired)
}

func describeVulnerabilities(release string, desired state.Desired) string {
	version, err := etcd.ParseVersion(release)
	known := version.Vulnerabilities()
	if err != nil || len(known) == 0 {
		return ""
	}
	return fmt.Sprintf("etcd %s has known vulnerabilities (%s). %s", version, strings.Join(known, "; "), adviseFixedVersion(version, desired))
}

// adviseFixedVersion says how members get from a vulnerable release to a published one.
func adviseFixedVersion(running etcd.Version, desired state.Desired) string {
	target, supported := desired.SupportedVersion()
	if !supported {
		target = running
	}
	fixed, _ := etcd.DefaultRelease(target.Line())
	switch {
	case len(target.Vulnerabilities()) == 0:
		return fmt.Sprintf("The pending change to %s fixes them. See condition Ready.", target)
	case desired.FollowsLine:
		return fmt.Sprintf("To get %s, restart the members: run `kubectl quorate restart`, or set spec.update.restartAfter to the current time.", fixed)
	default:
		return fmt.Sprintf("Set spec.version to %s or a later patch.", fixed)
	}
}
