package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// imageValidationTimeout is how long a rollout, and the validations of other clusters, wait for a pod that may still run.
	imageValidationTimeout = 3 * time.Minute
	// imageValidationRetryDelay is the age at which a pod that ended without a result is replaced.
	imageValidationRetryDelay = time.Hour
)

// findImageRecord returns the recorded member image, or nil. The cluster of a drill has that of the cluster that is backed up.
func (o *Observer) findImageRecord(ctx context.Context, c *v1alpha1.EtcdCluster) (*v1alpha1.MemberImageRecord, error) {
	scheduleName := resource.DrillScheduleName(c)
	if scheduleName == "" || c.Status.Record.MemberImage != nil {
		return c.Status.Record.MemberImage, nil
	}
	s, source := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdCluster{}
	_, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupSchedule, c.Namespace, scheduleName, s)
	if err == nil && s.Spec.ClusterName != "" {
		_, err = GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdCluster, c.Namespace, s.Spec.ClusterName, source)
	}
	return source.Status.Record.MemberImage, err
}

// observeMemberImage compares the images of the template and of the pods with the operator's.
func (res *Result) observeMemberImage(c *v1alpha1.EtcdCluster, rendered resource.Rendered) {
	if resource.DrillScheduleName(c) == "" { // A drill ends with the image that it began with.
		res.NewImageStatefulSet = rendered.NewImageStatefulSet
	}
	obs := &res.Observation
	obs.Image = state.MemberImage{Current: bounds.SanitizeText(rendered.Image), Desired: rendered.DesiredImage, Kept: res.NewImageStatefulSet != nil}
	for i, m := range obs.Members {
		pod := res.Pods[m.Name]
		obs.Members[i].ImageOutdated = pod != nil && pod.Annotations[resource.AnnotationImage] != rendered.DesiredImage
	}
	if res.ImageRecord = rendered.ImageRecord; res.ImageRecord != nil {
		res.ImageRecord.VolumeFormat = newestVolumeFormat(obs.Members, c.Status.Record.MemberImage)
	}
}

// newestVolumeFormat returns the newest format that an agent writes. The record stands for the members that do not run.
func newestVolumeFormat(members []state.Member, record *v1alpha1.MemberImageRecord) (format int32) {
	if record != nil && slices.ContainsFunc(members, func(m state.Member) bool { return !m.IsRunning() }) {
		format = record.VolumeFormat
	}
	for _, m := range members {
		if m.Agent != nil {
			format = max(format, m.Agent.VolumeFormat)
		}
	}
	return format
}

// observeImageValidator stores the result of a pod in image. It returns false if the pod must be replaced.
func (o *Observer) observeImageValidator(c *v1alpha1.EtcdCluster, pod *corev1.Pod, image *state.MemberImage) (isNeeded bool) {
	if pod.DeletionTimestamp == nil {
		image.ValidatorPod = pod.Name
	}
	validation, cause := readValidationResult(pod)
	age, remedies := o.Now().Sub(pod.CreationTimestamp.Time), []advice.Advice{advice.InspectPod.With("pod", pod.Name)}
	switch problem := o.diagnoseValidator(c, pod); {
	case validation == state.ValidationPassed:
	case validation == state.ValidationFailed:
		cause, remedies = "failed: "+bounds.SanitizeText(cause), nil
	case validation == "":
		cause = "ended without a result"
	case problem != nil && (problem.Reason == reason.ImagePullFailed || age >= imageValidationTimeout):
		cause, remedies = "does not start: "+problem.Message, problem.Advice
	case age >= imageValidationTimeout:
		cause = "does not finish"
	}
	if image.Validation = validation; cause != "" {
		image.Validation, image.Advice = state.ValidationFailed, append(remedies, advice.RetryImageValidation.With("pod", pod.Name))
		image.ValidationError = fmt.Sprintf("the pod %s, which validates it, %s", pod.Name, message.Clause(cause))
	}
	return validation != "" || age < imageValidationRetryDelay
}
