package resource

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// JobInputs holds the values that a Job gets from the operator, the cluster and the store.
type JobInputs struct {
	// BackupImage is the image with cmd/backup. MemberImage is the member image for the cluster's etcd version.
	BackupImage, MemberImage string
	// ProxyEnv is the result of ProxyEnv for the operator's environment.
	ProxyEnv []corev1.EnvVar
	// Defaults is the result of JobDefaults.
	Defaults v1alpha1.PodTemplate
	// DatabaseBytes is that of backuppod.Settings. It is no part of a Scope: a larger backup is no reason to replace a Job.
	DatabaseBytes int64 `json:"-"`
	// Store is the store that the Job accesses. The Jobs of a restore take theirs from RestoreFrom.
	Store v1alpha1.EtcdBackupStoreSpec
}

// JobDefaults returns the pod settings that Jobs inherit from a cluster. If c is nil, it returns those that the newest
// started backup has recorded: the rules of a namespace outlive the cluster.
func JobDefaults(c *v1alpha1.EtcdCluster, backups ...*v1alpha1.EtcdBackup) v1alpha1.PodTemplate {
	if c != nil {
		return podsettings.JobDefaults(c.Spec)
	}
	return ptr.Deref(newestStatus(backups).Record.JobDefaults, v1alpha1.PodTemplate{})
}

// DatabaseBytes returns the size of the database in the newest of the backups that has one, or zero.
func DatabaseBytes(backups []*v1alpha1.EtcdBackup) int64 {
	lacksSize := func(b *v1alpha1.EtcdBackup) bool { return b.Status.SizeBytes == 0 }
	return newestStatus(slices.DeleteFunc(slices.Clone(backups), lacksSize)).SizeBytes
}

// newestStatus returns the status of the backup that has started last, or the zero value.
func newestStatus(backups []*v1alpha1.EtcdBackup) (newest v1alpha1.EtcdBackupStatus) {
	for _, b := range backups {
		if newest.StartTime == nil || newest.StartTime.Before(b.Status.StartTime) {
			newest = b.Status
		}
	}
	return newest
}

// JobDefaultsToRecord returns the value for status.record.jobDefaults of a backup. It omits environment variables, which
// may hold secrets.
func JobDefaultsToRecord(c *v1alpha1.EtcdCluster) *v1alpha1.PodTemplate {
	t := JobDefaults(c)
	t.Env = nil
	if equality.Semantic.DeepEqual(t, v1alpha1.PodTemplate{}) {
		return nil
	}
	return &t
}

// proxyUserinfo matches the start of a proxy's URL up to the host, even if the scheme is omitted or the password is not escaped.
var proxyUserinfo = regexp.MustCompile(`(?s)^(\w+://)?.*@`)

// ProxyEnv returns the proxy variables of an environment. As in net/http, a name in capitals takes precedence.
// It removes user and password, because every tenant can read its Jobs.
func ProxyEnv(getenv func(string) string) (env []corev1.EnvVar) {
	for _, name := range []string{"HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY"} {
		if value := cmp.Or(getenv(name), getenv(strings.ToLower(name))); value != "" {
			env = append(env, corev1.EnvVar{Name: name, Value: escapeArg(proxyUserinfo.ReplaceAllString(value, "$1"))})
		}
	}
	return env
}
