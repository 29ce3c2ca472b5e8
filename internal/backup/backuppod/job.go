// Package backuppod builds the Jobs that run cmd/backup, for the operator and the plugin.
package backuppod

import (
	"cmp"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/lib/version"
)

// ScratchMount is the mount of the directory for large temporary files.
var ScratchMount = corev1.VolumeMount{Name: "scratch", MountPath: "/scratch"}

const credentialsVolume, encryptionVolume, signingVolume = "store-credentials", "age", "signing"

// Settings holds the inputs of a Job besides its store and its request.
type Settings struct {
	// Image contains cmd/backup.
	Image string
	// Proxy holds the operator's proxy variables. Those of Defaults take precedence.
	Proxy []corev1.EnvVar
	// Defaults comes from the cluster, and Job from the object that the Job works for.
	Defaults v1alpha1.PodTemplate
	Job      v1alpha1.JobTemplate
	// DatabaseBytes is the size of the database in its newest backup, or zero if it is unknown.
	DatabaseBytes int64
}

// Pod returns the pod settings of a Job: those of the cluster, overridden by those of the store and then of the Job's owner.
func (s Settings) Pod(store v1alpha1.EtcdBackupStoreSpec) v1alpha1.PodTemplate {
	s.Job.PriorityClassName = cmp.Or(s.Job.PriorityClassName, store.Job.PriorityClassName)
	pod := podsettings.ForJob(podsettings.ForJob(s.Defaults, store.Job), s.Job)
	for _, proxy := range s.Proxy {
		if !slices.ContainsFunc(pod.Env, func(e corev1.EnvVar) bool { return strings.EqualFold(e.Name, proxy.Name) }) {
			pod.Env = append(pod.Env, proxy)
		}
	}
	return pod
}

// NewJob returns a Job without name and owner that carries out a request. A container has the name of its operation, and
// only the volumes that this operation needs. The variables in env take precedence over those of the settings.
func NewJob(store v1alpha1.EtcdBackupStoreSpec, settings Settings, r backupformat.Request, env ...corev1.EnvVar) *batchv1.Job {
	template := settings.Pod(store)
	pod := podBuilder{corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, TerminationGracePeriodSeconds: new(int64(10))}, corev1.Container{
		Name: r.Operation(), Image: settings.Image, Env: env, Resources: firstResources(settings.Job.Resources, store.Job.Resources),
	}}
	r.Version, r.Paths.Result = version.Version, corev1.TerminationMessagePathDefault
	if r.UsesStore() {
		pod.mountStore(store, &r)
		pod.AutomountServiceAccountToken = new(template.ServiceAccountName != "" && store.SecretName == "" && PVCName(store) == "")
	}
	if r.UsesKeys() {
		pod.mountKeys(store, &r)
	}
	pod.mountClusterAccess(&r)
	if needsScratch(r) {
		r.Paths.Scratch = pod.mount(ScratchMount, corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}})
	}
	if holdsDatabase(r) {
		pod.container.Resources = withScratchRequest(pod.container.Resources, settings.DatabaseBytes)
	}
	pod.finishContainer(r)
	if r.Read != nil && r.Read.KeepFor != 0 {
		pod.addSender(r, firstResources(settings.Job.Resources, store.Job.Resources))
	}

	job := &batchv1.Job{Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: pod.PodSpec}}}
	if r.Timeout != 0 {
		job.Spec.ActiveDeadlineSeconds = new(int64(r.Timeout.Seconds()))
	}
	job.Spec.Template.Annotations = map[string]string{podstatus.DefaultContainerAnnotation: r.Operation()}
	podsettings.AddMetadata(job, template.Metadata)
	podsettings.Apply(&job.Spec.Template, template)
	if pvc := MountedPVCName(job); pvc != "" {
		shareNode(&job.Spec.Template, pvc)
	}
	if len(template.Metadata.Labels) > 0 {
		podsettings.KeepOutOfServices(&job.Spec.Template.Spec)
	}
	return job
}

// RequestOf returns the request of a Job from NewJob, or the zero value.
func RequestOf(job *batchv1.Job) backupformat.Request {
	for _, c := range job.Spec.Template.Spec.Containers { // Admission may have added a sidecar.
		if r, err := backupformat.DecodeRequest(strings.ReplaceAll(strings.Join(c.Args, ""), "$$", "$")); err == nil {
			return r
		}
	}
	return backupformat.Request{}
}

func needsScratch(r backupformat.Request) bool {
	return holdsDatabase(r) || r.Read != nil && r.Read.KeepFor != 0
}

// holdsDatabase reports whether the Job may write a database of any size to its scratch volume.
func holdsDatabase(r backupformat.Request) bool {
	mayMerge := (r.Selection.MayMerge() || r.Selection.VerifyArchive) && (r.Read == nil || !r.Read.SelectOnly)
	return r.Query != nil || r.Save != nil && r.Save.AwaitApproval || (r.Read != nil || r.Send != nil) && mayMerge && r.UsesStore()
}

// podBuilder adds volumes to a pod and its container.
type podBuilder struct {
	corev1.PodSpec
	container corev1.Container
}

// finishContainer adds the current container to the pod.
func (p *podBuilder) finishContainer(r backupformat.Request) {
	const maxArgumentRunes = 30_000 // Linux limits each argument to 128 KiB.
	for part := range slices.Chunk([]rune(r.Encode()), maxArgumentRunes) {
		p.container.Args = append(p.container.Args, strings.ReplaceAll(string(part), "$", "$$")) // The kubelet would expand $(NAME).
	}
	p.Containers = append(p.Containers, p.container)
}

// addSender adds the container that sends the file that read keeps. It is a second container, because only one that has ended can
// report a result.
func (p *podBuilder) addSender(read backupformat.Request, resources corev1.ResourceRequirements) {
	const orderFile = "order.json"
	r := backupformat.Request{
		Version: read.Version, Timeout: read.Timeout, Cluster: read.Cluster, Send: &backupformat.Send{KeptFor: read.Read.KeepFor},
		Paths: backupformat.Paths{Result: read.Paths.Result, Scratch: read.Paths.Scratch},
	}
	p.container = corev1.Container{
		Name: r.Operation(), Image: p.container.Image, Resources: resources, VolumeMounts: []corev1.VolumeMount{ScratchMount},
	}
	p.mountClusterAccess(&r)
	order := &corev1.DownwardAPIVolumeSource{Items: []corev1.DownwardAPIVolumeFile{{
		Path: orderFile, FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['" + backupformat.AnnotationSendOrder + "']"},
	}}}
	mount := corev1.VolumeMount{Name: "order", MountPath: "/etc/quorate/order", ReadOnly: true}
	r.Paths.Order = p.mount(mount, corev1.VolumeSource{DownwardAPI: order}) + "/" + orderFile
	p.finishContainer(r)
}

func (p *podBuilder) mount(mount corev1.VolumeMount, source corev1.VolumeSource) (path string) {
	p.Volumes = append(p.Volumes, corev1.Volume{Name: mount.Name, VolumeSource: source})
	p.container.VolumeMounts = append(p.container.VolumeMounts, mount)
	return mount.MountPath
}

// mountSecret mounts the given keys of a Secret, or all of them.
func (p *podBuilder) mountSecret(name, secret string, optional *bool, keys ...string) (path string) {
	const mode = 0o440 // The process reads the files through fsGroup.
	source := &corev1.SecretVolumeSource{SecretName: secret, DefaultMode: new(int32(mode)), Optional: optional}
	for _, key := range keys {
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: key})
	}
	return p.mount(corev1.VolumeMount{Name: name, MountPath: "/etc/quorate/" + name, ReadOnly: true}, corev1.VolumeSource{Secret: source})
}

func (p *podBuilder) mountStore(store v1alpha1.EtcdBackupStoreSpec, r *backupformat.Request) {
	r.Store = backupformat.StoreAccess{URL: store.URL, Region: store.Region}
	r.Store.NeedsEncryptionChoice = r.WritesData() && store.NeedsEncryptionChoice()
	if store.AddressingStyle != "" {
		r.Store.PathStyle = new(store.AddressingStyle == v1alpha1.AddressingPath)
	}
	if pvc := PVCName(store); pvc != "" {
		claim := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvc}}
		r.Store.URL = "file://" + p.mount(storeMount, claim) + strings.TrimSuffix(strings.TrimPrefix(store.URL, volumeScheme+pvc), "/")
	}
	if store.SecretName != "" {
		r.Paths.Credentials = p.mountSecret(credentialsVolume, store.SecretName, nil)
	}
}

// mountKeys makes the Job protect new backups as the store says, and refuse to read a backup without that protection. The volumes
// are optional, because no operation needs every key. cmd/backup fails if it lacks one that it needs.
func (p *podBuilder) mountKeys(store v1alpha1.EtcdBackupStoreSpec, r *backupformat.Request) {
	if e := store.Encryption; e != nil {
		keys := []string{backupformat.KeyRecipients}
		if r.Witness == nil { // It decrypts nothing.
			keys = append(keys, backupformat.KeyIdentities)
		}
		r.Paths.Age = p.mountSecret(encryptionVolume, e.SecretName, new(true), keys...)
		r.Store.OfflineIdentities = e.OfflineIdentities
	}
	if s := store.Signing; s != nil {
		r.Paths.Signing = p.mountSecret(signingVolume, s.SecretName, new(true), backupformat.KeyPrivateKey, backupformat.KeyPublicKeys)
	}
	r.Store.TrustedPublicKeys = store.TrustedPublicKeys
}

// mountClusterAccess mounts only those of the operator's certificates that authorize the operation.
func (p *podBuilder) mountClusterAccess(r *backupformat.Request) {
	certificates := pki.OperatorTLS.SecretName(r.Cluster.Name)
	switch {
	case r.Source.SecretName != "":
		r.Paths.Source = p.mountSecret("source", r.Source.SecretName, nil)
	case r.Save != nil:
		r.Paths.Source = p.mountSecret("source", certificates, nil, "client.crt", "client.key", "client-ca.crt")
	}
	switch {
	case r.Archive != nil:
		r.Paths.Control = p.mountSecret("control", certificates, nil, pki.KeyArchiveCert, pki.KeyArchiveKey, "control-ca.crt")
	case r.Send != nil:
		var optional *bool
		if r.Send.KeptFor != 0 { // The certificate is issued once the restore has begun, which needs the result of this pod.
			optional = new(true)
		}
		r.Paths.Control = p.mountSecret("control", certificates, optional, "restore.crt", "restore.key", "control-ca.crt")
	}
}

// firstResources returns the first of the settings that is not empty, or the default.
func firstResources(settings ...corev1.ResourceRequirements) corev1.ResourceRequirements {
	for _, r := range settings {
		if len(r.Requests) > 0 || len(r.Limits) > 0 {
			return r
		}
	}
	return corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")},
	}
}
