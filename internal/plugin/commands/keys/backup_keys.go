package keys

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewCommand returns the command `kubectl quorate backup-keys`.
func NewCommand(sess *session.Session) *cobra.Command {
	var rotate, export bool
	var file, savedCopy string
	cmd := &cobra.Command{
		Use:   "backup-keys SECRET",
		Short: "Create or rotate the keys that encrypt and sign backups",
		Long: `Create a Secret with an encryption key and a signing key for an EtcdBackupStore. An existing Secret is never
overwritten. Keep a copy outside Kubernetes: without it, no backup can be restored after a disaster.

With --rotate, new backups get new keys. Older backups stay readable and trusted.

With --merge, the backups of the keys in a saved copy become readable and trusted again. New backups keep their keys.`,
		Example: `  kubectl quorate backup-keys backup-keys
  kubectl quorate backup-keys backup-keys --export --to backup-keys.yaml
  kubectl quorate backup-keys backup-keys --rotate
  kubectl quorate backup-keys backup-keys --merge backup-keys.yaml`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(func(ctx context.Context, _ []string) ([]string, error) { return listSecretNames(ctx, sess) }),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			merge := savedCopy != ""
			if len(args) == 0 || rotate && export || merge && (rotate || export) {
				return exit.UsageErrorf("specify the name of the Secret, and at most one of --rotate, --export and --merge")
			}
			if file != "" && !export {
				return exit.UsageErrorf("--to requires --export")
			}
			switch name, err := session.Secrets.ParseName(args[0]); {
			case err != nil:
				return err
			case rotate:
				return rotateSecret(ctx, sess, name)
			case export:
				return exportSecret(ctx, sess, name, file)
			case merge:
				return mergeIntoSecret(ctx, sess, name, savedCopy)
			default:
				return createSecret(ctx, sess, name)
			}
		}),
	}
	cmd.Flags().BoolVar(&rotate, "rotate", false, "add new keys to an existing Secret, and keep the former ones for older backups")
	cmd.Flags().BoolVar(&export, "export", false, "print the existing Secret, with its private keys, as a manifest for kubectl apply")
	cmd.Flags().StringVar(&savedCopy, "merge", "", "add the keys in a `file` that --export has written to an existing Secret, for older backups")
	cmd.Flags().StringVar(&file, "to", "", "with --export: new `file` to write, which only you can read")
	return cmd
}

func createSecret(ctx context.Context, sess *session.Session, name string) error {
	keys := keySet{}
	if err := errors.Join(keys.addAgeKey(), keys.addSigningKey()); err != nil {
		return err
	}
	switch err := sess.Create(ctx, &corev1.Secret{Namespace: sess.Namespace, Name: name, Data: keys}); {
	case apierrors.IsAlreadyExists(err):
		return fmt.Errorf("the Secret %s already exists, and is unchanged. To add new keys to it: kubectl quorate backup-keys %[1]s --rotate", name)
	case err != nil:
		return exit.InvalidAsUsage(err)
	}
	fmt.Fprintf(sess.Out, "Created Secret %s in the namespace %s. Name it in the spec of your EtcdBackupStore:\n"+
		"  encryption: {secretName: %[1]s}\n  signing: {secretName: %[1]s}\n", name, sess.Namespace)
	adviseCopy(sess, name)
	return nil
}

func rotateSecret(ctx context.Context, sess *session.Session, name string) error {
	secret, err := getSecret(ctx, sess, name)
	if err != nil {
		return err
	}
	secret.Data = usertext.DecodeSecret(secret.Data) // New keys are appended in UTF-8.
	rotated, err := keySet(secret.Data).rotate()
	if err != nil {
		return fmt.Errorf("the Secret %s is unchanged: %w", name, err)
	}
	if err := sess.Update(ctx, secret); err != nil { // A concurrent rotation causes a conflict, and so loses no key.
		return err
	}
	fmt.Fprintf(sess.Out, "Secret %s in the namespace %s has a new %s. Older backups stay usable.\n"+
		"Earlier copies of the keys do not fit new backups. Replace every copy, also in the stores that only read these backups.\n",
		name, sess.Namespace, strings.Join(rotated, " and a new "))
	adviseCopy(sess, name)
	return nil
}

// adviseCopy suggests no redirection, which would overwrite the only copy of former keys.
func adviseCopy(sess *session.Session, name string) {
	sess.PrintLinef(sess.Out, "Keep a copy outside Kubernetes, such as in a password manager. Without it, a disaster makes the backups unreadable:\n"+
		"  kubectl quorate backup-keys %s --export --to %[1]s-%s.yaml", name, time.Now().Format("20060102-150405"))
}

// exportSecret omits the metadata that ties the Secret to this Kubernetes cluster and namespace.
func exportSecret(ctx context.Context, sess *session.Session, name, file string) error {
	secret, err := getSecret(ctx, sess, name)
	if err != nil {
		return err
	}
	manifest := corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, Name: name, Labels: secret.Labels, Data: secret.Data,
	}
	if file == "" {
		return output.YAML.Print(sess.Out, manifest)
	}
	out, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s exists and is unchanged, because older backups may need its keys. Choose another name", file)
	}
	if err != nil {
		return err
	}
	if err := errors.Join(output.YAML.Print(out, manifest), out.Close()); err != nil {
		return err
	}
	fmt.Fprintf(sess.Out, "Wrote %s. It contains the private keys.\n", file)
	return nil
}

func getSecret(ctx context.Context, sess *session.Session, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		err = fmt.Errorf("there is no Secret %s in the namespace %s. Apply your copy, or create new keys: kubectl quorate backup-keys %[1]s", name, sess.Namespace)
	}
	return secret, err
}

// listSecretNames lists the Secrets that stores name for their keys, for shell completion.
func listSecretNames(ctx context.Context, sess *session.Session) (names []string, err error) {
	stores := &v1alpha1.EtcdBackupStoreList{}
	err = sess.List(ctx, stores, client.InNamespace(sess.Namespace))
	for _, s := range stores.Items {
		if s.Spec.Encryption != nil {
			names = append(names, s.Spec.Encryption.SecretName)
		}
		if s.Spec.Signing != nil {
			names = append(names, s.Spec.Signing.SecretName)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), err
}
