package member

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// readingMessage is reported until the first boot decision.
const readingMessage = "The member is reading its volume."

// volumeRetryInterval is how long a member reports an unusable volume before it inspects the volume again.
const volumeRetryInterval = 30 * time.Second

// Boot inspects the volume and applies the resulting decision.
func (m *Member) Boot() error {
	switch err := m.waitForLock(); {
	case errors.Is(err, errStopped):
		return err
	case errors.Is(err, volume.ErrUnknownFormat):
		return m.ApplyDecision(boot.RefuseUnknownFormat(err.Error()))
	case err != nil:
		return m.ApplyDecision(boot.RefuseUnusable(err.Error()))
	}
	if err := m.Layout.RollBackFork(); err != nil {
		return m.ApplyDecision(boot.RefuseUnusable(err.Error()))
	}
	startTime := time.Now()
	disk := volume.Inspect(m.Config.Dir)
	disk.StartID, disk.Host = m.startID, volume.HostOf(m.Config.PeerURL)
	m.Log.Info("volume inspected", zap.String("contents", string(disk.Contents())), zap.Any("log", disk.WAL),
		zap.Any("database", disk.Database), zap.Int("crashes", disk.Crashes), zap.Duration("took", time.Since(startTime)))
	decision := boot.Decide(disk)
	m.Upgrade.SetSnapshotTarget(m.Layout.UpgradeSnapshotTarget())
	if !disk.HasError() {
		m.Snapshot.Load(disk.Contents(), m.Log)
	}
	record, err := m.Layout.UpdateRecord(disk, decision.Loss)
	if err != nil {
		decision = boot.Refusal(memberapi.ReasonVolumeUnusable, advice.CheckDisk, "The volume cannot be written: %v.", err)
	}
	m.UpdateView(func(v *control.View) {
		v.Contents, v.Provenance = disk.Contents(), disk.Provenance
		if record.ID != "" {
			v.Record = record
		}
	})
	m.SetStoppedPositions(disk.WAL, disk.Database)
	m.UpdateView(func(v *control.View) { v.LastStop.Revision = disk.Database.LastPosition().Revision })
	level, err := m.Config.LogLevel() // also validates etcd's settings before etcd starts
	if err != nil && decision.Action != boot.Refuse && decision.Action != boot.StayRemoved {
		decision = boot.Refusal(memberapi.ReasonBadConfig, advice.CorrectSpec, "%v.", err)
	}
	if err == nil {
		m.logLevel.SetLevel(level)
	}
	if decision.Action == boot.StartWhenAllowed {
		m.deferStart(decision, disk.Database.Members)
		return nil
	}
	return m.ApplyDecision(decision)
}

// stateByAction holds the state that a member reports for each action that does not start etcd immediately.
var stateByAction = map[boot.Action]memberapi.State{
	boot.Wait: memberapi.StateWaiting, boot.StayRemoved: memberapi.StateRemoved, boot.StayHalted: memberapi.StateHalted, boot.Refuse: memberapi.StateRefused,
	boot.BecomeSurvivor: memberapi.StateStarting, boot.StayHeld: memberapi.StateHeld,
}

// ApplyDecision carries out a boot decision.
func (m *Member) ApplyDecision(decision boot.Decision) error {
	if decision.Action == boot.StartExisting {
		record := m.View().Record
		return m.startEtcd(startOptions{isGated: record.HadData && record.Authorization.Formed})
	}
	m.SetState(stateByAction[decision.Action], decision.Reason, decision.Message, decision.Advice)
	switch {
	case decision.Action == boot.BecomeSurvivor:
		return m.becomeSurvivor()
	case decision.Reason == memberapi.ReasonCrashed:
		m.retryAfter(boot.CrashRetryInterval)
	case decision.Reason == memberapi.ReasonVolumeUnusable:
		m.retryAfter(volumeRetryInterval)
	}
	return nil
}

// retryBoot boots again after a refusal whose cause may be transient.
func (m *Member) retryBoot() error {
	v := m.View()
	if v.Server != nil || v.State != memberapi.StateRefused {
		return nil // the state has changed in the meantime
	}
	if v.Reason == memberapi.ReasonCrashed {
		if err := m.Crashes.AllowRetry(); err != nil {
			m.Log.Warn("that etcd may be started once more could not be recorded", zap.Error(err))
		}
	}
	return m.Boot()
}

// startOptions describes what has preceded a start of etcd.
type startOptions struct {
	// isGated is false if the data is new, or was checked since this process started.
	isGated bool
	// waited is for how long the start was pending.
	waited time.Duration
}

// startEtcd runs etcd on the existing data. An error exits the process, and the next process counts it as a crash.
func (m *Member) startEtcd(options startOptions) error {
	m.SetState(memberapi.StateStarting, "", "etcd is starting and has not joined its cluster yet.", "")
	if record := m.View().Record; !record.HadData { // must be durable before etcd can vote or acknowledge entries
		record.HadData = true
		if err := m.WriteRecord(record); err != nil {
			return fmt.Errorf("record that the member has data: %w", err)
		}
	}
	if err := m.waitForPorts(); err != nil {
		return err
	}
	if err := m.Crashes.RecordStart(); err != nil {
		return err
	}
	startTime, authorization := time.Now(), m.View().Record.Authorization
	config := m.Config
	// The last attempt at a log that crashes etcd saves all earlier entries, so that a restore of the database loses none.
	config.CommitEachEntry = m.Crashes.ApplyCrashes() >= volume.MaxCrashes-1
	config.Gate, config.Fence = authorization.Gate, authorization.Timeline.Fence()
	config.ColdStart.IsGated, config.ColdStart.Waited = options.isGated, options.waited
	config.ColdStart.Provenance = func() memberapi.Provenance { return m.View().Provenance }
	collectNormally := collectRarely()
	s, err := server.Start(config, m.EtcdLog)
	if collectNormally(); err != nil {
		m.Crashes.RecordCrash(err.Error())
		return err
	}
	m.Log.Info("etcd is up", zap.Duration("took", time.Since(startTime)))
	m.UpdateView(func(v *control.View) { v.Server, v.Contents = s, memberapi.ContentsData })
	go m.superviseEtcd(s, startTime)
	if config.CommitEachEntry {
		go m.resumeBatchingWhenJoined(s)
	}
	go m.removeOldDataWhenServing(s, authorization.Timeline.Ancestors)
	if s.Self() == nil {
		go func() {
			if s.PollForRemoval(*authorization, m.Log) {
				m.removed.Store(true)
				s.Server.HardStop() // handleEtcdExit then records the removal
			}
		}()
	}
	if s.ShouldCampaign(authorization) {
		go s.Campaign(context.Background(), m.Log, !authorization.Formed)
	}
	return nil
}

// becomeSurvivor carries out the recorded SurvivorGrant, and then starts etcd normally.
func (m *Member) becomeSurvivor() error {
	if err := m.Crashes.RecordStart(); err != nil {
		return err
	}
	record, startTime := m.View().Record, time.Now()
	authorization, err := restore.FromSurvivor(m.Config, record, m.Log.Named("restore"), m.EtcdLog)
	if err != nil {
		m.Crashes.RecordCrash(err.Error())
		return fmt.Errorf("become a cluster of its own: %w", err)
	}
	record.Authorization, record.Survived, record.Survivor, record.Halted = authorization, record.Survivor.Grant, nil, ""
	if err := record.Write(m.Layout); err != nil {
		return fmt.Errorf("record that the member is a cluster of its own: %w", err)
	}
	m.UpdateView(func(v *control.View) {
		v.Record, v.Provenance = record, memberapi.Provenance{}
		v.LogEnd, v.Database, v.Members, v.LastStop = nil, nil, nil, memberapi.LastStop{}
	})
	m.ResetCrashes()
	m.Log.Info("the member is a cluster of its own", zap.String("grant", record.Survived),
		zap.Any("timeline", authorization.Timeline), zap.Duration("took", time.Since(startTime)))
	return m.startEtcd(startOptions{})
}

// removeOldDataWhenServing deletes the data from which a survivor was forked, once etcd serves the new data.
func (m *Member) removeOldDataWhenServing(s *server.Server, ancestors []etcd.ClusterID) {
	if !awaitServing(s) {
		return
	}
	for _, id := range ancestors {
		if err := os.RemoveAll(m.Layout.OldDataDir(id)); err != nil {
			m.Log.Warn("failed to delete the data from before the recovery; the next start tries again", zap.Error(err))
		}
	}
}

const (
	// portReleaseTimeout limits the wait for the previous etcd to release its ports.
	portReleaseTimeout = 2 * time.Second
	portPollInterval   = 10 * time.Millisecond
)

// waitForPorts waits until a closing etcd has released its ports.
func (m *Member) waitForPorts() error {
	l := m.Config.Listen
	deadline := time.Now().Add(portReleaseTimeout)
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
			<-time.After(portPollInterval)
		}
	}
	return nil
}
