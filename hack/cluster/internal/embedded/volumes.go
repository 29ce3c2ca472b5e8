package embedded

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
)

// tokenLifetime is long because tokens are not refreshed. A token still expires with its pod.
const tokenLifetime = 365 * 24 * time.Hour

func (w *podWorker) volumePath(name string) string { return filepath.Join(w.dir, "volumes", name) }

// mountedPath returns where a process finds a volume. It resolves the link of a PVC, because the backup program takes the first
// directory of a store's path for its mount point, and follows no link out of that.
func (w *podWorker) mountedPath(name string) string {
	isPVC := slices.ContainsFunc(w.pod().Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name && v.PersistentVolumeClaim != nil })
	if resolved, err := filepath.EvalSymlinks(w.volumePath(name)); isPVC && err == nil {
		return resolved
	}
	return w.volumePath(name)
}

func (w *podWorker) kubeconfigPath() string { return filepath.Join(w.dir, "kubeconfig") }

// mountVolumes creates the pod's volumes, and updates those of Secrets, ConfigMaps and the downward API.
func (w *podWorker) mountVolumes(ctx context.Context) error {
	errs := []error{os.MkdirAll(w.volumePath(""), 0o700)}
	for _, v := range w.pod().Spec.Volumes {
		if err := w.mountVolume(ctx, v); err != nil {
			errs = append(errs, fmt.Errorf("mount volume %s: %w", v.Name, err))
		}
	}
	return errors.Join(errs...)
}

func (w *podWorker) mountVolume(ctx context.Context, v corev1.Volume) error {
	target := w.volumePath(v.Name)
	projectFiles := func(read func(string) (map[string][]byte, error), name string, items []corev1.KeyToPath, optional *bool) error {
		files, err := read(name)
		if err == nil && len(items) > 0 {
			files, err = selectItems(files, items)
		}
		if err != nil && !ptr.Deref(optional, false) {
			return err
		}
		return writeFiles(target, files)
	}
	switch {
	case v.Secret != nil:
		return projectFiles(w.readSecret, v.Secret.SecretName, v.Secret.Items, v.Secret.Optional)
	case v.ConfigMap != nil:
		return projectFiles(w.readConfigMap, v.ConfigMap.Name, v.ConfigMap.Items, v.ConfigMap.Optional)
	case v.DownwardAPI != nil:
		files := map[string][]byte{}
		for _, item := range v.DownwardAPI.Items {
			files[item.Path] = []byte(w.podField(ptr.Deref(item.FieldRef, corev1.ObjectFieldSelector{}).FieldPath))
		}
		return writeFiles(target, files)
	case v.EmptyDir != nil:
		return os.MkdirAll(target, 0o700)
	case v.PersistentVolumeClaim != nil:
		return w.linkPVC(ctx, target, v.PersistentVolumeClaim.ClaimName)
	case v.Ephemeral != nil:
		return w.linkPVC(ctx, target, w.pod().Name+"-"+v.Name)
	case v.Projected != nil && strings.HasPrefix(v.Name, "kube-api-access-"): // added by the ServiceAccount admission plugin
		return w.writeKubeconfig(ctx)
	}
	return errors.New("the embedded Kubernetes supports only PVCs, Secrets, ConfigMaps, the downward API and emptyDir")
}

func (w *podWorker) readSecret(name string) (map[string][]byte, error) {
	secret, err := w.nodes.secrets.Secrets(w.pod().Namespace).Get(name)
	if err != nil {
		return nil, err
	}
	return secret.Data, nil
}

func (w *podWorker) readConfigMap(name string) (map[string][]byte, error) {
	configMap, err := w.nodes.configMaps.ConfigMaps(w.pod().Namespace).Get(name)
	if err != nil {
		return nil, err
	}
	values := map[string][]byte{}
	maps.Copy(values, configMap.BinaryData)
	for key, value := range configMap.Data {
		values[key] = []byte(value)
	}
	return values, nil
}

// selectItems maps keys to file names. If a key is missing, it returns the other files along with an error.
func selectItems(values map[string][]byte, items []corev1.KeyToPath) (files map[string][]byte, err error) {
	files = map[string][]byte{}
	for _, item := range items {
		if value, ok := values[item.Key]; ok {
			files[item.Path] = value
		} else {
			err = fmt.Errorf("references non-existent key %s", item.Key)
		}
	}
	return files, err
}

// writeFiles points link at a directory with the files. All files change atomically, so that a certificate always
// matches its key.
func writeFiles(link string, files map[string][]byte) error {
	dir := fmt.Sprintf("%s.%.8x", link, sha256.Sum256(fmt.Appendf(nil, "%x", files)))
	if current, _ := os.Readlink(link); current == filepath.Base(dir) {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for name, content := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, content, 0o600)); err != nil {
			return err
		}
	}
	return replaceLink(link, dir)
}

// replaceLink atomically points link at dir. The link is relative, because the backup binary uses os.Root, which
// rejects absolute links.
func replaceLink(link, dir string) error {
	relative, err := filepath.Rel(filepath.Dir(link), dir)
	if err != nil {
		return err
	}
	_ = os.Remove(link + ".next") // left by a daemon that was killed
	if err := os.Symlink(relative, link+".next"); err != nil {
		return err
	}
	return os.Rename(link+".next", link)
}

func (w *podWorker) linkPVC(ctx context.Context, link, name string) error {
	if _, err := os.Lstat(link); err == nil {
		return nil
	}
	pvc, err := w.nodes.client.CoreV1().PersistentVolumeClaims(w.pod().Namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if pvc.DeletionTimestamp != nil || pvc.Spec.VolumeName == "" {
		return fmt.Errorf("PVC %s is being deleted or is not bound", name)
	}
	volume, err := w.nodes.client.CoreV1().PersistentVolumes().Get(ctx, pvc.Spec.VolumeName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if volume.Spec.Local == nil {
		return fmt.Errorf("PersistentVolume %s is not of type local; use the StorageClass standard", volume.Name)
	}
	return replaceLink(link, volume.Spec.Local.Path)
}

// writeKubeconfig gives the pod a token of its ServiceAccount, so that RBAC applies to it.
func (w *podWorker) writeKubeconfig(ctx context.Context) error {
	if _, err := os.Stat(w.kubeconfigPath()); err == nil {
		return nil
	}
	pod := w.pod()
	request, err := w.nodes.client.CoreV1().ServiceAccounts(pod.Namespace).CreateToken(ctx, pod.Spec.ServiceAccountName, &authenticationv1.TokenRequest{
		Spec: authenticationv1.TokenRequestSpec{
			ExpirationSeconds: new(int64(tokenLifetime.Seconds())),
			BoundObjectRef:    &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	const name = "in-cluster"
	config := clientcmdapi.NewConfig()
	config.Clusters[name] = &clientcmdapi.Cluster{Server: w.nodes.cluster.ServerURL(), CertificateAuthority: w.nodes.layout.PKI("ca.crt")}
	config.AuthInfos[name] = &clientcmdapi.AuthInfo{Token: request.Status.Token}
	config.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name, Namespace: pod.Namespace}
	config.CurrentContext = name
	return clientcmd.WriteToFile(*config, w.kubeconfigPath())
}
