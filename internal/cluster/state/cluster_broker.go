package state

import (
	"slices"

	"kstate/model"
)

// members holds the brokers involved in a partition, namely its assigned replicas and the leader
// and ISR from its state znode.
type members struct {
	replicas, isr []int32
	leader        int32 // model.NoLeader if there is none
}

// membersOf returns the brokers involved in p. The result is empty if p is nil or has no assignment.
func membersOf(p *model.Partition) members {
	if p == nil || p.Assignment == nil {
		return members{leader: model.NoLeader}
	}
	m := members{replicas: p.Assignment.Replicas, leader: p.Leader()}
	if p.Leadership != nil {
		m.isr = p.Leadership.ISR
	}
	return m
}

func (m members) leads(id int32) bool { return m.leader == id && id != model.NoLeader }

func (m members) hosts(id int32) bool { return slices.Contains(m.replicas, id) }

func (m members) involves(id int32) bool { return m.leads(id) || m.hosts(id) }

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

	reg, err := model.DecodeBroker(z.Path, z.Data)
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
	unlisted := s.CheckZnode(model.BrokerIDsPath) != nil
	if unlisted != s.cluster.Unlisted && !s.Pasted() {
		s.cluster.Unlisted = unlisted
		s.recomputeAll()
	}
}

// updateLiveness recomputes whether broker id counts as live and reports whether the result changed.
func (s *Cluster) updateLiveness(id int32) bool {
	wasLive := s.cluster.IsLive(id)
	broker, isRegistered := s.registered[id]
	isLive := isRegistered && id != s.outsider()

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
func (s *Cluster) Brokers() []model.BrokerStatus {
	ids := s.cluster.LiveOrShuttingDown()
	for _, id := range s.cluster.HostsOrLeaders() {
		// A state znode may contain a negative ID, but there is no such broker.
		if id >= 0 && s.cluster.Broker(id) == nil {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)

	var statuses []model.BrokerStatus
	for _, id := range ids {
		status := s.cluster.BrokerStatus(id)

		// If the broker's znode is unreadable or malformed, the controller may be unable to use it too.
		if s.CheckZnode(model.BrokerIDPath(id)) != nil || slices.Contains(s.unparsable, id) {
			status.State = model.BrokerUnknown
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

// applyController applies a change to /controller. The controller's status is computed later, on
// demand, because it depends on which brokers are live.
func (s *Cluster) applyController(z *model.Znode) {
	previousOutsider := s.outsider()
	s.storeController(z)
	s.setKRaftOwned(s.Controller().Status == model.ControllerKRaft)

	// An ID doesn't count as a live broker while kstate holds it as the controller (see outsider).
	for _, id := range []int32{previousOutsider, s.outsider()} {
		if id < 0 {
			continue
		}
		livenessChanged := s.updateLiveness(id)
		if livenessChanged {
			s.updateBrokerPartitions(id)
		}
	}
}

// storeController replaces the cluster's copy of /controller and its decoded content.
func (s *Cluster) storeController(z *model.Znode) {
	s.controller = nil
	s.controllerReg = nil
	if z.Missing {
		return
	}

	s.controller = new(*z)
	if reg, ok := decodeController(z); ok {
		s.controllerReg = &reg
	}

	// decodeController is lenient, so decode the content again to report any error.
	if z.Err == "" {
		if _, err := model.DecodeControllerRegistration(z.Path, z.Data); err != nil {
			s.recordError(z.Path, err)
		}
	}
}

// outsider returns the active controller's ID if kstate itself is the controller, and -1 otherwise.
// As the controller, kstate registers as a broker so that brokers older than Kafka 3.0 can find it.
// Unlike a real broker, it can't host replicas.
func (s *Cluster) outsider() int32 {
	if s.controllerReg != nil && s.controllerReg.Outsider {
		return s.controllerReg.Broker
	}
	return model.NoLeader
}

// Controller returns the controller's status according to the znodes. ID is -1 if there is no
// controller, and Epoch is -1 if /controller_epoch is missing or invalid.
func (s *Cluster) Controller() model.ControllerStatus {
	controller := model.ControllerStatus{ID: model.NoLeader, Epoch: -1}
	if s.epochKnown {
		controller.Epoch = s.cluster.Epoch
	}

	// Pasted tool output may simply not show the controller.
	z := s.controller
	if (z == nil && s.Pasted()) || s.CheckZnode(model.ControllerPath) != nil {
		controller.Status = model.ControllerUnknown
		return controller
	}
	if z == nil {
		controller.Status = model.ControllerAbsent
		return controller
	}
	reg := s.controllerReg
	if reg == nil {
		controller.Status = model.ControllerUnparsable
		return controller
	}

	controller.ID = reg.Broker
	switch {
	case reg.IsKRaft():
		controller.Status = model.ControllerKRaft
	case z.Stat.EphemeralOwner == 0:
		controller.Status = model.ControllerPersistent
	case !reg.Outsider && s.CheckZnode(model.BrokerIDsPath) != nil:
		controller.Status = model.ControllerUnknown
	case !reg.Outsider && !s.cluster.IsLive(reg.Broker):
		controller.Status = model.ControllerNotRegistered
	default:
		controller.Status = model.ControllerActive
	}
	return controller
}

// KRaftController returns the content of /controller and reports whether a KRaft controller wrote it.
func (s *Cluster) KRaftController() (reg model.ControllerRegistration, ok bool) {
	if s.controllerReg == nil {
		return reg, false
	}
	return *s.controllerReg, s.controllerReg.IsKRaft()
}

// NoteElections records that n controllers were elected while kstate was reading the cluster.
func (s *Cluster) NoteElections(n int) { s.elections = n }

// Role is like Controller but reports ControllerUnstable if several elections took place while
// kstate was reading the cluster. In that case the ID in /controller is arbitrary.
func (s *Cluster) Role() model.ControllerStatus {
	controller := s.Controller()
	if s.elections > 1 {
		controller.Status = model.ControllerUnstable
		controller.ID = model.NoLeader
	}
	return controller
}

// decodeController decodes /controller the way a broker does during a controller election. An
// invalid KRaft epoch doesn't prevent it from returning the controller's ID.
func decodeController(z *model.Znode) (reg model.ControllerRegistration, ok bool) {
	if z.Err != "" {
		return reg, false
	}
	if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); err == nil {
		return reg, true
	}
	id, present, err := model.DecodeController(z.Path, z.Data)
	return model.ControllerRegistration{Broker: id}, present && err == nil
}

// applyEpoch applies a change to /controller_epoch.
func (s *Cluster) applyEpoch(z *model.Znode) {
	s.epochKnown = false
	s.cluster.Epoch = 0
	s.cluster.EpochZkVersion = 0
	if z.Missing || z.Err != "" {
		return
	}

	epoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
	if err != nil {
		s.recordError(z.Path, err)
		return
	}

	s.epochKnown = true
	s.cluster.Epoch = epoch
	s.cluster.EpochZkVersion = z.Stat.Version
}
