package state

import (
	"kstate/model"
	"kstate/model/znode"
)

// Controller returns the controller's status according to the znodes. ID is -1 if there is no
// controller, and Epoch is -1 if /controller_epoch is missing or invalid.
func (s *Cluster) Controller() model.ControllerStatus {
	controller := model.ControllerStatus{ID: model.NoLeader, Epoch: -1}
	if s.epochKnown {
		controller.Epoch = s.cluster.Epoch
	}

	// Pasted tool output may simply not show the controller.
	z := s.controller
	if (z == nil && s.Pasted()) || s.CheckZnode(znode.ControllerPath) != nil {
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
	case !reg.Brokerless && s.CheckZnode(znode.BrokerIDsPath) != nil:
		controller.Status = model.ControllerUnknown
	case !reg.Brokerless && !s.cluster.IsLive(reg.Broker):
		controller.Status = model.ControllerNotRegistered
	default:
		controller.Status = model.ControllerActive
	}
	return controller
}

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

// NoteElections records that n controllers were elected while kstate was reading the cluster.
func (s *Cluster) NoteElections(n int) { s.elections = n }

// KRaftController returns the content of /controller and reports whether a KRaft controller wrote it.
func (s *Cluster) KRaftController() (reg znode.ControllerRegistration, ok bool) {
	if s.controllerReg == nil {
		return reg, false
	}
	return *s.controllerReg, s.controllerReg.IsKRaft()
}

// KstateControls reports whether a kstate in control mode is the active controller.
func (s *Cluster) KstateControls() bool { return s.brokerless() >= 0 }

// brokerless returns the active controller's ID if kstate itself is the controller, and -1 otherwise.
// As the controller, kstate registers as a broker so that brokers older than Kafka 3.0 can find it.
// Unlike a real broker, it can't host replicas.
func (s *Cluster) brokerless() int32 {
	if s.controllerReg != nil && s.controllerReg.Brokerless {
		return s.controllerReg.Broker
	}
	return model.NoLeader
}

// applyController applies a change to /controller. The controller's status is computed later, on
// demand, because it depends on which brokers are live.
func (s *Cluster) applyController(z *model.Znode) {
	previousBrokerless := s.brokerless()
	s.storeController(z)
	s.setKRaftOwned(s.Controller().Status == model.ControllerKRaft)

	// An ID doesn't count as a live broker while kstate holds it as the controller (see brokerless).
	for _, id := range []int32{previousBrokerless, s.brokerless()} {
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
		if _, err := znode.DecodeControllerRegistration(z.Path, z.Data); err != nil {
			s.recordError(z.Path, err)
		}
	}
}

// decodeController decodes /controller the way a broker does during a controller election. An
// invalid KRaft epoch doesn't prevent it from returning the controller's ID.
func decodeController(z *model.Znode) (reg znode.ControllerRegistration, ok bool) {
	if z.Err != "" {
		return reg, false
	}
	if reg, err := znode.DecodeControllerRegistration(z.Path, z.Data); err == nil {
		return reg, true
	}
	id, present, err := znode.DecodeController(z.Path, z.Data)
	return znode.ControllerRegistration{Broker: id}, present && err == nil
}

// applyEpoch applies a change to /controller_epoch.
func (s *Cluster) applyEpoch(z *model.Znode) {
	s.epochKnown = false
	s.cluster.Epoch = 0
	s.cluster.EpochZkVersion = 0
	if z.Missing || z.Err != "" {
		return
	}

	epoch, err := znode.DecodeControllerEpoch(z.Path, z.Data)
	if err != nil {
		s.recordError(z.Path, err)
		return
	}

	s.epochKnown = true
	s.cluster.Epoch = epoch
	s.cluster.EpochZkVersion = z.Stat.Version
}
