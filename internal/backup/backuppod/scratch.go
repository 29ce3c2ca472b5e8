package backuppod

import corev1 "k8s.io/api/core/v1"

// MountScratch gives a container the directory in which it merges the archive, and returns the volume for the pod.
func MountScratch(c *corev1.Container) []corev1.Volume {
	const name, path = "scratch", "/scratch"
	c.Args = append(c.Args, "--scratch="+path)
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: path})
	return []corev1.Volume{{Name: name, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
}
