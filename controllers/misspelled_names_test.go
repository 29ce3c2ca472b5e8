//go:build envtest

package controllers

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/cure"
)

// runFirstAdvice runs the command of the first advice, which must be that of the cure, and have no placeholder.
func runFirstAdvice(t *testing.T, c *cure.Cure, m message.Message) {
	t.Helper()
	m.Advice = m.Advice[:1]
	runCommand(t, c.Reached(m).Command())
}

// TestMisspelledNameInBackup verifies that the first advice corrects a name that is immutable.
func TestMisspelledNameInBackup(t *testing.T) {
	t.Parallel()
	for _, misspell := range []func(*v1alpha1.EtcdBackup){
		func(b *v1alpha1.EtcdBackup) { b.Spec.ClusterName = "dmeo" },
		func(b *v1alpha1.EtcdBackup) { b.Spec.StoreName = mainStore + "s" },
	} {
		s, c := newBackupFixture(t, misspell), cure.Follow(t, advice.ApplyWithRightName)
		s.createStoreSecret()
		runFirstAdvice(t, c, s.backupMessage(v1alpha1.ConditionComplete))
		c.Cured(s.backupReason())
	}
}

// TestMisspelledNameInSchedule is TestMisspelledNameInBackup for a schedule.
func TestMisspelledNameInSchedule(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.ClusterName = "dmeo" })
	c := cure.Follow(t, advice.ApplyWithRightName)
	runFirstAdvice(t, c, s.scheduleMessage(v1alpha1.ConditionScheduled))
	c.Cured(s.scheduleReason(v1alpha1.ConditionScheduled))
}

// TestMisspelledNameInRestore is TestMisspelledNameInBackup for a restore. Its correction replaces data, so any harmless advice comes first.
func TestMisspelledNameInRestore(t *testing.T) {
	t.Parallel()
	for _, misspell := range []func(*v1alpha1.EtcdRestoreSpec){
		func(s *v1alpha1.EtcdRestoreSpec) { s.ClusterName = "dmeo" },
		func(s *v1alpha1.EtcdRestoreSpec) { s.Backup.BackupName = "nihgtly" },
		func(s *v1alpha1.EtcdRestoreSpec) { s.Backup.StoreName = mainStore + "s" },
	} {
		s, c := newBackupFixture(t, nil), cure.Follow(t, advice.CorrectRestore)
		s.completeBackup()
		restore := s.requestRestore(v1alpha1.BackupSelector{})
		remove(t, restore)
		restore.ResourceVersion = ""
		misspell(&restore.Spec)
		create(t, restore)

		runCommand(t, c.Reached(s.restoreMessage(restore)).Command())
		s.wantVerification(restore)
		c.Cured("")
	}
}
