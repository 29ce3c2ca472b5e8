package observe

import (
	"crypto/x509"
	"encoding/pem"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/savedtext"
)

func TestSavedText(t *testing.T) {
	signer := backupformat.JobKey("signer")
	der, err := x509.MarshalPKCS8PrivateKey(signer)
	must(t, err)
	ca, err := pki.NewCA(pki.Plan{Cluster: "demo"}, pki.ClientCA, now)
	must(t, err)

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		keys, source := newSecret("keys"), newSecret("source")
		keys.Data[backupformat.KeyPrivateKey] = save(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
		source.Data = save.Secret(ca)
		o := newTestObserver(nil, keys, source)

		store := newStore("volume://backups", "")
		store.Spec.Signing = &v1alpha1.BackupSigning{SecretName: "keys"}
		secrets, problem, err := o.checkStoreSecrets(t.Context(), store, KeyNeeds{Write: true})
		if err != nil || secrets.PublicKey != string(backupformat.EncodePublicKey(signer)) {
			t.Errorf("the signing key: %v, %v", problem, err)
		}

		// Members get copies of these values, and etcd reads only UTF-8.
		res := &Result{PKI: pki.Plan{Sources: pki.Sources{pki.PeerSource: "source"}}, Secrets: map[pki.Kind]pki.Content{}}
		must(t, o.observeSourceSecrets(t.Context(), newCluster(), res))
		if _, err := pki.UserTLS(res.Secrets[pki.PeerSource]); err != nil {
			t.Errorf("the certificates: %v", err)
		}
	})
}
