package session_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestCreateTimestamped verifies that objects created in the same second get distinct names within the length limit.
func TestCreateTimestamped(t *testing.T) {
	sess := plugintest.NewSession(t, nil)
	const longName = "a-cluster-whose-name-is-as-long-as-they-may-be-00001"
	for range 3 {
		b := &v1alpha1.EtcdBackup{}
		b.Namespace = "prod"
		if err := sess.CreateTimestamped(t.Context(), b, longName); err != nil || len(b.Name) > 52 {
			t.Fatalf("%s: %v", b.Name, err)
		}
	}
	if now := time.Now(); session.TimestampedName("demo", now, 1) == session.TimestampedName("demo", now, 2) {
		t.Error("two attempts got the same name")
	}
}
