package explorer

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// plannedWrite is a Write with the effect that it has now.
type plannedWrite struct {
	Write
	preview WritePreview
	write   keyspace.Write

	facts revertFacts
	// isMasked is true if the current value has Secret data that the user may not see.
	isMasked bool
}

// These are the arguments of planWrites. A preview holds one value at a time, because its batch can have any size.
const withValues, withoutValues = true, false

// planWrites authorizes the writes in the request body, and returns the effect of each. The preview and the transaction both use it, so
// they follow the same rules.
func (c *call) planWrites(keepValues bool) ([]plannedWrite, error) {
	writes, err := c.parseWrites(maxBatchWrites)
	if err == nil && slices.ContainsFunc(writes, func(w Write) bool { return w.Delete }) {
		err = c.authorize(PermissionDelete)
	}
	if err != nil {
		return nil, err
	}

	planned, err := c.gatherWrites(writes, keepValues)
	if err != nil {
		return nil, err
	}

	ended, leases := endedLeases{}, make([]int64, len(planned))
	for i, p := range planned {
		leases[i] = p.facts.pastLease
	}
	if err := ended.check(c.r.Context(), c.Client, leases); err != nil {
		return nil, err
	}

	for i := range planned {
		planned[i].decide(ended)
	}
	return planned, nil
}

// gatherWrites reads the current state and the source of each key.
func (c *call) gatherWrites(writes []Write, keepValues bool) (planned []plannedWrite, err error) {
	ctx, keys := c.r.Context(), make([]string, len(writes))
	for i, w := range writes {
		keys[i] = w.Key
	}

	if err := c.readSlots.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer c.readSlots.Release(1)
	hosted, err := findHostedPrefixes(ctx, c.Client, c.checkProtected, keys...)
	if err != nil {
		return nil, err
	}

	keptBytes := 0
	err = c.GetEach(ctx, keys, func(current keyspace.KeyValue) error {
		p, err := c.gatherWrite(writes[len(planned)], current, hosted)
		if err != nil {
			return err
		}

		if !keepValues {
			p.Bytes = ""
		}
		if keptBytes += len(p.Bytes); keptBytes > maxBatchBytes {
			return keyspace.ErrTooLarge
		}
		planned = append(planned, p)
		return nil
	})
	return planned, err
}

func (c *call) gatherWrite(w Write, current keyspace.KeyValue, hosted hostedPrefixes) (p plannedWrite, err error) {
	past, err := c.loadSource(&w)
	if err != nil {
		return p, err
	}
	past.Value = w.Bytes

	p = plannedWrite{Write: w, preview: WritePreview{Modified: current.Modified, Size: len(w.Bytes)}, facts: newRevertFacts(w.Key, past, current, w.Modified)}
	if p.facts.isProtected, err = hosted.protects(c.checkProtected, current, w.Bytes); err != nil {
		return p, err
	}
	if !w.Delete && !c.resolved.CanReveal {
		p.isMasked, err = c.hasSecrets(current.Value)
	}
	return p, err
}

// effectsOfRevert has the effects that a key from a source can have, unless it is refused.
var effectsOfRevert = map[RevertEffect]WriteEffect{
	RevertCreate: EffectCreate, RevertUpdate: EffectUpdate, RevertKeepRewritten: EffectKept, RevertSkipExpired: EffectExpired, revertUnchanged: EffectUnchanged,
}

// decide sets the effect and the write.
func (p *plannedWrite) decide(ended endedLeases) {
	p.write = keyspace.Write{Key: p.Key, Value: p.Bytes, Modified: p.Modified, Delete: p.Delete}

	switch exists := p.facts.modified != 0; {
	case p.facts.isProtected:
		p.preview.Effect, p.preview.Reason = EffectRefused, managedKeyReason
	case p.isMasked: // This precedes the comparison, which would confirm a guess of the value.
		p.preview.Effect, p.preview.Reason = EffectRefused, "The current value contains Secret data that you may not see, so you cannot overwrite it."
	case p.Source != "":
		effect := p.facts.chooseEffect(RevertOptions{IncludeExpired: p.IncludeExpired}, ended)
		p.preview.Effect, p.write = effectsOfRevert[effect], p.facts.newWrite(p.Bytes, ended)
		if effect.writes() {
			p.preview.Lease = describeLease(p.facts, ended)
		}
	case p.Delete && exists:
		p.preview.Effect = EffectDelete
	case p.Delete, exists && p.facts.hasSameValue:
		p.preview.Effect = EffectUnchanged
	case exists:
		p.preview.Effect = EffectUpdate
	default:
		p.preview.Effect = EffectCreate
	}
}

// describeLease says which lease revertFacts.newWrite gives a key.
func describeLease(f revertFacts, ended endedLeases) string {
	switch {
	case f.pastLease == 0 && f.currentLease == 0:
		return ""
	case f.pastLease != 0 && !ended[f.pastLease]:
		return fmt.Sprintf("with lease %x", uint64(f.pastLease))
	case f.pastLease != 0 && f.currentLease != 0:
		return fmt.Sprintf("keeps lease %x", uint64(f.currentLease))
	}
	return "without a lease: never expires"
}
