package state

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// applyBroker applies a change to a broker's registration. If the znode is unreadable, the broker counts as
// live with unknown endpoints. If the znode is malformed, the broker counts as live only while it is a leader
// or an in-sync follower. Being either shows that the controller accepted the registration.
func (s *Cluster) applyBroker(id int32, z *model.Znode) {
	broker, isRegistered := s.readRegistration(id, z)
	if isRegistered {
		s.registered[id] = broker
	} else {
		delete(s.registered, id)
	}
	s.setUnparsable(id, !isRegistered && !z.Missing)

	// What the broker reported about failed log directories no longer applies once it has stopped.
	failedDirsOutdated := s.cluster.OnOfflineDirs(id) > 0 && s.Answer(id) == nil
	if failedDirsOutdated {
		s.cluster.ClearOfflineDirs(id)
	}

	livenessChanged := s.updateLiveness(id)
	if livenessChanged || failedDirsOutdated {
		s.updateBrokerPartitions(id)
	}

	// Confluent's observers are inferred from the brokers' racks, which may have changed.
	for name := range s.placements {
		if entry := s.findTopic(name); entry != nil && entry.exists && s.cluster.Hosts(id) > 0 {
			s.markObservers(s.editTopic(name))
		}
	}
}

// readRegistration decodes the znode of broker id. It returns false if the znode is gone or
// malformed, and records an error in the second case.
func (s *Cluster) readRegistration(id int32, z *model.Znode) (broker model.Broker, isRegistered bool) {
	if z.Missing {
		return model.Broker{}, false
	}
	if z.Err != "" {
		return model.Broker{ID: id, Epoch: z.Stat.Czxid}, true
	}

	reg, err := znode.DecodeBroker(z.Path, z.Data)
	if err != nil {
		vendorReg, isVendor := decodeVendorBroker(z)
		if !isVendor {
			s.recordError(z.Path, err)
			return model.Broker{}, false
		}
		reg = vendorReg
	}

	reg.ID = id
	reg.Epoch = z.Stat.Czxid
	return reg.Broker, true
}

// setUnparsable records whether the registration of broker id is malformed.
func (s *Cluster) setUnparsable(id int32, unparsable bool) {
	if unparsable == slices.Contains(s.unparsable, id) {
		return
	}

	// Forks share the slice, so build a new one.
	s.unparsable = model.Without(s.unparsable, []int32{id})
	if unparsable {
		s.unparsable = append(s.unparsable, id)
	}
	s.recomputeAll()
}

// applyBrokerList applies a change to /brokers/ids or one of its ancestors. While one of these
// znodes is unreadable, kstate can't tell which brokers are down.
func (s *Cluster) applyBrokerList() {
	unknown := s.CheckZnode(znode.BrokerIDsPath) != nil
	if unknown != s.cluster.BrokersUnknown && !s.Pasted() {
		s.cluster.BrokersUnknown = unknown
		s.recomputeAll()
	}
}

// updateLiveness recomputes whether broker id counts as live and reports whether the result changed.
func (s *Cluster) updateLiveness(id int32) bool {
	wasLive := s.cluster.IsLive(id)
	broker, isRegistered := s.registered[id]
	isLive := isRegistered && id != s.brokerless()

	// If the registration can't show whether the broker is up, infer that from the partition states.
	// The broker counts as live while they name it as a leader or an in-sync follower.
	inferFromStates := !isLive && (s.infersLivenessFromStates() || slices.Contains(s.unparsable, id))
	if inferFromStates && s.serving[id] > 0 {
		broker = model.Broker{ID: id}
		isLive = true
	}

	if isLive {
		s.cluster.PutBroker(broker)
	} else if wasLive {
		s.cluster.RemoveBroker(id)
	}
	return wasLive != isLive
}

// updateBrokerPartitions updates the partitions of a broker that has come up or gone down. It finds
// them by scanning all partitions. The scan is cheaper than the updates themselves, and much
// cheaper than maintaining an index by broker.
func (s *Cluster) updateBrokerPartitions(id int32) {
	if s.cluster.Hosts(id) == 0 && s.cluster.Leads(id) == 0 {
		return
	}

	for t := range s.cluster.Topics() {
		topicAffected := false
		for n, p := range t.Partitions() {
			if membersOf(p).involves(id) {
				s.updatePartitionStates(model.TP(t.Name, n))
				topicAffected = true
			}
		}
		if topicAffected {
			s.updateDeletionEligibility(s.findTopic(t.Name))
		}
	}
}

// Brokers returns the live brokers and any dead brokers that still host or lead partitions, sorted by ID.
func (s *Cluster) Brokers() []history.BrokerStatus {
	ids := s.cluster.LiveOrShuttingDown()
	for _, id := range s.cluster.HostsOrLeaders() {
		// A state znode may contain a negative ID, but there is no such broker.
		if id >= 0 && s.cluster.Broker(id) == nil {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)

	var statuses []history.BrokerStatus
	for _, id := range ids {
		status := history.BrokerStatusOf(&s.cluster.View, id)

		// If the broker's znode is unreadable or malformed, the controller may be unable to use it too.
		if s.CheckZnode(znode.BrokerIDPath(id)) != nil || slices.Contains(s.unparsable, id) {
			status.State = history.BrokerUnknown
		}
		statuses = append(statuses, status)
	}
	return statuses
}

// IsRegistered reports whether broker id has a znode under /brokers/ids. A malformed registration
// does not count.
func (s *Cluster) IsRegistered(id int32) bool {
	_, ok := s.registered[id]
	return ok
}
