package resource

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// VersionEvidence holds the etcd versions that the objects of a formed cluster name. Invalid ones are ignored.
type VersionEvidence struct {
	// Template is the version in the StatefulSet's pod template.
	Template string
	// Pods are the versions that the member pods were created for.
	Pods []string
	// PVCs are the values of v1alpha1.AnnotationVersion.
	PVCs []string
}

// ChooseVersion returns the etcd release that spec.version stands for. No other code interprets that field. isLine is
// true if it names a supported line; the result must then be recorded. See docs/decisions/0014-multiple-etcd-versions.md#published-releases.
func ChooseVersion(c *v1alpha1.EtcdCluster, evidence VersionEvidence, restartRequested bool) (version string, isLine bool) {
	newest, isLine := etcd.DefaultRelease(c.Spec.Version)
	if !isLine {
		return c.Spec.Version, false
	}
	kept := ptr.Deref(c.Status.Record.MemberImage, v1alpha1.MemberImageRecord{}).Version
	for _, texts := range [][]string{{c.Status.Record.Version, evidence.Template}, evidence.Pods, {kept}, evidence.PVCs} {
		patches := slices.DeleteFunc(state.ParseVersions(texts), func(v etcd.Version) bool { return v.Line() != newest.Line() })
		if len(patches) == 0 {
			continue
		}
		chosen := slices.MaxFunc(patches, etcd.Version.Compare)
		// The image of a pod does not count, because a new template does not get it.
		hasImage := chosen.Published() || chosen.String() == evidence.Template || chosen.String() == kept
		if chosen.Compare(newest) > 0 || hasImage && !restartRequested {
			return chosen.String(), true
		}
		break
	}
	return newest.String(), true
}
