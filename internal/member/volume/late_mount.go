package volume

import (
	"os"
	"strconv"
	"strings"
	"time"
)

// Uptime is a point in time relative to the node's boot. The wall clock is not reliable because it may jump,
// especially during a boot.
type Uptime struct {
	Boot    string `json:"boot,omitempty"`
	Seconds int64  `json:"seconds,omitempty"`
	Clock   int64  `json:"clock,omitempty"` // wall clock, in Unix seconds
}

// isSandboxKernel reports whether the kernel was booted for this pod, as with gVisor and Kata. A node does not run
// pods so soon after its boot.
func (u Uptime) isSandboxKernel() bool { return u.Boot != "" && u.Seconds < 10 }

// CurrentUptime returns the current time, or the zero value if /proc does not provide it.
func CurrentUptime() Uptime {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return Uptime{}
	}
	text, err := os.ReadFile("/proc/uptime")
	if err != nil {
		return Uptime{}
	}
	wholeSeconds, _, _ := strings.Cut(string(text), ".")
	seconds, err := strconv.ParseInt(wholeSeconds, 10, 64)
	if err != nil {
		return Uptime{}
	}
	return Uptime{Boot: strings.TrimSpace(string(boot)), Seconds: seconds, Clock: time.Now().Unix()}
}

// since returns the time elapsed since earlier. It returns false if that is unknown because the node has rebooted.
func (u Uptime) since(earlier Uptime) (time.Duration, bool) {
	if u.Boot != earlier.Boot && u.isSandboxKernel() && earlier.isSandboxKernel() {
		return time.Duration(u.Clock-earlier.Clock) * time.Second, true // two sandbox kernels share only the wall clock
	}
	return time.Duration(u.Seconds-earlier.Seconds) * time.Second, u.Boot != "" && u.Boot == earlier.Boot
}

const (
	// maxMountDelay is how long a node may take to mount a disk. Until then its pods see the empty mount point.
	maxMountDelay = time.Minute
	// maxEmptyAge is how long the observation of an empty volume stays valid. The record stays in the directory under
	// the mount point, and reappears the next time that the disk is mounted late.
	maxEmptyAge = time.Hour
)

// countEmptyStart counts a pod start that found the volume empty.
func (r *Record) countEmptyStart(now Uptime) {
	switch age, known := now.since(r.FirstSeenEmpty); {
	case r.EmptyStarts == 0 || !known || age > maxEmptyAge:
		r.EmptyStarts, r.FirstSeenEmpty = 1, now
	case age >= maxMountDelay:
		r.EmptyStarts = 2
	}
}

// RestartWouldCount reports whether enough time has passed for another pod start to confirm that the volume is empty.
func (r Record) RestartWouldCount(now Uptime) bool {
	age, known := now.since(r.FirstSeenEmpty)
	return r.EmptyStarts == 1 && known && age >= maxMountDelay
}
