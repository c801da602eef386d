package whatif

import (
	"errors"
	"fmt"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A step (finding.Change) is something that happens to the cluster from outside the controller. Tree
// files, which are saved clusters, list their steps as JSON:
//
//	{"steps": [
//		{"do": "broker_down", "broker": 2},
//		{"do": "elect", "partition": "orders-0", "strategy": "unclean"}
//	]}

// After describes the controller's state and responses after one simulated step.
type After struct {
	Active    bool `json:"active"` // false if the controller has resigned
	NeverIdle bool `json:"never_idle,omitempty"`
	*Memory        // nil unless Active

	// The controller's response, if the step was a request of that kind.
	AlterPartitionError string            `json:"alter_partition_error,omitempty"`
	ReassignResult      map[string]string `json:"reassign_result,omitempty"`   // error names, by partition
	RemainingLeaders    *[]string         `json:"remaining_leaders,omitempty"` // after a controlled shutdown
	Error               string            `json:"error,omitempty"`             // of a shutdown or reassignment

	Requests []Request `json:"requests,omitempty"` // sent to the brokers, in order
}

// Do applies one step, runs the controller until it is idle and returns the resulting state. Call
// TakeOver first.
func (c *Copy) Do(step finding.Change) (*After, error) {
	after := &After{}
	if err := c.applyStep(&step, after); err != nil {
		return nil, fmt.Errorf("step %s: %w", step.Do, err)
	}
	c.runController()

	after.Active = c.engine.IsActive()
	after.NeverIdle = c.neverIdle
	after.Requests = c.takeRequests()
	if after.Active {
		after.Memory = c.memory()
	}
	return after, nil
}

// applyStep applies step to c. For some requests, it records the controller's response in after.
// The caller must run the controller afterwards, because it may not have reacted yet.
func (c *Copy) applyStep(step *finding.Change, after *After) error {
	switch step.Do {
	// Something happens to a broker.
	case "broker_down":
		return c.applyOp(server.Delete(c.stripChroot(znode.BrokerIDPath(step.Broker)), server.AnyVersion))
	case "broker_up":
		c.brokers.applyStep(step)
		return c.registerBroker(step.Broker)
	case "catch_up", "lose_disk", "remove_logs":
		c.brokers.applyStep(step)
		return nil

	// A broker contacts the controller.
	case "stop_replica_response", "leader_and_isr_response":
		return c.queueBrokerResponse(step)
	case "alter_partition":
		return c.alterPartition(step, after)
	case "controlled_shutdown":
		c.controlledShutdown(step, after)
		return nil

	// A client writes to ZooKeeper.
	case "create":
		return c.applyOp(server.Create(c.stripChroot(step.Path), step.Content(), server.Persistent))
	case "set":
		return c.applyOp(server.Set(c.stripChroot(step.Path), step.Content(), server.AnyVersion))
	case "delete":
		return c.deleteTree(c.stripChroot(step.Path))

	// An operator or a timer moves leaders or replicas.
	case "elect":
		return c.electLeaders(step)
	case "elect_all_preferred":
		return c.electAllPreferred()
	case "balance":
		c.balanceLeaders()
		return nil
	case "reassign":
		return c.reassign(step, after)
	case "auto_rebalance":
		c.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		return nil
	}
	return errors.New("no such step")
}

// deleteTree deletes a znode and everything below it.
func (c *Copy) deleteTree(path string) error {
	children, _, _ := c.store.Children(path)
	for _, name := range children {
		if err := c.deleteTree(path + "/" + name); err != nil {
			return err
		}
	}
	return c.applyOp(server.Delete(path, server.AnyVersion))
}

// registerBroker creates the ephemeral znode of a starting broker, with a made-up address.
func (c *Copy) registerBroker(id int32) error {
	const (
		formatVersion   = 5
		noJMXPort       = -1
		timestampMillis = 1
	)
	endpoint := model.Endpoint{
		Listener: c.origin.Config.Listener(),
		Protocol: "PLAINTEXT",
		Host:     fmt.Sprintf("broker-%d.invalid", id),
		Port:     9092,
	}
	broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}

	data := znode.EncodeBroker(broker, formatVersion, noJMXPort, timestampMillis)
	return c.applyOp(server.Create(c.stripChroot(znode.BrokerIDPath(id)), data, server.Ephemeral))
}

// stripChroot strips the cluster's chroot from path, if present. Steps may give paths with or without it.
func (c *Copy) stripChroot(path string) string {
	if stripped, ok := znode.StripChroot(c.origin.Chroot, path); ok {
		return stripped
	}
	return path
}
