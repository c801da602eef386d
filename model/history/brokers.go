package history

import (
	"kstate/model"
	"kstate/model/command"
)

// A BrokerState is a broker's liveness as far as kstate knows. BrokerKilled, BrokerDown and
// BrokerRunning occur only in the lab, where kstate can see the broker processes.
type BrokerState string

const (
	BrokerLive         BrokerState = "live"
	BrokerShuttingDown BrokerState = "shutting-down"
	BrokerDead         BrokerState = "dead"    // has replicas or leads partitions, but isn't registered
	BrokerUnknown      BrokerState = "unknown" // not registered but possibly up, as under a KRaft controller

	BrokerKilled  BrokerState = "killed"  // the process has died but is still registered
	BrokerDown    BrokerState = "down"    // the process isn't running
	BrokerRunning BrokerState = "running" // the process is running, but the controller doesn't consider it live
)

// Text returns the state in everyday terms, such as "up" for BrokerLive and "down" for BrokerDead.
func (s BrokerState) Text() string {
	switch s {
	case BrokerLive:
		return "up"
	case BrokerDead:
		return "down"
	case BrokerShuttingDown:
		return "shutting down"
	case BrokerRunning:
		return "not registered"
	}
	return string(s)
}

// A BrokerStatus describes a broker's state and load for display.
type BrokerStatus struct {
	ID        int32
	Epoch     int64 // 0 if not registered
	State     BrokerState
	Endpoints []string

	Leads    int // number of partitions led
	Replicas int // number of replicas assigned

	// The remaining fields are set only in the lab, kstate's simulated cluster.

	// Behavior describes how a lab broker is misbehaving, such as "silent". It is empty for a
	// healthy broker.
	Behavior string

	BrokenBy []command.Command // commands that reproduce this broker's failures in another lab

	// Lost lists a lab broker's replicas that are in failed log directories, whether or not the
	// controller knows about the failure.
	Lost []model.TopicPartition
}

// BrokerStatusOf returns the status of the broker with the given ID. An unregistered broker has state
// BrokerDead, or BrokerUnknown if it may still be up (see model.View.ShowsWhoIsDown).
func BrokerStatusOf(v *model.View, id int32) BrokerStatus {
	status := BrokerStatus{ID: id, Leads: v.Leads(id), Replicas: v.Hosts(id)}

	switch {
	case v.IsLive(id):
		status.State = BrokerLive
	case v.IsLiveOrShuttingDown(id):
		status.State = BrokerShuttingDown
	case v.ShowsWhoIsDown():
		status.State = BrokerDead
	default:
		status.State = BrokerUnknown
	}

	if registration := v.Broker(id); registration != nil {
		status.Epoch = registration.Epoch
		for _, endpoint := range registration.Endpoints {
			status.Endpoints = append(status.Endpoints, endpoint.String())
		}
	}
	return status
}

// BrokerStatuses returns the status of each broker that is registered or has replicas assigned, sorted by ID.
func BrokerStatuses(v *model.View) []BrokerStatus {
	var statuses []BrokerStatus
	for _, id := range v.KnownBrokers() {
		statuses = append(statuses, BrokerStatusOf(v, id))
	}
	return statuses
}
