package ui

import (
	"strings"

	"kstate/model"
)

// machineState is a state of either machine. At most one of its fields is set.
type machineState struct {
	partition model.PartitionState
	replica   model.ReplicaState
}

func ofPartitions(s model.PartitionState) machineState { return machineState{partition: s} }
func ofReplicas(s model.ReplicaState) machineState     { return machineState{replica: s} }

// String is Kafka's name.
func (s machineState) String() string { return s.partition.String() + s.replica.String() }

// short is the name without "Partition" or "Replica".
func (s machineState) short() string { return stateWords.Replace(s.String()) }

// noun is what can be in the state.
func (s machineState) noun() string {
	if s.replica != model.NoReplicaState {
		return "replica"
	}
	return "partition"
}

// edge leads from one state to another.
type edge = model.Edge[machineState]

var stateWords = strings.NewReplacer("Partition", "", "Replica", "")

// edgeText is "Online → Offline".
func edgeText(e edge) string { return e.From.short() + " → " + e.To.short() }

// graphOf is the legal graph of a machine, with its states in the order of a life.
func graphOf(m model.Machine) model.Graph[machineState] {
	if m == model.PartitionStateMachine {
		return converted(model.PartitionGraph, ofPartitions)
	}
	return converted(model.ReplicaGraph, ofReplicas)
}

func converted[S comparable](g *model.Graph[S], of func(S) machineState) (out model.Graph[machineState]) {
	for i := range g.States {
		out.States = append(out.States, of(g.States[(i+len(g.States)-1)%len(g.States)])) // Kafka numbers NonExistent last
	}
	for _, e := range g.Edges {
		out.Edges = append(out.Edges, edge{From: of(e.From), To: of(e.To)})
	}
	return out
}

// transition is a step of either machine. That of a partition has model.NoBroker.
type transition struct {
	edge
	subject model.Replica
	refused bool
	reason  string
}

// memberName is that of a replica, or with model.NoBroker of a partition.
func memberName(r model.Replica) string {
	if r.Broker == model.NoBroker {
		return r.TopicPartition.String()
	}
	return r.String()
}

func transitionOf(s model.Step) (t transition, ok bool) {
	whole := func(tp model.TopicPartition) model.Replica {
		return model.Replica{TopicPartition: tp, Broker: model.NoBroker}
	}
	switch s := s.(type) {
	case *model.MovePartition:
		return transition{edge{From: ofPartitions(s.From), To: ofPartitions(s.To)}, whole(s.TopicPartition), false, s.Reason}, true
	case *model.RefusePartition:
		return transition{edge{From: ofPartitions(s.From), To: ofPartitions(s.To)}, whole(s.TopicPartition), true, s.Reason}, true
	case *model.MoveReplica:
		return transition{edge{From: ofReplicas(s.From), To: ofReplicas(s.To)}, s.Replica, false, s.Reason}, true
	case *model.RefuseReplica:
		return transition{edge{From: ofReplicas(s.From), To: ofReplicas(s.To)}, s.Replica, true, s.Reason}, true
	}
	return t, false
}

// stateLook is how a state is shown and explained.
type stateLook struct {
	st    style
	dot   string
	means string // of one member, for "It ..."
}

var stateLooks = map[machineState]stateLook{
	ofPartitions(model.NonExistentPartition):    {plain, "●", "has not been created yet, or is being deleted"},
	ofPartitions(model.NewPartition):            {plain, "●", "has its replicas assigned, but no leader yet"},
	ofPartitions(model.OnlinePartition):         {good, "●", "has a leader, which serves producers and consumers"},
	ofPartitions(model.OfflinePartition):        {bad, "●", "has no leader, so nobody can read or write"},
	ofReplicas(model.NonExistentReplica):        {plain, "●", "has not been created yet, or is deleted and forgotten"},
	ofReplicas(model.NewReplica):                {plain, "●", "is assigned to a broker, and can only be a follower so far"},
	ofReplicas(model.OnlineReplica):             {good, "●", "is on a broker that is up, and can lead or follow"},
	ofReplicas(model.OfflineReplica):            {bad, "●", "is stopped, or its broker or its disk is down"},
	ofReplicas(model.ReplicaDeletionStarted):    {warn, "▾", "is being deleted; its broker has not answered yet"},
	ofReplicas(model.ReplicaDeletionSuccessful): {good, "✓", "was deleted by its broker"},
	ofReplicas(model.ReplicaDeletionIneligible): {bad, "✗", "waits, as its broker is down or has failed"},
}

var edgeMeanings = map[edge]string{
	{From: ofPartitions(model.NonExistentPartition), To: ofPartitions(model.NewPartition)}:            "a topic is created, or gets more partitions",
	{From: ofPartitions(model.NewPartition), To: ofPartitions(model.OnlinePartition)}:                 "the partition gets its first leader",
	{From: ofPartitions(model.NewPartition), To: ofPartitions(model.OfflinePartition)}:                "the topic is deleted before the partition had a leader",
	{From: ofPartitions(model.OnlinePartition), To: ofPartitions(model.OnlinePartition)}:              "another leader is elected while the old one is up",
	{From: ofPartitions(model.OnlinePartition), To: ofPartitions(model.OfflinePartition)}:             "the leader fails, or the topic is deleted",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.OnlinePartition)}:             "a leader is elected",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.OfflinePartition)}:            "the topic of an offline partition is deleted",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.NonExistentPartition)}:        "the topic is deleted",
	{From: ofReplicas(model.NonExistentReplica), To: ofReplicas(model.NewReplica)}:                    "a partition is created, or reassigned to this broker",
	{From: ofReplicas(model.NewReplica), To: ofReplicas(model.OnlineReplica)}:                         "the creation or the reassignment is complete",
	{From: ofReplicas(model.NewReplica), To: ofReplicas(model.OfflineReplica)}:                        "its broker fails, or the reassignment is cancelled",
	{From: ofReplicas(model.OnlineReplica), To: ofReplicas(model.OnlineReplica)}:                      "its broker is told the leader again, as by a new controller",
	{From: ofReplicas(model.OnlineReplica), To: ofReplicas(model.OfflineReplica)}:                     "its broker or disk fails, or it is stopped to be deleted",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.OnlineReplica)}:                     "its broker is back",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.OfflineReplica)}:                    "it is stopped once more",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.ReplicaDeletionStarted)}:            "its broker is asked to delete it",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.ReplicaDeletionIneligible)}:         "it should be deleted, but its broker is down",
	{From: ofReplicas(model.ReplicaDeletionStarted), To: ofReplicas(model.ReplicaDeletionSuccessful)}: "its broker has deleted it",
	{From: ofReplicas(model.ReplicaDeletionStarted), To: ofReplicas(model.ReplicaDeletionIneligible)}: "its broker failed, or went down",
	{From: ofReplicas(model.ReplicaDeletionSuccessful), To: ofReplicas(model.NonExistentReplica)}:     "the controller forgets it",
	{From: ofReplicas(model.ReplicaDeletionIneligible), To: ofReplicas(model.OnlineReplica)}:          "its broker is back",
	{From: ofReplicas(model.ReplicaDeletionIneligible), To: ofReplicas(model.OfflineReplica)}:         "it waits for its broker, or for another attempt",
}

// census counts the members of each state, in a cluster or in one topic.
type census struct {
	partitions [5]int
	replicas   [8]int
	known      bool
	deleting   bool // it is of a topic that is being deleted, so to be offline is no trouble
}

func (c *census) count(s machineState) (n, total int) {
	counts, i := c.partitions[:], int(s.partition)
	if s.replica != model.NoReplicaState {
		counts, i = c.replicas[:], int(s.replica)
	}
	for _, n := range counts {
		total += n
	}
	return counts[i], total
}

func (c *census) look(s machineState) stateLook {
	l := stateLooks[s]
	if c.deleting && (s.partition == model.OfflinePartition || s.replica == model.OfflineReplica) {
		l.st = warn
	}
	return l
}

// notKnown replaces a count before anything was read. Zero would be a guess.
const notKnown = "-"

// mostDots is up to how many members a graph has a dot for each.
const mostDots = 24

// members says in w columns how many are in a state: with dots for few, and a bar for many.
func (c *census) members(s machineState, w int) span {
	n, total := c.count(s)
	look, text := c.look(s), itoa(n)+" "
	room := w - len(text)
	switch {
	case !c.known:
		return span{faint, notKnown}
	case n == 0:
		return span{faint, ""}
	case len(itoa(n)) > w:
		text = rounded(n)
	case room < 1:
		text = itoa(n)
	case total <= mostDots:
		text += strings.Repeat(look.dot, n)
	default:
		text += bar(n, total, room)
	}
	return span{look.st, text}
}
