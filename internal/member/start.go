package member

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// readingMessage is said until the first boot has decided what to do.
const readingMessage = "The member is reading its volume."

// retryVolume is how long a member stays up to report that its volume cannot be used
// before it looks again.
const retryVolume = 30 * time.Second

// Boot reads the volume and does what is decided about it.
func (m *Member) Boot() error {
	if err := m.waitForLock(); errors.Is(err, errStopped) {
		return err
	} else if err != nil {
		return m.Follow(boot.Unusable(err.Error()))
	}
	began := time.Now()
	disk := volume.Inspect(m.Config.Dir)
	disk.Start, disk.Host = m.startID, volume.HostOf(m.Config.PeerURL)
	m.Log.Info("volume inspected", zap.String("contents", string(disk.Contents())), zap.Any("log", disk.WAL),
		zap.Any("database", disk.Database), zap.Int("crashes", disk.Crashes), zap.Duration("took", time.Since(began)))
	decided := boot.Decide(disk)
	m.Upgrade.Found(m.Layout.Kept())
	if disk.Unusable == "" {
		m.Snapshot.Find(disk.Contents(), m.Log)
	}
	record, err := m.Layout.UpdateRecord(disk, decided.Loss)
	if err != nil {
		decided = boot.Refusal(memberapi.ReasonVolumeUnusable, "The volume cannot be written: %v. Repair the volume.", err)
	}
	m.Change(func(v *control.View) {
		v.Contents = disk.Contents()
		if record.ID != "" {
			v.Record = record
		}
	})
	m.FoundStopped(disk.WAL, disk.Database)
	level, err := m.Config.LogLevel() // finds what etcd would refuse, before anything is started
	if err != nil && decided.Action != boot.Refuse && decided.Action != boot.StayRemoved {
		decided = boot.Refusal(memberapi.ReasonBadConfig, "%v. Correct spec.etcd.", err)
	}
	if err == nil {
		m.logLevel.SetLevel(level)
	}
	return m.Follow(decided)
}

// states are what a member shows that does not start etcd.
var states = map[boot.Action]memberapi.State{
	boot.Wait: memberapi.StateWaiting, boot.StayRemoved: memberapi.StateRemoved, boot.StayHalted: memberapi.StateHalted, boot.Refuse: memberapi.StateRefused,
	boot.BecomeSurvivor: memberapi.StateStarting,
}

// Follow does what was decided.
func (m *Member) Follow(decided boot.Boot) error {
	if decided.Action == boot.StartExisting {
		return m.start()
	}
	m.Show(states[decided.Action], decided.Reason, decided.Message)
	switch {
	case decided.Action == boot.BecomeSurvivor:
		return m.becomeSurvivor()
	case decided.Reason == memberapi.ReasonCrashed:
		m.retryAfter(boot.RetryCrashed)
	case decided.Reason == memberapi.ReasonVolumeUnusable:
		m.retryAfter(retryVolume)
	}
	return nil
}

// bootAgain tries once more after a refusal that may have passed.
func (m *Member) bootAgain() error {
	v := m.View()
	if v.Server != nil || v.State != memberapi.StateRefused {
		return nil // something else has come of it meanwhile
	}
	if v.Reason == memberapi.ReasonCrashed {
		if err := m.Crashes.AllowOneMore(); err != nil {
			m.Log.Warn("that etcd may be started once more could not be recorded", zap.Error(err))
		}
	}
	return m.Boot()
}

// start runs etcd on the data that is there. An error ends the process, and
// the next one counts it.
func (m *Member) start() error {
	m.Show(memberapi.StateStarting, "", "etcd is starting and has not joined its cluster yet.")
	if record := m.View().Record; !record.HadData { // recorded before etcd can promise anything
		record.HadData = true
		if err := m.Write(record); err != nil {
			return fmt.Errorf("record that the member has data: %w", err)
		}
	}
	if err := m.waitForPorts(); err != nil {
		return err
	}
	if err := m.Crashes.Starting(); err != nil {
		return err
	}
	began := time.Now()
	s, err := server.Start(m.Config, m.EtcdLog)
	if err != nil {
		m.Crashes.Crashed(err.Error())
		return err
	}
	m.Log.Info("etcd is up", zap.Duration("took", time.Since(began)))
	m.Change(func(v *control.View) { v.Server, v.Contents = s, memberapi.ContentsData })
	go m.watch(s, began)
	authorized := m.View().Record.Authorized
	if authorized != nil && s.Self() == nil {
		go func() {
			if s.RemovedUnseen(*authorized, m.Log) {
				m.removed.Store(true)
				s.Server.HardStop() // and so etcd exits as removed
			}
		}()
	}
	if s.MayStand(authorized) {
		go s.StandForElection(context.Background(), m.Log, authorized != nil && !authorized.Formed)
	}
	return nil
}

// becomeSurvivor does what was granted, from wherever it was cut short, and then starts
// etcd as always.
func (m *Member) becomeSurvivor() error {
	if err := m.Crashes.Starting(); err != nil {
		return err
	}
	record := m.View().Record
	if err := restore.BecomeSurvivor(m.Config, record.Survivor.Log, m.Log.Named("log"), m.EtcdLog); err != nil {
		m.Crashes.Crashed(err.Error())
		return fmt.Errorf("become a cluster of its own: %w", err)
	}
	record.Survived, record.Survivor, record.Halted = record.Survivor.Grant, nil, ""
	if err := m.Write(record); err != nil {
		return fmt.Errorf("record that the member is a cluster of its own: %w", err)
	}
	m.Change(func(v *control.View) { v.LogEnd, v.Database, v.Members = nil, nil, nil })
	m.ForgetCrashes()
	m.Log.Info("the member is a cluster of its own", zap.String("grant", record.Survived))
	return m.start()
}

const (
	// portPatience bounds the wait for the ports of the etcd before.
	portPatience = 2 * time.Second
	portPoll     = 10 * time.Millisecond
)

// waitForPorts waits until an etcd that is closing has left its ports.
func (m *Member) waitForPorts() error {
	l := m.Config.Listen
	deadline := time.Now().Add(portPatience)
	for _, port := range []int{l.Peer, l.Client} {
		for {
			listener, err := net.Listen("tcp", l.Address(port))
			if err == nil {
				_ = listener.Close()
				break
			}
			if time.Now().After(deadline) {
				return fmt.Errorf("etcd's port is in use: %w", err)
			}
			<-time.After(portPoll)
		}
	}
	return nil
}
