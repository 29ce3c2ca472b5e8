package member

import (
	"errors"
	"fmt"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

const (
	// lockPoll is how often a member looks whether the volume is free.
	lockPoll = 100 * time.Millisecond
	// inUsePatience is how long that is a start, and no trouble that a person should know of.
	inUsePatience = time.Minute
)

// waitForLock returns once no other process uses the volume, such as that of a pod that
// was deleted by force; while it waits it says for what. The lock ends with the process.
func (m *Member) waitForLock() error {
	began := time.Now()
	for waits := false; m.lock.Load() == nil; waits = true {
		lock, err := m.Layout.Lock()
		if err == nil {
			m.lock.Store(lock)
			m.Change(func(v *control.View) { v.Message = readingMessage })
			return nil
		}
		if !errors.Is(err, volume.ErrInUse) {
			return err
		}
		if !waits {
			m.Log.Warn("another process still uses the volume; waiting until it ends", zap.Error(err))
		}
		state, reason := memberapi.StateStarting, memberapi.Reason("")
		if time.Since(began) > inUsePatience {
			state, reason = memberapi.StateRefused, memberapi.ReasonVolumeUnusable
		}
		m.Show(state, reason, fmt.Sprintf("Another process still uses the volume (%v), such as that of a pod that was deleted by force. "+
			"The member waits until it ends, and has not looked at the data. If that lasts, end the process on its node, or restart the node.", err))
		select {
		case <-time.After(lockPoll):
		case <-m.quit:
			return errStopped
		}
	}
	return nil
}
