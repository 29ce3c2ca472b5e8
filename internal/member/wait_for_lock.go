package member

import (
	"errors"
	"fmt"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

const (
	// lockPollInterval is how often a member tries to lock the volume.
	lockPollInterval = 100 * time.Millisecond
	// lockGracePeriod is how long the wait counts as a normal start. Afterwards it is reported as a problem.
	lockGracePeriod = time.Minute
)

// waitForLock returns once no other process, such as that of a force-deleted pod, uses the volume. It reports the
// cause while it waits. The lock is released when the process exits.
func (m *Member) waitForLock() error {
	startTime := time.Now()
	for isRetry := false; m.lock.Load() == nil; isRetry = true {
		lock, err := m.Layout.Lock()
		if err == nil {
			m.lock.Store(lock)
			m.UpdateView(func(v *control.View) { v.Message, v.Advice = readingMessage, "" })
			return nil
		}
		if !errors.Is(err, volume.ErrInUse) {
			return err
		}
		if !isRetry {
			m.Log.Warn("another process still uses the volume; waiting until it ends", zap.Error(err))
		}
		state, reason := memberapi.StateStarting, memberapi.Reason("")
		if time.Since(startTime) > lockGracePeriod {
			state, reason = memberapi.StateRefused, memberapi.ReasonVolumeUnusable
		}
		m.SetState(state, reason, fmt.Sprintf("Another process still uses the volume (%v), such as that of a pod that was deleted by force. "+
			"The member waits until it ends, and has not looked at the data.", err), advice.UnlockVolume.Name)
		select {
		case <-time.After(lockPollInterval):
		case <-m.quit:
			return errStopped
		}
	}
	return nil
}
