package catalog

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/shape"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// source is a store with the settings of a Job that can read it.
type source struct {
	storejob.Settings
	cluster string
	// timeline is the ID of the cluster's timeline, or empty.
	timeline string
}

// objects holds the objects that can name a store.
type objects struct {
	clusters  v1alpha1.EtcdClusterList
	schedules v1alpha1.EtcdBackupScheduleList
	backups   v1alpha1.EtcdBackupList
}

// findSource combines the flags with the objects in the files or, without files, in the namespace.
func findSource(ctx context.Context, sess *session.Session, o options) (source, error) {
	known, err := loadObjects(ctx, sess, o.files)
	if err != nil {
		return source{}, err
	}
	src, err := known.chooseStore(sess.ErrOut, o)
	if err != nil {
		return source{}, err
	}
	operator := ""
	if clusters := known.clusters.Items; len(clusters) > 0 && !strings.HasPrefix(src.cluster, v1alpha1.ExternalSourcePrefix) {
		// If the cluster is gone, another one shows what the namespace allows.
		c := clusters[max(0, slices.IndexFunc(clusters, func(c v1alpha1.EtcdCluster) bool { return c.Name == src.cluster }))]
		src.Defaults, src.timeline, operator = shape.JobDefaults(c.Spec), c.Status.ClusterID, c.Status.Operator
	}
	src.FollowOperator(ctx, sess, operator, o.image)
	return src, nil
}

// chooseStore returns the store of the flags, or else the first one that the objects name. It mentions the others.
func (k *objects) chooseStore(notes io.Writer, o options) (source, error) {
	urlOf := func(s v1alpha1.BackupStore) string { return strings.TrimSuffix(s.URL, "/") }
	found := slices.DeleteFunc(k.listStores(), func(s source) bool {
		return o.cluster != "" && s.cluster != o.cluster || o.store.URL != "" && urlOf(s.Store) != urlOf(o.store)
	})
	switch {
	case len(found) > 0:
	case o.store.URL != "":
		return source{cluster: o.cluster, Settings: storejob.Settings{Store: o.store}}, nil
	default:
		return source{}, exit.UsageErrorf("no matching EtcdCluster, EtcdBackupSchedule or EtcdBackup names a store. " +
			"Specify one with --store s3://BUCKET/PREFIX --secret NAME, or pass your manifests with -f")
	}
	src, seen := found[0], map[string]bool{urlOf(found[0].Store): true}
	for _, other := range found {
		if url := urlOf(other.Store); !seen[url] {
			seen[url] = true
			fmt.Fprintf(notes, "%s also uses another store. To list it, add --store %s\n", other.cluster, url)
		}
	}
	src.Store.SecretName, src.Store.Region = cmp.Or(o.store.SecretName, src.Store.SecretName), cmp.Or(o.store.Region, src.Store.Region)
	return src, nil
}

// listStores returns the stores of schedules, then of bootstraps, then of backups that have not failed.
func (k *objects) listStores() (found []source) {
	var recorded v1alpha1.PodTemplate // The rules of a namespace outlive the cluster.
	for _, b := range k.backups.Items {
		recorded = ptr.Deref(b.Status.JobDefaults, recorded)
	}
	add := func(cluster string, store v1alpha1.BackupStore, job v1alpha1.JobTemplate) {
		found = append(found, source{cluster: cluster, Settings: storejob.Settings{Store: store, Job: job, Defaults: recorded}})
	}
	for _, s := range k.schedules.Items {
		add(s.Spec.SourceName(), s.Spec.Template.Store, s.Spec.Template.Job)
	}
	for _, c := range k.clusters.Items {
		if b := c.Spec.Bootstrap; b != nil && b.Restore != nil && b.Restore.Store != nil && b.Restore.File == "" {
			add(c.Name, *b.Restore.Store, ptr.Deref(b.Restore.Job, v1alpha1.JobTemplate{}))
		}
	}
	for _, b := range k.backups.Items {
		if !meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed) {
			add(b.Spec.SourceName(), b.Spec.Store, b.Spec.Job)
		}
	}
	return found
}

func loadObjects(ctx context.Context, sess *session.Session, files []string) (*objects, error) {
	k := &objects{}
	for _, file := range files {
		if err := k.addFile(sess.In, file); err != nil {
			return nil, exit.UsageErrorf("read %s: %w", file, err)
		}
	}
	if len(files) > 0 {
		return k, nil
	}
	for _, list := range []client.ObjectList{&k.clusters, &k.schedules, &k.backups} {
		if err := sess.List(ctx, list, client.InNamespace(sess.Namespace)); client.IgnoreNotFound(err) != nil { // Quorate may not be installed yet.
			return nil, err
		}
	}
	return k, nil
}

func (k *objects) addFile(in io.Reader, file string) error {
	if file != "-" {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		in = bytes.NewReader(text)
	}
	for decoder := yaml.NewYAMLToJSONDecoder(in); ; {
		var document json.RawMessage
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return nil
		}
		var header metav1.TypeMeta
		_ = json.Unmarshal(document, &header) // A document without a kind is skipped.
		switch header.Kind {
		case v1alpha1.KindEtcdCluster:
			err = appendDecoded(&k.clusters.Items, document)
		case v1alpha1.KindEtcdBackupSchedule:
			err = appendDecoded(&k.schedules.Items, document)
		case v1alpha1.KindEtcdBackup:
			err = appendDecoded(&k.backups.Items, document)
		}
		if err != nil {
			return err
		}
	}
}

func appendDecoded[T any](items *[]T, document []byte) error {
	var item T
	err := json.Unmarshal(document, &item)
	*items = append(*items, item)
	return err
}
