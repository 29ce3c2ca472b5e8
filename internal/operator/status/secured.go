package status

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// securedCondition returns the Secured condition, which is false if plaintext is allowed, the etcd version has known
// vulnerabilities, or a bucket lacks a choice of encryption. Its message also warns if the data came from a backup of unchecked origin.
func securedCondition(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionSecured, Status: metav1.ConditionFalse}
	plaintext, vulnerabilities, bucket := describePlaintext(v), findVulnerabilities(v), describeUnchosenEncryption(v.StoreWithoutEncryptionChoice)
	m := plaintext.Join(vulnerabilities.AsNote()).Join(bucket.AsNote())
	switch {
	case !plaintext.IsEmpty():
		c.Reason = string(reason.PlaintextAllowed)
	case !vulnerabilities.IsEmpty():
		c.Reason = string(reason.KnownVulnerabilities)
	case !bucket.IsEmpty():
		c.Reason = string(reason.EncryptionNotChosen)
	case v.Desired.OptionalClientCerts:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.ClientCertificatesOptional)
		m = message.New("Peers authenticate each other by certificates. Clients need a certificate or, only while etcd's authentication is on, a password")
	default:
		c.Status, c.Reason, m = metav1.ConditionTrue, string(reason.MutualTLS), message.New("Clients and peers authenticate each other by certificates")
	}
	if v.Desired.OriginUnchecked {
		m = m.Note("The cluster began with a backup whose origin was not checked: whoever can write to the store may have made it")
	}
	c.Message = v.printer.Print(m)
	return c
}

// describeUnchosenEncryption is empty if store is.
func describeUnchosenEncryption(store string) message.Message {
	if store == "" {
		return message.Message{}
	}
	return message.Newf("EtcdBackupStore %q has neither spec.encryption nor spec.unencrypted, "+
		"so whoever can read its bucket can read the backups that are written there", store).
		Advise(advice.EncryptStore.With("store", store), advice.AllowUnencrypted.With("store", store))
}

// findVulnerabilities describes the known vulnerabilities of the etcd version that a member runs, or of spec.version
// if no member runs. It is empty if there are none.
func findVulnerabilities(v View) message.Message {
	fallbackVersion := v.Desired.Version
	for _, m := range v.Observation.Members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		fallbackVersion = ""
		if found := describeVulnerabilities(m.Agent.Binary, v.Desired); !found.IsEmpty() {
			return found
		}
	}
	return describeVulnerabilities(fallbackVersion, v.Desired)
}

// describeVulnerabilities also says how members get from a vulnerable release to a published one.
func describeVulnerabilities(release string, desired state.Desired) message.Message {
	running, err := etcd.ParseVersion(release)
	known := running.Vulnerabilities()
	if err != nil || len(known) == 0 {
		return message.Message{}
	}
	m := message.Newf("etcd %s has known vulnerabilities (%s)", running, strings.Join(known, "; "))
	target, supported := desired.SupportedVersion()
	if !supported {
		target = running
	}
	fixed, _ := etcd.DefaultRelease(target.Line())
	switch {
	case len(target.Vulnerabilities()) == 0:
		return m.Note(fmt.Sprintf("The pending change to %s fixes them. See condition Ready", target))
	case desired.FollowsLine:
		return m.Note(fmt.Sprintf("A restart brings %s", fixed)).Advise(advice.RestartMembers)
	default:
		return m.Advise(advice.UpgradeEtcd.With("version", fixed))
	}
}
