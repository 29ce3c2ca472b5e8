package etcdsettings

import (
	"testing"
	"time"
)

func TestScaleTimeout(t *testing.T) {
	for bytes, want := range map[int64]time.Duration{0: time.Minute, 8 << 30: time.Minute, 9 << 30: 2 * time.Minute, 128 << 30: 16 * time.Minute} {
		if got := ScaleTimeout(time.Minute, bytes); got != want {
			t.Errorf("%d bytes: got %s, want %s", bytes, got, want)
		}
	}
}
