package plan_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	demoCluster = `etcdcluster.etcd.quorate.dev demo`
	patchDemo   = `patch ` + demoCluster + ` `
	annotation  = `annotate --overwrite ` + demoCluster + ` etcd.quorate.dev/`
	etcdctl     = `quorate etcdctl demo -- `
)

// effects translates each request of a printed command into story lines, which "; " separates. It sees only the text of the
// command, so that a wrong object, field or value has no effect, or a wrong one. $1 is a group of the pattern. find looks up what
// Kubernetes or the plugin would look up, by the first group, and its results follow the groups. It returns nil if there is no such object.
var effects = []struct {
	pattern, lines string
	find           func(s *story, name string) []string
}{
	{patchDemo + `spec.(paused|hibernated|replicas)=(\w+)`, "cluster $1=$2", nil},
	{patchDemo + `spec.version="(.+)"`, "cluster version=$2 line=false", findRelease},
	{patchDemo + `spec.storage.size="(.+)"`, "cluster size=$2; $3", findVolumeSize},
	{patchDemo + `spec.storage.storageClassName="(.+)"`, "cluster class=$1", nil},
	{patchDemo + `spec.etcd.quotaBackend="(.+)"`, "quota $2", findMiB},
	{patchDemo + `spec.podTemplate.resources.limits.memory="(.+)"`, "etcd memory=$2", findMiB},
	{patchDemo + `spec.maintenance.compaction.policy="WhenNeeded"`, "cluster compact", nil},
	{patchDemo + `spec.maintenance.defragmentation.maxPause="(\d+)s"`, "cluster maxPause=$1", nil},
	{patchDemo + `spec.maintenance.defragmentation.policy="WhenFull"`, "cluster defragment=off", nil},
	{patchDemo + `spec.maintenance.nodeDrain.policy="Wait"`, "cluster keep", nil},
	{patchDemo + `spec.quorumLoss.policy="Manual"`, "cluster wanted=false", nil},
	{patchDemo + `spec.networkPolicy.egress="Restricted"`, "object NetworkPolicy/demo Outdated", nil},
	{patchDemo + `spec.bootstrap.restore.exclude=\[(.+)\]`, "store exclude=$1", nil},
	{patchDemo + `spec.bootstrap(?:.restore.revision)?=null`, "names nothing", nil},
	{patchDemo + `spec.bootstrap.restore.(?:at|storedName|backupName|claimName|file|allowUnprotected)=null`, "", nil},
	{patchDemo + `spec.auth=null`, "auth managed=false pending=false", nil},
	{patchDemo + `--subresource=status status.clusterID=null`, "forgotten", nil},
	{`patch etcdrestore.etcd.quorate.dev (\S+) spec.replacesClusterID="c0(\d)"`, "restore replaces=$2", findRestore},
	{`patch etcdrestore.etcd.quorate.dev (\S+) spec.lostMembers=\[(.+)\]`, "restore lost=$2", findRestore},
	{`patch storageclass.storage.k8s.io (\S+) allowVolumeExpansion=true`, "$2", findPVCsOfClass},

	{annotation + `(operator|approve)=(\S+)`, "cluster $1=$2", nil},
	{annotation + `exclude=(\S+)`, "store exclude=$1", nil},
	{annotation + `volumes-migrated=(\S+)`, "volumes declared=$1", nil},
	{annotation + `admit-clients=(\S+)`, "volumes admitted=$1", nil},
	{annotation + `start-empty=(\S+)`, "origin consent=$1", nil},
	{annotation + `replace-`, "cluster replace=0", nil},
	{annotation + `rotate-ca=\$\(date \+%s\)`, "rotation name=now", nil},
	{annotation + `source-stopped(?:-|=(\S+))`, "move sourceStopped=$1", nil},
	{annotation + `target-stopped=(\S+)`, "move targetStopped=$1", nil},
	{`annotate --overwrite pvc (\S+) etcd.quorate.dev/formed=(\w+)`, "member $3 marked=$2", findPVC},
	{`annotate --overwrite pvc (.+) etcd.quorate.dev/allow-deletion=true`, "", unprotectPVCs},
	{`label --overwrite pvc (.+)`, "restore labelled", findUnlabeledPVCs},
	{`label secret (\S+) etcd.quorate.dev/ca-`, "", unprotectCA},

	{`delete pod (\S+)`, "member $1 deleted", findPod},
	{`delete pvc (\S+) --wait=false`, "member $2 claim=leaving", findUnprotectedPVC},
	{`delete secret (\S+)`, "certificates deleted=$1", findUnprotectedSecret},
	{`delete (Service) (\S+)`, "object $1/$2 Missing", nil},
	{`delete job.batch (\S+)`, "origin sending= failure= trouble=", findSendJob},
	{`delete etcdrestore.etcd.quorate.dev (\S+)`, "restore gone", findRestore},
	{`delete etcdbackup.etcd.quorate.dev (\S+)`, "restore runningBackup=", findRunningBackup},
	{`apply -f (\S+)\.yaml`, "certificates restored=$1", nil}, // The file is named after the Secret in it.
	{`scale statefulset.apps demo --replicas=(\d)`, "scaled $1", nil},
	{`uncordon node-(\d)`, "member demo-$1 node=uncordoned", nil},
	{`wait ` + demoCluster + ` --timeout=10m --for=jsonpath='\{.status.conditions\[\?\(@.type=="Ready"\)\].reason\}'=(\w+)`, "", awaitReason},
	{`echo '\{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdRestore","metadata":\{"generateName":"[a-z-]+"\},"spec":\{"clusterName":"demo",` +
		`("replacesClusterID":"c0(\d)","source":"Backup","backup":\{"claimName":"\S+)","file":"data/member/snap/db"\}\}\}' \| create -f -`,
		"restore name=back replaces=$2", findReadableDatabase},

	{`quorate hibernate demo`, "cluster hibernated=true", nil},
	{`quorate wake demo`, "cluster hibernated=false", nil},
	{`quorate replace demo (\S+)`, "cluster replace=$2", findMemberID},
	{`quorate backup demo --without-quorum`, "restore runningBackup=manual", nil},
	{`quorate restore demo(?: --(?:backup|revision|from) \S+)?`, "restore name=back", nil},
	{`quorate restore demo --survivor(?: --lost-member=(\S+))?`, "restore survivor lost=$1", nil},
	{`quorate import (.+) --undo`, "move away=false", findMove},
	{`quorate import (.+)`, "move stopped", findMove},
	{etcdctl + `member update (\w+) --peer-urls=https://([\w-]+).demo-peers:2380`, "etcd update=$3:$2", findMemberName},
	{etcdctl + `member remove (\w+)`, "etcd remove=$1", nil},
	{etcdctl + `alarm disarm`, "etcd alarms=", nil},
	{etcdctl + `del --prefix (\S+)`, "etcd del=$1", nil},
}

// readAdvice returns the advice of the cluster and of its EtcdRestore, as they print it.
func (s *story) readAdvice() message.Message {
	d, o := s.decide(), s.Observe()
	if o.RestoreRequest != nil {
		status := plan.RestoreRefusal(&o, o.RestoreRequest)
		if status == nil {
			status = new(plan.RestoreStatusOf(s.Desired(), o, d))
		}
		d.Join(status.Message)
	}
	return d.Message.In(advice.Scope{Namespace: "default", Cluster: "demo"})
}

// followAdvice runs the command of an advice as it is printed. The arguments are its name, and PLACEHOLDER=value for each placeholder.
func (s *story) followAdvice(given message.Message, arguments []string) (err error) {
	a, found := list.First(given.Advice, func(a advice.Advice) bool { return a.Name == arguments[0] })
	if !found {
		return fmt.Errorf("this advice is not given: %s", given)
	}
	command := placeholderPattern.ReplaceAllStringFunc(a.Command, func(placeholder string) string {
		argument, found := list.First(arguments, func(argument string) bool { return strings.HasPrefix(argument, placeholder+"=") })
		if !found {
			err = fmt.Errorf("the story has no value for %s in: %s", placeholder, a.Command)
		}
		return strings.TrimPrefix(argument, placeholder+"=")
	})
	if s.followed = append(s.followed, a.Name); err != nil {
		return err
	}
	return s.runCommand(command)
}

func (s *story) runCommand(command string) error {
	desired, observed := s.Desired(), deepCopy(s.t, s.Observe())
	for part := range strings.SplitSeq(command, " && ") {
		requests, err := splitRequests(part)
		for _, request := range requests {
			err = errors.Join(err, s.applyRequest(request))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", part, err)
		}
	}
	if semanticDiff(desired, s.Desired()) == "" && semanticDiff(observed, s.Observe()) == "" {
		return fmt.Errorf("the command changes nothing: %s", command)
	}
	return nil
}

// requireCure fails if a steady cluster still gives an advice that was just followed. "run" does not print that of an EtcdRestore.
func (s *story) requireCure(d *datadriven.TestData) {
	if len(s.followed) == 0 || s.decide().Outcome != decision.OutcomeSteady {
		return
	}
	for _, a := range s.readAdvice().Advice {
		if slices.Contains(s.followed, a.Name) {
			d.Fatalf(s.t, "the advice is still given: %s", a)
		}
	}
}

// TestUselessCommandsAreCaught plants commands in an advice. They must fail a story even if its output is rewritten.
func TestUselessCommandsAreCaught(t *testing.T) {
	for _, tc := range []struct{ old, planted, want string }{
		{"", "", ""},
		{"false", "true", "changes nothing"},
		{"paused", "pause", "do not know the request"},
		{" demo ", " other ", "do not know the request"},
		{"-n default ", "", "lacks the namespace"},
		{"false", "VALUE", "no value for VALUE"},
		{"kubectl ", "kubectl -n default delete pod demo-4 && kubectl ", "there is no demo-4"},
	} {
		s := &story{Story: sim.NewStory(1), t: t}
		if s.run(""); s.ApplyLine("cluster paused") != nil {
			t.Fatal("the cluster cannot be paused")
		}
		given := s.readAdvice()
		given.Advice[0].Command = strings.Replace(given.Advice[0].Command, tc.old, tc.planted, 1)
		if err := s.followAdvice(given, []string{"Resume"}); (err == nil) != (tc.want == "") || !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: got the error %v, want %q", given.Advice[0].Command, err, tc.want)
		}
	}
}

var (
	placeholderPattern = regexp.MustCompile(`\b[A-Z][A-Z_]+\b`)
	// programPattern matches the start of a command. Only those for Nodes and StorageClasses need no namespace.
	programPattern = regexp.MustCompile(`kubectl (?:(quorate )?-n default |(uncordon |patch storageclass))`)
	patchPattern   = regexp.MustCompile(`^(patch .+) --type merge -p '(.+)'$`)
	deletePattern  = regexp.MustCompile(`^(delete \S+) (.+?)( --wait=false)?$`)
)

// splitRequests returns a command without kubectl and the namespace, once for each field of a patch and each object of a deletion.
func splitRequests(command string) (requests []string, err error) {
	if !programPattern.MatchString(command) {
		return nil, errors.New("the command lacks the namespace")
	}
	command = programPattern.ReplaceAllString(command, "$1$2")
	if m := patchPattern.FindStringSubmatch(command); m != nil {
		return flattenPatch(m[1]+" ", json.RawMessage(m[2]))
	}
	if m := deletePattern.FindStringSubmatch(command); m != nil {
		return list.Map(strings.Fields(m[2]), func(name string) string { return m[1] + " " + name + m[3] }), nil
	}
	return []string{command}, nil
}

// flattenPatch returns prefix+"path=JSON" for each field.
func flattenPatch(prefix string, patch json.RawMessage) (fields []string, err error) {
	if patch[0] != '{' {
		return []string{strings.TrimSuffix(prefix, ".") + "=" + string(patch)}, nil
	}
	var object map[string]json.RawMessage
	err = json.Unmarshal(patch, &object)
	for _, key := range slices.Sorted(maps.Keys(object)) {
		nested, nestedErr := flattenPatch(prefix+key+".", object[key])
		fields, err = append(fields, nested...), errors.Join(err, nestedErr)
	}
	return fields, err
}

func (s *story) applyRequest(request string) (err error) {
	for _, effect := range effects {
		values := regexp.MustCompile("^" + effect.pattern + "$").FindStringSubmatch(request)
		if values == nil {
			continue
		}
		if effect.find != nil {
			results := effect.find(s, values[1])
			if results == nil {
				return fmt.Errorf("%s: there is no %s", request, values[1])
			}
			values = append(values, results...)
		}
		for line := range strings.SplitSeq(os.Expand(effect.lines, func(n string) string { return values[n[0]-'0'] }), "; ") {
			err = errors.Join(err, s.ApplyLine(line))
		}
		return err
	}
	return fmt.Errorf("the stories do not know the request %q", request)
}

// foundIf returns the results of a lookup. They are not nil if it has succeeded.
func foundIf(isFound bool, results ...string) []string {
	if !isFound {
		return nil
	}
	return append([]string{}, results...)
}

// findRelease resolves a line at once. version_line.txt shows how the operator records its choice.
func findRelease(_ *story, version string) []string {
	if release, isLine := etcd.DefaultRelease(version); isLine {
		version = release.String()
	}
	return []string{version}
}

func findMiB(_ *story, quantity string) []string {
	q, err := resource.ParseQuantity(quantity)
	return foundIf(err == nil, fmt.Sprint(q.Value()>>20))
}

// findVolumeSize returns the size in bytes, and the line for a default quota, which follows it.
func findVolumeSize(s *story, quantity string) []string {
	q, err := resource.ParseQuantity(quantity)
	quota := ""
	if s.Desired().QuotaFollowsVolume {
		quota = fmt.Sprint("quota ", etcdsettings.DefaultQuotaBytes(q.Value())>>20)
	}
	return foundIf(err == nil, fmt.Sprint(q.Value()), quota)
}

func (s *story) findMember(match func(state.Member) bool) (state.Member, bool) {
	return list.First(s.Observe().Members, match)
}

func findPod(s *story, name string) []string {
	_, found := s.findMember(func(m state.Member) bool { return string(m.Name) == name && m.Pod != state.PodAbsent })
	return foundIf(found)
}

// findPVC returns the member that has the PVC.
func findPVC(s *story, name string) []string {
	m, found := s.findMember(func(m state.Member) bool { return m.PVC != nil && m.PVC.Name == name })
	return foundIf(found, string(m.Name))
}

// findPVCsOfClass returns the lines that let these PVCs grow.
func findPVCsOfClass(s *story, class string) []string {
	members := list.Filter(s.Observe().Members, func(m state.Member) bool { return m.PVC != nil && m.PVC.StorageClass == class })
	lines := list.Map(members, func(m state.Member) string { return "member " + string(m.Name) + " cannotgrow=false" })
	return foundIf(len(members) > 0, strings.Join(lines, "; "))
}

func findUnlabeledPVCs(s *story, pvcsAndLabels string) []string {
	unlabeled := s.Observe().UnlabeledPVCs
	names := list.Map(unlabeled.PVCs, func(pvc state.EpochPVC) string { return pvc.Name })
	return foundIf(pvcsAndLabels == strings.Join(slices.Concat(names, unlabeled.MissingLabels), " "))
}

// findReadableDatabase verifies that the PVC at the end of a spec has a database that an agent can read.
func findReadableDatabase(s *story, spec string) []string {
	m, found := s.findMember(func(m state.Member) bool { return m.PVC != nil && strings.HasSuffix(spec, `"`+m.PVC.Name) })
	return foundIf(found && m.Agent != nil && m.Agent.Database != nil && m.Agent.Database.Index > 0)
}

func findMemberID(s *story, name string) []string {
	entry, found := list.First(s.Observe().Etcd.Members, func(m etcd.Member) bool { return string(m.Name) == name })
	return foundIf(found, entry.ID.String())
}

func findMemberName(s *story, id string) []string {
	entry, found := list.First(s.Observe().Etcd.Members, func(m etcd.Member) bool { return m.ID.String() == id })
	return foundIf(found, string(entry.Name))
}

func findRestore(s *story, name string) []string {
	request := s.Observe().RestoreRequest
	return foundIf(request != nil && request.Name == name)
}

func findRunningBackup(s *story, name string) []string {
	request := s.Observe().RestoreRequest
	return foundIf(request != nil && request.RunningBackup == name)
}

func findSendJob(s *story, name string) []string {
	source := s.Observe().BackupSource
	return foundIf(source != nil && source.Job == name)
}

func findMove(s *story, arguments string) []string {
	return foundIf(arguments == strings.Join(s.Desired().Move.Arguments, " "))
}

func unprotectCA(s *story, secret string) []string {
	s.unprotectedCA = secret
	return foundIf(true)
}

// findUnprotectedSecret stands for the admission policy that refuses to delete a CA.
func findUnprotectedSecret(s *story, name string) []string {
	return foundIf(!strings.HasSuffix(name, "-ca") || name == s.unprotectedCA)
}

func unprotectPVCs(s *story, names string) []string {
	s.unprotectedPVCs = strings.Fields(names)
	return foundIf(!slices.ContainsFunc(s.unprotectedPVCs, func(name string) bool { return findPVC(s, name) == nil }))
}

// findUnprotectedPVC stands for the admission policy that protects each PVC with data. It is stricter, because an empty
// PVC may get data before the user runs a command.
func findUnprotectedPVC(s *story, name string) []string {
	if !slices.Contains(s.unprotectedPVCs, name) {
		return nil
	}
	return findPVC(s, name)
}

// awaitReason lets the operator work, as the next part of a command starts only afterwards.
func awaitReason(s *story, want string) []string {
	s.Settle()
	s.awaited += s.run("")
	return foundIf(s.decide().Reason == reason.Reason(want))
}
