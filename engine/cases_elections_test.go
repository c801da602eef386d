package engine

import (
	"encoding/json"
	"slices"
	"testing"

	"kstate/model"
)

// This file runs the cases of testdata/scenarios/elections.json, which compare the leader election
// strategies with Kafka's.

// A strategyCase gives the inputs of one of Kafka's PartitionLeaderElectionAlgorithms.
type strategyCase struct {
	Strategy       string  `json:"strategy"`
	Assignment     []int32 `json:"assignment"`
	ISR            []int32 `json:"isr"`
	LiveReplicas   []int32 `json:"live_replicas"`
	ShuttingDown   []int32 `json:"shutting_down"`
	UncleanAllowed bool    `json:"unclean_allowed"`

	// Context, if set, is a controller state from which the same inputs follow. The case then also
	// expects the new leader and ISR record, and the brokers that receive it.
	Context *struct {
		RegisteredBrokers []int32                 `json:"registered_brokers"`
		OfflineDirBrokers []int32                 `json:"offline_dir_brokers"`
		FullAssignment    model.ReplicaAssignment `json:"full_assignment"`
		Leader            int32                   `json:"leader"`
		LeaderEpoch       int32                   `json:"leader_epoch"`
		PartitionEpoch    int32                   `json:"partition_epoch"`
		Recovery          string                  `json:"recovery"`
		RecoverySupported bool                    `json:"recovery_supported"`
		StateUnreadable   bool                    `json:"state_unreadable"`
	} `json:"context"`

	Expect Object `json:"expect"`
}

// RunStrategyCase runs a case of elections.json.
func RunStrategyCase(t *testing.T, text []byte) {
	var c strategyCase
	mustReadCase(t, json.Unmarshal, text, &c)
	if c.Expect == nil {
		t.Fatal("the case expects nothing")
	}
	strategy := strategiesByName[c.Strategy]
	if strategy == noElection {
		t.Fatalf("unknown strategy %q", c.Strategy)
	}

	// The algorithm alone needs an ISR, which an unreadable state doesn't provide.
	if c.Context == nil || !c.Context.StateUnreadable {
		verdict := verdictObject(c.electWithoutContext(strategy))
		got := Object{"leader": verdict["leader"], "unclean": verdict["unclean"]}
		want := Object{"leader": c.Expect["leader"], "unclean": c.Expect["unclean"]}
		wantJSON(t, "without context", got, want)
	}
	if c.Context != nil {
		wantJSON(t, "with context", verdictObject(c.electInContext(strategy)), c.Expect)
	}
}

func (c *strategyCase) electWithoutContext(strategy model.Strategy) model.Verdict {
	brokers := listedBrokers{online: c.LiveReplicas, shuttingDown: c.ShuttingDown}
	return elect(brokers, strategy, candidacy{
		tp:               t0,
		leaderAndIsr:     &model.LeaderAndIsr{ISR: c.ISR},
		assignment:       model.ReplicaAssignment{Replicas: c.Assignment},
		uncleanAllowed:   c.UncleanAllowed,
		supportsRecovery: true,
	})
}

func (c *strategyCase) electInContext(strategy model.Strategy) model.Verdict {
	given := c.Context
	cluster := model.NewCluster()
	cluster.AddTopic(t0.Topic)
	cluster.UpdateAssignment(t0, given.FullAssignment)
	for _, id := range given.RegisteredBrokers {
		cluster.PutBroker(model.Broker{ID: id})
	}
	for _, id := range c.ShuttingDown {
		cluster.SetShuttingDown(id, true)
	}
	for _, id := range given.OfflineDirBrokers {
		cluster.SetOfflineDir(replicaOn(id, t0), true)
	}

	partition := candidacy{
		tp:               t0,
		assignment:       given.FullAssignment,
		uncleanAllowed:   c.UncleanAllowed,
		supportsRecovery: given.RecoverySupported,
	}
	if !given.StateUnreadable {
		stored := leadershipSpec{
			Leader:         given.Leader,
			ISR:            c.ISR,
			LeaderEpoch:    given.LeaderEpoch,
			PartitionEpoch: given.PartitionEpoch,
			Recovery:       given.Recovery,
		}
		partition.leaderAndIsr = &stored.toModel().LeaderAndIsr
	}
	return elect(cluster, strategy, partition)
}

// verdictObject returns an election's result under the keys of a case's "expect" object.
func verdictObject(verdict model.Verdict) Object {
	object := Object{"leader": nil, "unclean": 0, "new_state": nil, "recipients": NonNil(verdict.Recipients)}
	if verdict.Leader != model.NoLeader {
		object["leader"] = verdict.Leader
	}
	if verdict.Unclean {
		object["unclean"] = 1 // the cases count unclean elections
	}
	if verdict.New != nil {
		object["new_state"] = leaderAndIsrObject(*verdict.New)
	}
	return object
}

// listedBrokers tells elect about the brokers from two plain lists.
type listedBrokers struct{ online, shuttingDown []int32 }

func (l listedBrokers) IsReplicaOnline(id int32, _ model.TopicPartition, _ bool) bool {
	return slices.Contains(l.online, id)
}

func (l listedBrokers) IsLiveOrShuttingDown(id int32) bool          { return slices.Contains(l.online, id) }
func (l listedBrokers) ShuttingDown() []int32                       { return l.shuttingDown }
func (listedBrokers) OnOfflineDir(int32, model.TopicPartition) bool { return false }
func (listedBrokers) ShowsWhoIsDown() bool                          { return true }
func (listedBrokers) RunsUnregistered(int32) bool                   { return false }
