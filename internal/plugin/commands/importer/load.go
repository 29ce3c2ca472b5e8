package importer

import (
	"context"
	"encoding/json"
	"hash/crc32"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// load reads the manifest, the source's objects and what earlier runs have left. It does not connect to etcd.
func load(ctx context.Context, sess *session.Session, options importOptions) (*move, error) {
	m := &move{sess: sess, options: options, target: &target{Destination: &source.Destination{Session: sess}}}
	for _, part := range []func(context.Context) error{m.loadManifest, m.loadOldNames, m.loadSource, m.loadTargetName, m.loadState} {
		if err := part(ctx); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *move) loadManifest(context.Context) (err error) {
	t := m.target
	m.buildManifest = func(context.Context) (*v1alpha1.EtcdCluster, error) { return t.Manifest, nil }
	if m.options.file == "" {
		t.Manifest = &v1alpha1.EtcdCluster{Namespace: m.sess.Namespace, Name: m.options.into}
		return nil
	}

	if t.Manifest, err = readCluster(m.sess, m.options.file); err != nil {
		return exit.UsageErrorf("read %s: %w", m.options.file, err)
	}
	text, _ := json.Marshal(t.Manifest) // Kubernetes' types can always be encoded.
	t.fileHash = crc32.ChecksumIEEE(text)
	return nil
}

// loadOldNames reads what a completed move has left on its target. The command in the operator's advice has no credentials, so they come from there.
func (m *move) loadOldNames(ctx context.Context) error {
	if m.options.statefulSet == "" || m.options.undo {
		return nil
	}
	if err := m.target.reload(ctx); err != nil || m.target.object == nil {
		return err
	}
	old, found := oldnames.Read(m.target.object)
	if !found || old.StatefulSet != m.options.statefulSet {
		return nil
	}

	m.oldNames, m.target.Manifest = old, m.target.object.DeepCopy()
	m.state.Target.OldNames = moveplan.OldNames{Fence: old.Fence, Revision: old.Revision}
	if given := &m.options.credentials; given.PasswordSecret == "" && given.TLSSecret == "" {
		*given = source.Credentials{User: old.User, PasswordSecret: old.PasswordSecret, TLSSecret: old.TLSSecret}
	}
	return nil
}

// loadSource is the only place that tells the kinds of sources apart.
func (m *move) loadSource(ctx context.Context) (err error) {
	o, destination := m.options, m.target.Destination
	options := source.Options{Credentials: o.credentials, MayBeDeleted: o.sourceStopped, HasMoved: m.oldNames.UID != ""}

	switch {
	case o.secret != "":
		m.source, err = source.LoadExternal(ctx, destination, o.secret, o.image)
		return err
	case o.from != "":
		m.source, err = source.LoadCluster(ctx, destination, o.from, o.endpoints, options)
		return err
	}

	set, err := source.LoadStatefulSet(ctx, destination, o.statefulSet, options)
	if err != nil {
		return err
	}
	m.source = set
	m.state.Target.OldNames.IsOfOtherSource = options.HasMoved && set.UID() != "" && set.UID() != m.oldNames.UID
	if o.into != "" {
		m.buildManifest = func(ctx context.Context) (*v1alpha1.EtcdCluster, error) {
			return set.BuildCluster(ctx, source.ClusterOptions{Name: o.into, Metadata: o.metadata, UserID: o.userID})
		}
	}
	return nil
}

// loadTargetName finds the target for an undo that does not name it.
func (m *move) loadTargetName(ctx context.Context) (err error) {
	t := m.target
	if t.sourceName = m.sourceName(); t.Manifest.Name != "" {
		return nil
	}

	if t.Manifest.Name = m.source.Claim().Name; t.Manifest.Name == "" {
		t.Manifest.Name, err = t.findName(ctx)
	}
	if m.options.statefulSet != "" { // The advice to continue needs what --undo does not.
		m.options.command += " --into " + t.Manifest.Name
	} else {
		m.options.command += " -f FILE"
	}
	return err
}

func (m *move) loadState(ctx context.Context) error {
	o, err := m.read(ctx)
	if err != nil {
		return err
	}

	hasRecord := o.Target.Record.Fence != 0
	hasLostOldNames := o.Source.ClaimNamesTarget && o.Source.Claim.Open && m.oldNames.UID == ""
	switch {
	case hasRecord && m.options.file == "":
		m.target.Manifest = m.target.object.DeepCopy()
	case hasRecord:
	case hasLostOldNames && !m.options.undo:
		o.Target.OldNames, err = m.rebuildOldNames(ctx, o.Source.Claim)
	default:
		m.target.record, err = m.target.readSavedRecord(ctx)
	}
	if err != nil {
		return err
	}

	options := moveplan.Options{
		Undo: m.options.undo, DryRun: m.options.confirmation.DryRun, Prepare: m.options.prepare, IsSourceStopped: m.options.sourceStopped,
	}
	var state moveplan.State
	state, m.goal = moveplan.Start(options, o, m.target.record.Record)
	m.setState(state)
	return nil
}

// rebuildOldNames takes the old names from the claim, if the target was created again or replaced without its annotation.
func (m *move) rebuildOldNames(ctx context.Context, claim moveplan.Claim) (_ moveplan.OldNames, err error) {
	if m.target.object == nil {
		return moveplan.OldNames{}, narrator{m}.explainMissingTarget()
	}

	m.target.Manifest = m.target.object.DeepCopy()
	m.oldNames, err = m.source.OldNames(ctx, claim.Record())
	return moveplan.OldNames{Fence: m.oldNames.Fence, Revision: m.oldNames.Revision, IsFromClaim: true}, err
}
