package replay

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file tracks which broker is the controller, as far as a recorded controller knows.

// unknownEpoch stands for a controller epoch that the recording doesn't show.
const unknownEpoch = -1

var noController = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: unknownEpoch}

// inferElectionOrResignation applies a step that starts or stops a watch. Only the active controller
// watches the list of brokers, so that watch starts when it is elected and stops when it resigns.
func (m *controllerMemory) inferElectionOrResignation(watch *model.Watch) {
	watchesBrokerList := watch.Child && watch.Path == znode.BrokerIDsPath
	switch {
	case watchesBrokerList && watch.On:
		m.startAsActiveController()
	case watchesBrokerList:
		m.resign()
	}
}

// startAsActiveController starts afresh as the controller that has just been elected.
func (m *controllerMemory) startAsActiveController() {
	m.forgetCluster()
	m.completeSinceElection = true
	m.needsInitialStates = true
	m.acceptCandidacy()
}

// resign forgets the cluster, and the recorded controller's claim to be the active one.
func (m *controllerMemory) resign() {
	m.forgetCluster()
	m.completeSinceElection = false
	m.needsInitialStates = false
	if m.controller.Self {
		m.learnController(model.NoBroker)
	}
}

// forgetCluster removes all topics and brokers. From then on, the journal shows each broker that is added.
func (m *controllerMemory) forgetCluster() {
	m.Reset()
	m.brokersKnown = true
}

// acceptCandidacy records that the latest attempt to become the controller has succeeded.
func (m *controllerMemory) acceptCandidacy() {
	m.controller = m.candidate
	m.Epoch = m.candidate.Epoch
	m.EpochZkVersion = m.candidateEpochVersion
}

// learnController records that broker id is registered as the controller, or that there is no
// controller if id is model.NoBroker.
func (m *controllerMemory) learnController(id int32) {
	if m.controller.Self && id == m.controller.ID {
		return // The recorded controller has seen its own registration, and already knows its epoch.
	}

	if id == model.NoBroker {
		m.controller = noController
	} else {
		m.controller = model.ControllerStatus{Status: model.ControllerActive, ID: id, Epoch: unknownEpoch}
	}
}
