package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ApplyLine applies one line of a story, which consists of a subject and its arguments. It returns an error for an
// unknown keyword or an invalid value.
//
//	member demo-0 key=value ...              see podKeywords and volumeKeywords
//	cluster key=value ...                    see clusterKeywords; likewise etcd, certificates, rotation, origin, restore, auth, request, image, move, stop
//	store revision=120 successor=b2 ...      see storeKeywords
//	volumes snapshot written copied=demo-0   see restoredVolumeKeywords
//	names revision=105                       see namedStateKeywords
//	object StatefulSet/demo Drifted "image"
//	validation Failed "heartbeat must be positive" | Unschedulable:"no node"
//	refused ExpandVolumes "exceeded quota"   the API server permanently rejects an action
//	overridden StatefulSet/demo "replicas"   admission overrides this essential field
//	unretained data-demo-0 demo-peer-ca      these PVCs and Secrets would be deleted with the EtcdCluster
//	compacted 100 200                        etcd compacted at these revisions; see "odd" in volumeKeywords
//	scaled 1                                 see simpleSubjects
func (s *Story) ApplyLine(line string) error {
	parts := splitFields(line)
	if len(parts) == 0 {
		return nil
	}
	subject, args := parts[0], parts[1:]
	if subjectKeywords, ok := map[string]func() keywords{
		"cluster": s.clusterKeywords, "etcd": s.etcdKeywords, "certificates": s.certificateKeywords, "image": s.imageKeywords, "move": s.moveKeywords,
		"rotation": s.rotationKeywords, "origin": s.originKeywords, "restore": s.restoreKeywords, "auth": s.authKeywords, "request": s.requestKeywords,
		"store": s.storeKeywords, "volumes": s.restoredVolumeKeywords, "stop": s.stopKeywords, "names": s.namedStateKeywords,
	}[subject]; ok {
		return subjectKeywords().applyArgs(args)
	}
	switch subject {
	case "member":
		return s.applyMemberLine(etcd.MemberName(args[0]), args[1:])
	case "object":
		return s.applyObjectLine(args)
	case "validation":
		s.nextValidation = args
	case "refused":
		s.overlay.RejectedActions = map[string]state.Failure{args[0]: classify.APIError(args[1])}
	case "overridden":
		message := fmt.Sprintf("an admission policy overrides %s: %s", args[0], args[1])
		s.overlay.RejectedActions = map[string]state.Failure{args[0]: {Cause: state.CauseOverridden, Message: message}}
	case "unretained":
		s.overlay.OwnerRefsToRemove = state.Retention{PVCs: splitCommas(args[0]), Secrets: args[1:]}
	case "unowned":
		s.overlay.OwnerRefsToAdd = splitCommas(args[0])
	case "compacted":
		return s.keys.setCompactions(args)
	default:
		return s.simpleSubjects().applyArgs([]string{strings.Join(parts, "=")})
	}
	return nil
}

// simpleSubjects returns the subjects that take at most one value.
func (s *Story) simpleSubjects() keywords {
	return keywords{
		"self":      &s.overlay.ThisOperator,                    // the name of the operator that reconciles
		"scaled":    &s.model.sts.replicas,                      // a user scales the StatefulSet
		"allowed":   func() { s.overlay.RejectedActions = nil }, // ends "refused" and "overridden"
		"restarted": s.restartOperator,                          // the operator loses its memory
		"reapplied": s.reapply,                                  // the EtcdCluster was deleted and applied again
		"forgotten": s.loseStatus,                               // the status is lost, and the pods keep running
		"spec":      s.changeSpec,                               // the members' configuration changes; the value describes the change
		"release":   s.setVersion,                               // the etcd version of the members and the template
		"version":   s.requestVersion,                           // spec.version changes; needs an earlier "release"
		"quota":     withParsed(s.changeQuota),                  // etcd's quota changes, in MiB; a member has it from its next pod on
		"hashed":    s.setComparisonAge,                         // seconds since the last key comparison, which is due once a day
	}
}

func (s *Story) changeSpec(changes string) {
	s.model.spec.config++ // Stories count from configCount, so they never reach badConfig.
	if changes == "" {    // The template is already up to date.
		s.model.sts.config = s.model.spec.config
	}
	s.overlay.Template = state.Template{
		DesiredHash: fmt.Sprint("h", s.model.spec.config-configCount), Version: s.overlay.Template.Version, Changes: parseChanges(changes),
	}
}

func (s *Story) loseStatus() {
	s.model.loseStatus()
	s.overlay.VersionPath = nil
}

func (s *Story) reapply() {
	s.model.reapplyCluster()
	s.overlay.Record.Operator, s.overlay.Record.AwaitsDataChoice, s.restore.bootstrapSnapshot = "", false, nil
	for i := range s.overlay.Objects {
		s.overlay.Objects[i].State = state.ObjectMissing
	}
}

func (s *Story) clusterKeywords() keywords {
	d, o, spec := &s.desired, &s.overlay, &s.model.spec
	return keywords{
		"replicas": &spec.replicas, "paused": &spec.paused, "hibernated": &spec.hibernated,
		"version": &d.Version, "operator": &d.AssignedOperator, "supervised": &d.Supervised, "approve": &d.ApprovedRestart,
		"line":     &d.FollowsLine, // spec.version is the line of "version"
		"queued":   &s.overlay.RolloutLimitReached,
		"deleting": &o.Deleting, "waking": &o.Waking, "compact": &d.CompactWhenNeeded, "defaultQuota": &d.QuotaFollowsVolume,
		"podRefused": func(value string) { o.Template.PodRejection = parseProblem(value) },
		"podInDoubt": func(value string) { o.Template.PossiblePodRejection = parseProblem(value) },
		"dryRunFailed": func(message string) {
			o.Template.PossiblePodRejection = &state.Problem{Reason: reason.CheckingAdmission, Message: message, Transient: true}
		},

		"wanted":     &d.AutoRecover,                   // spec.quorumLoss.policy is Survivor
		"longLost":   &o.QuorumLossTimedOut,            // quorum has been lost for long enough
		"newOutage":  &o.OutageIsNew,                   // a member or the quorum has only just become unavailable
		"etcd":       s.versions.pinClusterVersion,     // pins the cluster version; an empty value unpins it
		"schedule":   &d.Defragmentation.ScheduleError, // the parse error of the defragmentation schedule
		"defragment": s.setDefragmentation,             // percent/MiB/seconds, or off
		"maxPause":   &d.Defragmentation.MaxPauseSeconds,
		"quota":      withParsed(func(mib int64) { o.Template.QuotaBytes = mib << 20 }),
		"newQuota":   withParsed(func(mib int64) { d.NewVolumeQuota = mib << 20 }),
		"class":      oneOf(storageClasses[:], func(c uint8) { spec.class, o.PVCTemplateDiff = c, "storageClassName is "+storageClasses[c] }),
		"size": withParsed(func(bytes int64) { // in bytes, a multiple of 1 GiB
			spec.size, o.PVCTemplateDiff = uint8(bytes/gib), fmt.Sprint("storage.size is ", bytes)
		}),
		"keep":    &d.KeepEvictedMembers,                                   // spec.maintenance.nodeDrain.policy is Wait
		"toLabel": func(pvcs string) { o.PVCsToLabel = splitCommas(pvcs) }, // PVCs without the current spec.commonMetadata
		"replace": func(id string) {
			if assignValue(&d.MemberToReplace, id) != nil {
				d.InvalidReplaceValue = id
			}
		},
	}
}

func (s *Story) authKeywords() keywords {
	a := &s.overlay.Auth
	return keywords{
		"managed": &a.Managed, "cluster": &a.ClusterID, "pending": &a.Pending, "message": &a.Message, "outdated": &a.SecretsOutdated,
		"reason": func(value string) { a.Reason, a.Advice = reason.Reason(value), []advice.Advice{advice.ShowUsers} },
	}
}

func (s *Story) applyObjectLine(args []string) error {
	kind, name, ok := strings.Cut(args[0], "/")
	if !ok || len(args) < 2 {
		return errors.New("want Kind/name State [detail]")
	}
	object := state.Object{Kind: kind, Name: name, State: state.ObjectState(args[1]), Detail: strings.Join(args[2:], " "), ClientsOnly: name == "demo-client"}
	object.HidesData = object.Detail == "volumeMounts"
	if kind == "StatefulSet" && object.State == state.ObjectMissing {
		s.model.sts = statefulSet{absent: true}
	}
	if i := slices.IndexFunc(s.overlay.Objects, func(o state.Object) bool { return o.Kind == kind && o.Name == name }); i >= 0 {
		s.overlay.Objects[i] = object
	} else {
		s.overlay.Objects = append(s.overlay.Objects, object)
	}
	return nil
}

func (s *Story) certificateKeywords() keywords {
	c := &s.overlay.Certificates
	return keywords{
		"wanted": &c.SecretsToIssue, "lost": &c.LostCAs,
		"foreign": func(secret string) {
			c.MismatchedSecrets, c.MismatchedCA, c.MismatchInUse = strings.Fields(secret), "demo-client-ca", secret != "" && secret != "demo-client-tls"
			c.MemberSecretMismatched = secret == "demo-member-tls"
		},
		"unusable": func(value string) { // demo-client-ca:"the key ca.crt is missing"
			secret, cause, _ := strings.Cut(value, ":")
			c.UnusableCAs = append(c.UnusableCAs, state.UnusableCA{Secret: secret, Cause: cause})
			if !slices.Contains(c.LostCAs, secret) {
				c.LostCAs = append(c.LostCAs, secret)
			}
		},
		"deleted": s.deleteSecret, "restored": s.restoreSecret,
		"unsigned": &c.MemberCertsLost, "blind": &c.OperatorLockedOut, "incomplete": &c.Incomplete,
		"wal":   func(secret string) { c.WAL = state.WALCertificate{Secret: secret, Due: true} },
		"early": func(expiry string) { c.StillValid, c.EarliestExpiry = true, expiry },
		"source": func(value string) { // my-peer:SecretInvalid:"tls.key is missing"; an empty value clears the problem
			c.ExternalProblems = nil
			if parts := strings.SplitN(value, ":", 3); len(parts) == 3 {
				c.ExternalProblems = []state.SecretProblem{{Name: parts[0], Reason: reason.Reason(parts[1]), Message: parts[2],
					Advice: []advice.Advice{advice.CorrectTLSSecret}}}
			}
		},
	}
}

// deleteSecret has an effect only on an unusable CA and the two sides of a mismatch. The operator issues any other certificate again unnoticed.
func (s *Story) deleteSecret(name string) {
	switch c := &s.overlay.Certificates; {
	case s.forgetUnusableCA(name):
	case name == c.MismatchedCA:
		*c = state.Certificates{LostCAs: append(c.LostCAs, name)}
	case slices.Contains(c.MismatchedSecrets, name):
		*c = state.Certificates{LostCAs: c.LostCAs, SecretsToIssue: []string{name}}
	}
}

// forgetUnusableCA removes a Secret from the unusable CAs, and reports whether it was one.
func (s *Story) forgetUnusableCA(name string) bool {
	c := &s.overlay.Certificates
	before := len(c.UnusableCAs)
	c.UnusableCAs = slices.DeleteFunc(c.UnusableCAs, func(ca state.UnusableCA) bool { return ca.Secret == name })
	return len(c.UnusableCAs) < before
}

// restoreSecret puts the original of a CA back.
func (s *Story) restoreSecret(name string) {
	s.forgetUnusableCA(name)
	c := &s.overlay.Certificates
	if c.LostCAs = slices.DeleteFunc(c.LostCAs, func(ca string) bool { return ca == name }); name == c.MismatchedCA {
		*c = state.Certificates{LostCAs: c.LostCAs}
	}
}

// rotationKeywords requests a CA rotation and returns the keywords of a "rotation" line.
func (s *Story) rotationKeywords() keywords {
	s.rotation, s.model.rotation = state.Rotation{}, caRotation{requested: true}
	return keywords{
		"name": &s.rotation.Name, "lagging": &s.rotation.StepInterrupted, "until": &s.rotation.GracePeriodEnd,
		"stage": oneOf(stageNames[:], func(stage uint8) { // all members have reached this stage
			s.model.rotation.stage, s.model.rotation.issuedStage = stage, stage
			for i := range s.model.nodes {
				s.model.nodes[i].mountedStage, s.model.nodes[i].loadedStage = stage, stage
			}
		}),
	}
}

// etcdOverlay extends or replaces the model's member list in the observation.
type etcdOverlay struct {
	response state.EtcdView
	// unknownMembers are in the member list but belong to no pod.
	unknownMembers etcd.Members
	urls           urlOverlay
}

func (s *Story) etcdKeywords() keywords {
	model, e := &s.model, &s.etcd
	withMember := func(set func(memberRef)) any {
		return oneOf(memberNames[:], func(i uint8) { set(model.memberAt(int(i))) })
	}
	return keywords{
		"revision":     &s.keys.revision,
		"memory":       &s.keys.memoryLimit,
		"archived":     withParsed(func(revision int64) { s.keys.archive = &memberapi.ArchiveStatus{Revision: revision} }),
		"prefix":       s.keys.parsePrefix, // the keys with a prefix, and their size in MiB: /logs/:340
		"del":          s.deleteKeys,
		"update":       e.urls.updatePeerURL,
		"leader":       withMember(func(r memberRef) { model.leader = r.ordinal }),
		"corrupt":      withMember(func(r memberRef) { model.alarm = r }),
		"alarms":       &s.keys.corruptAlarms,
		"full":         withMember(func(r memberRef) { s.keys.noSpaceAlarms = append(s.keys.noSpaceAlarms, r.memberID()) }),
		"error":        func(message string) { e.response = state.EtcdView{Error: message} },
		"unauthorized": func(message string) { e.response = state.EtcdView{Error: message, Unauthorized: true} },
		"cluster":      withParsed(func(id etcd.ClusterID) { e.response = state.EtcdView{QuorumReadOK: true, ClusterID: id} }),
		"free":         func() { e.response = state.EtcdView{} },
		"remove": withParsed(func(id etcd.MemberID) { // etcdctl member remove, for a stranger
			e.unknownMembers = slices.DeleteFunc(e.unknownMembers, func(m etcd.Member) bool { return m.ID == id })
		}),
		"stranger": withParsed(func(id etcd.MemberID) {
			e.unknownMembers = append(e.unknownMembers, etcd.Member{
				ID: id, Name: "stranger", PeerURLs: []string{"https://elsewhere:2380"}, ClientURLs: []string{"https://elsewhere:2379"},
			})
		}),
	}
}
