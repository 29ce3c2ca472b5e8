package sim

// addSpecChanges adds the changes that a user can make. Each uses one change of the budget.
func (s *State) addSpecChanges(out *transitions) {
	if s.changesLeft == 0 || s.scope != scopeFull {
		return
	}
	next := *s
	next.changesLeft--
	next.addStatefulSetChanges(out)
	if next.options.CARotation && !next.rotation.requested {
		next.addTransition(out, rotationRequested, 0, func(s *State) { s.rotation.requested = true })
	}
	if next.spec.hibernated {
		next.addTransition(out, wakeUpRequested, 0, func(s *State) { s.spec.hibernated = false })
	} else {
		next.addTransition(out, hibernationRequested, 0, func(s *State) { s.spec.hibernated = true })
	}
	if next.spec.paused {
		next.addTransition(out, resumeRequested, 0, func(s *State) { s.spec.paused = false })
	} else {
		next.addTransition(out, pauseRequested, 0, func(s *State) { s.spec.paused = true })
	}
	for i := range next.nodes {
		if n := &next.nodes[i]; next.options.Fragmentation && n.isVoter() && n.hasData() && !n.fragmented {
			next.addNodeTransition(out, databaseFragmented, i, func(n *node) { n.fragmented = true })
		}
		if r := s.memberAt(i); r.id != 0 && s.spec.replace != r {
			next.addTransition(out, replacementRequested, i, func(s *State) { s.spec.replace = r })
		}
	}
}

// addStatefulSetChanges adds the changes of the replica count, the StorageClass, the configuration and the volume size.
func (s *State) addStatefulSetChanges(out *transitions) {
	for _, replicas := range []int8{1, 3, 5} {
		if replicas != s.spec.replicas && int(replicas) <= max(s.options.Members, s.options.MaxReplicas) {
			s.addTransition(out, replicasChanged, int(replicas), func(s *State) { s.spec.replicas = replicas })
		}
	}
	for _, class := range []uint8{1, 2} {
		if class != s.spec.class && (s.spec.class != 0 || class == 2) {
			s.addTransition(out, storageClassChanged, int(class), func(s *State) { s.spec.class = class })
		}
	}
	for _, config := range []uint8{0, 1, badConfig} {
		if config != s.spec.config && int(config) < s.options.Configs {
			s.addTransition(out, configChanged, int(config), func(s *State) { s.spec.config = config })
		}
	}
	if s.spec.size == 1 {
		s.addTransition(out, storageSizeChanged, 2, func(s *State) { s.spec.size = 2 })
	}
}
