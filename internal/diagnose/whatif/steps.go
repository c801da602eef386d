package whatif

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/server"
	"kstate/model"
)

// After describes the controller's state and responses after one simulated step.
type After struct {
	Active bool `json:"active"` // false: the controller has resigned
	*Memory
	AlterPartitionError string            `json:"alter_partition_error,omitempty"`
	ReassignResult      map[string]string `json:"reassign_result,omitempty"`
	RemainingLeaders    *[]string         `json:"remaining_leaders,omitempty"`
	Error               string            `json:"error,omitempty"` // of a controlled shutdown
	Requests            []Request         `json:"requests,omitempty"`
}

// ReadSteps decodes the "steps" field of the JSON document in r and ignores all other fields.
func ReadSteps(r io.Reader) ([]model.Change, error) {
	var file struct {
		Steps []model.Change `json:"steps"`
	}
	var text bytes.Buffer
	switch err := userfile.NewJSONDecoder(io.TeeReader(r, &text)).Decode(&file); {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("steps: the file is empty or cut off")
	case err != nil:
		return nil, fmt.Errorf("steps: %w", userfile.LocateJSONError(text.Bytes(), err))
	}
	return file.Steps, nil
}

// Do applies one step, runs the controller until it is idle and returns the resulting state. Call
// TakeOver first.
func (c *Copy) Do(s model.Change) (*After, error) {
	a := &After{}
	if err := c.applyStep(&s, a); err != nil {
		return nil, fmt.Errorf("step %s: %w", s.Do, err)
	}
	if err := c.runController(); err != nil {
		return nil, err
	}
	a.Active, a.Requests = c.engine.IsActive(), c.requests()
	if a.Active {
		a.Memory = c.memory()
	}
	return a, nil
}

func (c *Copy) applyStep(s *model.Change, a *After) error {
	switch s.Do {
	case "stop_replica_response", "leader_and_isr_response":
		return c.respond(s)
	case "broker_down":
		return c.applyOp(server.Delete(c.stripChroot(model.BrokerIDPath(s.Broker)), server.AnyVersion))
	case "broker_up":
		c.brokers.applyStep(s)
		return c.startBroker(s.Broker)
	case "catch_up", "lose_disk", "remove_logs":
		c.brokers.applyStep(s)
		return nil
	case "elect":
		return c.elect(s)
	case "elect_all_preferred":
		return c.electAllPreferred()
	case "balance":
		return c.balance()
	case "create":
		return c.applyOp(server.Create(c.stripChroot(s.Path), s.Content(), server.Persistent))
	case "set":
		return c.applyOp(server.Set(c.stripChroot(s.Path), s.Content(), server.AnyVersion))
	case "delete":
		return c.deleteTree(c.stripChroot(s.Path))
	case "alter_partition":
		return c.alterPartition(s, a)
	case "reassign":
		return c.reassign(s, a)
	case "controlled_shutdown":
		return c.shutDown(s, a)
	case "auto_rebalance":
		c.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		return nil
	}
	return fmt.Errorf("no such step")
}

// deleteTree deletes a znode and everything below it.
func (c *Copy) deleteTree(path string) error {
	names, _, _ := c.store.Children(path)
	for _, n := range names {
		if err := c.deleteTree(path + "/" + n); err != nil {
			return err
		}
	}
	return c.applyOp(server.Delete(path, server.AnyVersion))
}

// respond queues the broker response that s describes as an input for the controller.
func (c *Copy) respond(s *model.Change) error {
	var errors map[string]string
	if err := json.Unmarshal(s.Partitions, &errors); err != nil {
		return err
	}
	answer := &model.Responded{Broker: s.Broker, Request: &model.LeaderAndIsrRequest{}}
	stop := &model.StopReplicaRequest{Callback: true}
	for _, name := range slices.Sorted(maps.Keys(errors)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return err
		}
		code, err := model.ParseKafkaError(errors[name])
		if err != nil {
			return err
		}
		answer.Response.Partitions = append(answer.Response.Partitions, model.PartitionError{TopicPartition: tp, Error: code})
		stop.Entries = append(stop.Entries, model.StopReplicaEntry{TopicPartition: tp, LeaderEpoch: model.EpochDuringDelete, Delete: true})
	}
	if s.Do == "stop_replica_response" {
		slices.SortFunc(stop.Entries, func(a, b model.StopReplicaEntry) int { return a.Compare(b.TopicPartition) })
		answer.Request = stop
	}
	c.world.Push(answer)
	return nil
}

func (c *Copy) startBroker(id int32) error {
	listener := c.origin.Config.Listener()
	b := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: listener, Protocol: "PLAINTEXT", Host: fmt.Sprintf("broker-%d.invalid", id), Port: 9092}}}
	path := c.stripChroot(model.BrokerIDPath(id))
	return c.applyOp(server.Create(path, model.EncodeBroker(b, 5, -1, 1), server.Ephemeral))
}

func (c *Copy) elect(s *model.Change) error {
	names := []string{s.Partition}
	if s.Partitions != nil {
		if err := json.Unmarshal(s.Partitions, &names); err != nil {
			return err
		}
	}
	ask := &model.ElectLeaders{Type: model.PreferredElection}
	for _, name := range names {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return err
		}
		ask.Partitions = append(ask.Partitions, tp)
	}
	if s.Strategy == model.OfflineUncleanStrategy.String() {
		ask.Type = model.UncleanElection
	}
	_, err := c.sendRequest(ask)
	return err
}

// electAllPreferred requests preferred elections for the topics in c by writing the same znode as
// "kstate elect run --strategy preferred --all".
func (c *Copy) electAllPreferred() error {
	v := c.engine.View()
	needed, _ := state.ToElect(v, model.PreferredStrategy, engine.PartitionsOf(v, model.Subject{}))
	var list []model.TopicPartition
	for i := range needed {
		tp := needed[i].TopicPartition
		unfit := c.brokers != nil && c.brokers.original.ReplicaMayLead(tp, v.Assignment(tp).Replicas[0]).Objection() != ""
		if !unfit && !v.IsQueued(tp.Topic) && !leaders.IsMoving(v.Partition(tp)) {
			list = append(list, tp)
		}
	}
	return c.applyOp(server.Create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(list), server.Persistent))
}

// balance simulates "kstate elect balance" for the topics in c. It uses the largest possible
// batches, because small ones serve only to limit the load on real brokers.
func (c *Copy) balance() error {
	now := func() leaders.Cluster { return leaders.OfEngine(c.engine.View()) }
	cluster := now()
	if c.brokers != nil {
		cluster.Asked, cluster.Release = c.brokers.original, c.brokers.original.Release()
	}
	plan := leaders.Plan(cluster, model.MoveLeaders{Goal: model.BalanceLeaders})
	for r := leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, len(plan.Changes))); r.Batch() != nil; r.EndBatch(now().View) {
		if _, err := c.sendRequest(leaders.ReorderRequest(r.ToReorder(now()))); err != nil {
			return err
		}
		if list := r.ToElect(now().View, model.PreferredStrategy); len(list) > 0 {
			if _, err := c.sendRequest(&model.ElectLeaders{Type: model.PreferredElection, Partitions: list}); err != nil {
				return err
			}
		}
	}
	return nil
}

// brokerEpoch returns the epoch that the controller has recorded for a broker, or -1 if it doesn't
// know the broker.
func (c *Copy) brokerEpoch(id int32) int64 {
	if b := c.engine.View().Broker(id); b != nil {
		return b.Epoch
	}
	return -1
}

// alterPartition simulates a leader proposing a new ISR. The request carries the current epochs,
// unless s overrides the partition epoch.
func (c *Copy) alterPartition(s *model.Change, a *After) error {
	tp, err := model.ParseTopicPartition(s.Partition)
	if err != nil {
		return err
	}
	v := c.engine.View()
	entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: s.ISR}
	if l := v.Leadership(tp); l != nil {
		entry.LeaderEpoch, entry.PartitionEpoch = l.LeaderEpoch, l.PartitionEpoch
	}
	if s.PartitionEpoch != nil {
		entry.PartitionEpoch = *s.PartitionEpoch
	}
	ask := &model.AlterPartition{Version: 3, BrokerID: s.Broker, BrokerEpoch: c.brokerEpoch(s.Broker)}
	if t := v.Topic(tp.Topic); t != nil {
		entry.TopicID = t.ID // version 3 of the request has only the id, not the name
	}
	ask.Partitions = []model.AlterPartitionEntry{entry}
	answer, err := c.sendRequest(ask)
	if answer, ok := answer.(*model.AlterPartitionResponse); ok {
		a.AlterPartitionError = answer.Error.String()
		if answer.Error == model.ErrNone && len(answer.Partitions) > 0 {
			a.AlterPartitionError = answer.Partitions[0].Error.String()
		}
	}
	return err
}

func (c *Copy) reassign(s *model.Change, a *After) error {
	var targets map[string][]int32
	if err := json.Unmarshal(s.Partitions, &targets); err != nil {
		return err
	}
	ask := &model.AlterPartitionReassignments{}
	for _, name := range slices.Sorted(maps.Keys(targets)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return err
		}
		ask.Partitions = append(ask.Partitions, model.ReassignmentTarget{TopicPartition: tp, Target: targets[name], Cancel: targets[name] == nil})
	}
	answer, err := c.sendRequest(ask)
	if answer, ok := answer.(*model.AlterPartitionReassignmentsResponse); ok {
		a.ReassignResult = map[string]string{}
		for _, p := range answer.Partitions {
			a.ReassignResult[p.TopicPartition.String()] = p.Error.String()
		}
		if answer.Error != model.ErrNone {
			a.Error = answer.Error.String()
		}
	}
	return err
}

func (c *Copy) shutDown(s *model.Change, a *After) error {
	answer, err := c.sendRequest(&model.ControlledShutdown{BrokerID: s.Broker, BrokerEpoch: c.brokerEpoch(s.Broker)})
	if answer, ok := answer.(*model.ControlledShutdownResponse); ok {
		if answer.Error != model.ErrNone {
			a.Error = answer.Error.String()
			return err
		}
		left := []string{}
		for _, tp := range answer.Remaining {
			left = append(left, tp.String())
		}
		slices.Sort(left)
		a.RemainingLeaders = &left
	}
	return err
}

// stripChroot strips the cluster's chroot from path, if present. Steps may give paths with or without it.
func (c *Copy) stripChroot(path string) string {
	if stripped, ok := model.StripChroot(c.origin.Chroot, path); ok {
		return stripped
	}
	return path
}
