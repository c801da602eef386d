package rules

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file defines a Checker's input. It comes from one of two sources: a cluster's znodes and its brokers'
// responses (OfCluster), or a running controller's in-memory state (OfMemory). The rules don't ask which. They
// ask whether the facts that they need are known.

// Memory holds a running controller's in-memory state, for use with OfMemory.
type Memory struct {
	View             *model.View // the brokers, topics and partitions
	Controller       model.ControllerStatus
	OnStandby        bool            // the command "kstate control" is waiting to be told to take over
	ControllerConfig engine.Config   // the controller's own config, which takes precedence over the brokers'
	BrokerConfigs    *config.Broker  // may be nil
	Channels         []model.Channel // the controller's connections to the brokers

	Now          int64 // in Unix milliseconds
	QueuedEvents int   // the number of unfinished events, including the running one

	Peek func(path string) model.Znode // reads a znode; nil if znodes can't be read
}

// input holds the data that a Checker reads.
type input struct {
	// Both sources provide these.
	view           *model.View // the brokers, topics and partitions
	controllerInfo model.ControllerStatus
	configLookup   state.Settings // finds the value that a config has for a topic or broker
	coverage       state.Coverage // tells which facts are known, and why the others aren't
	reader         znodeReader    // reads single znodes

	// znodes holds what was learned by reading all of ZooKeeper and querying the brokers. Neither happens
	// for OfMemory, so it then has only the broker configs. It is never nil.
	znodes *state.Cluster

	// Only Memory provides these.
	onStandby    bool
	channels     []model.Channel
	now          int64
	queuedEvents int
}

// knows reports whether the given facts are known for the cluster as a whole. They may still be
// missing for individual topics.
func (in *input) knows(facts state.Facts) bool {
	const noTopic = ""
	missing := in.coverage.Missing(noTopic)
	return missing&facts == 0
}

// controllerStatus returns the controller's ID and status.
func (in *input) controllerStatus() model.ControllerStatus { return in.controllerInfo }
