package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Tell changes the world by one line: a subject, and what is said of it.
//
//	member demo-0 key=value ...               see podWords and volumeWords
//	cluster key=value ...                     see clusterWords; so for etcd, certificates, rotation, origin, restore
//	object StatefulSet/demo Drifted "image"
//	validation Failed "heartbeat must be positive" | Unschedulable:"no node"
//	refused ExpandVolumes "exceeded quota"    the API server refuses an action for good
//	unretained data-demo-0 demo-peer-ca       these claims and Secrets would go with the EtcdCluster
//	compacted 100 200                         at these revisions; see odd in volumeWords
//	scaled 1                                  see shortLines
func (s *Story) Tell(line string) error {
	all := fields(line)
	if len(all) == 0 {
		return nil
	}
	subject, args := all[0], all[1:]
	if of, ok := map[string]func() words{
		"cluster": s.clusterWords, "etcd": s.etcdWords, "certificates": s.certificateWords,
		"rotation": s.rotationWords, "origin": s.originWords, "restore": s.restoreWords,
	}[subject]; ok {
		return of().read(args)
	}
	switch subject {
	case "member":
		return s.tellMember(etcd.MemberName(args[0]), args[1:])
	case "object":
		return s.tellObject(args)
	case "validation":
		s.verdict = args
	case "refused":
		s.seen.Refused = map[string]state.Failure{args[0]: classify.APIError(args[1])}
	case "unretained":
		s.seen.OwnerRefsToRemove = state.Retention{Claims: commaList(args[0]), Secrets: args[1:]}
	case "unowned":
		s.seen.OwnerRefsToAdd = commaList(args[0])
	case "compacted":
		return s.keys.tellCompacted(args)
	default:
		return s.shortLines().read([]string{strings.Join(all, "=")})
	}
	return nil
}

// shortLines are the subjects with one value, or none.
func (s *Story) shortLines() words {
	return words{
		"self":      &s.seen.Self,      // another operator looks
		"scaled":    &s.w.set.replicas, // somebody scales the StatefulSet
		"reapplied": s.reapply,         // the EtcdCluster was deleted and applied again
		"spec":      s.changeSpec,      // what members are started with changes, in these words
		"release":   s.tellRelease,     // members and template are of it, from now on
		"hashed":    s.tellHashed,      // so many seconds ago; members are compared once a day
	}
}

func (s *Story) changeSpec(changes string) {
	s.w.spec.config++  // from configs on, so that none is the bad one
	if changes == "" { // the template follows already
		s.w.set.config = s.w.spec.config
	}
	s.seen.Template = state.Template{Wanted: fmt.Sprint("h", s.w.spec.config-configs), Version: s.seen.Template.Version, Changes: parseChanges(changes)}
}

func (s *Story) reapply() {
	s.w.applyAgain()
	s.seen.Record.Operator, s.restore.granted = "", nil
	for i := range s.seen.Objects {
		s.seen.Objects[i].State = state.ObjectMissing
	}
}

func (s *Story) clusterWords() words {
	d, o, spec := &s.desired, &s.seen, &s.w.spec
	return words{
		"replicas": &spec.replicas, "paused": &spec.paused, "hibernated": &spec.hibernated,
		"version": &d.Version, "operator": &d.Operator, "supervised": &d.Supervised, "approve": &d.Approved,
		"deleting": &o.Deleting, "waking": &o.Waking, "compact": &d.CompactOnNoSpace,
		"podRefused": func(why string) { o.Template.PodRefused = trouble(why) },
		"podInDoubt": func(why string) { o.Template.PodInDoubt = trouble(why) },
		"dryRunFailed": func(why string) {
			o.Template.PodInDoubt = &state.Problem{Reason: reason.CheckingAdmission, Message: why, Transient: true}
		},

		"wanted":     &d.SurvivorWanted,            // spec.quorumLoss is Survivor
		"longLost":   &o.LostLong,                  // quorum is lost for long enough
		"etcd":       s.releases.holdAt,            // the cluster's version stays that; empty: no longer
		"schedule":   &d.Defragmentation.Malformed, // why it cannot be read
		"defragment": s.tellDefragmentation,        // percent/MiB/seconds, or off
		"quota":      parsed(func(mib int64) { o.Template.Quota = mib << 20 }),
		"newQuota":   parsed(func(mib int64) { d.NewVolumeQuota = mib << 20 }),
		"class":      oneOf(classes[:], func(c uint8) { spec.class, o.ClaimTemplateDiff = c, "storageClassName is "+classes[c] }),
		"size": parsed(func(bytes int64) { // whole GiB
			spec.size, o.ClaimTemplateDiff = uint8(bytes/gib), fmt.Sprint("storage.size is ", bytes)
		}),
		"replace": func(id string) {
			if assign(&d.Replace, id) != nil {
				d.NoMember = id
			}
		},
	}
}

func (s *Story) tellObject(args []string) error {
	kind, name, ok := strings.Cut(args[0], "/")
	if !ok || len(args) < 2 {
		return errors.New("want Kind/name State [detail]")
	}
	told := state.Object{Kind: kind, Name: name, State: state.ObjectState(args[1]), Detail: strings.Join(args[2:], " "), ForClients: name == "demo-client"}
	if kind == "StatefulSet" && told.State == state.ObjectMissing {
		s.w.set = statefulSet{absent: true}
	}
	if i := slices.IndexFunc(s.seen.Objects, func(o state.Object) bool { return o.Kind == kind && o.Name == name }); i >= 0 {
		s.seen.Objects[i] = told
	} else {
		s.seen.Objects = append(s.seen.Objects, told)
	}
	return nil
}

func (s *Story) certificateWords() words {
	c := &s.seen.Certificates
	return words{
		"wanted": &c.SecretsToIssue, "lost": &c.LostAuthorities,
		"foreign": func(secret string) {
			c.Foreign, c.ForeignTo, c.ForeignInUse = strings.Fields(secret), "demo-client-ca", secret != "" && secret != "demo-client-tls"
			c.ForeignToMembers = secret == "demo-member-tls"
		},
		"unsigned": &c.Unsigned, "blind": &c.OperatorLockedOut, "incomplete": &c.Incomplete,
		"early": func(expiry string) { c.Early, c.Expiry = true, expiry },
		"source": func(value string) { // my-peer:SecretInvalid:"tls.key is missing"; empty: all is well
			c.Sources = nil
			if parts := strings.SplitN(value, ":", 3); len(parts) == 3 {
				c.Sources = []state.Source{{Name: parts[0], Reason: reason.Reason(parts[1]), Message: parts[2]}}
			}
		},
	}
}

// rotationWords ask for other certificate authorities.
func (s *Story) rotationWords() words {
	s.rotation, s.w.authorities = state.Rotation{}, authorities{asked: true}
	return words{
		"name": &s.rotation.Name, "lagging": &s.rotation.Lagging, "until": &s.rotation.Until,
		"stage": oneOf(stageNames[:], func(stage uint8) { // all members have come that far
			s.w.authorities.stage, s.w.authorities.told = stage, stage
			for i := range s.w.nodes {
				s.w.nodes[i].disk, s.w.nodes[i].loaded = stage, stage
			}
		}),
	}
}

// toldEtcd is what the operator hears of etcd beside, or in place of, the World's member list.
type toldEtcd struct {
	answer state.EtcdView
	// unknown are listed, and none of the pods.
	unknown etcd.Members
	urls    toldURLs
}

func (s *Story) etcdWords() words {
	w, e := &s.w, &s.etcd
	member := func(use func(ref)) any {
		return oneOf(names[:], func(i uint8) { use(w.refAt(int(i))) })
	}
	return words{
		"revision":     &s.keys.revision,
		"update":       e.urls.update,
		"pods":         &e.urls.pods,
		"data":         &e.urls.data,
		"leader":       member(func(r ref) { w.leader = r.ordinal }),
		"corrupt":      member(func(r ref) { w.alarm = r }),
		"alarms":       &s.keys.alarms,
		"full":         member(func(r ref) { s.keys.full = append(s.keys.full, r.memberID()) }),
		"error":        func(why string) { e.answer = state.EtcdView{Error: why} },
		"unauthorized": func(why string) { e.answer = state.EtcdView{Error: why, Unauthorized: true} },
		"cluster":      parsed(func(id etcd.ClusterID) { e.answer = state.EtcdView{QuorumReadOK: true, ClusterID: id} }),
		"free":         func() { e.answer = state.EtcdView{} },
		"stranger": parsed(func(id etcd.MemberID) {
			e.unknown = append(e.unknown, etcd.Member{ID: id, Name: "stranger", PeerURLs: []string{"https://elsewhere:2380"}, ClientURLs: []string{"https://elsewhere:2379"}})
		}),
	}
}
