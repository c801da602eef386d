package model

import (
	"maps"
	"slices"
)

// An Effect summarizes all the steps of one kind in an Episode, such as all transitions between the
// same two states.
type Effect struct {
	Step    Step    // the first of the steps; a Send or Call is stored without its contents
	Count   int     // number of steps or, for ZooKeeper writes, of operations
	Brokers []int32 // sorted IDs of the brokers whose replicas, requests or links are involved

	SeveralTopics bool // the partitions that changed state belong to more than one topic
	Topics        int  // number of topics involved in the transitions or elections

	Inferred bool // at least one of the steps was inferred and is uncertain

	kind effectKind

	// topicNames holds the topics that Topics counts. Only the History may use it, and it is
	// discarded once the episode can no longer grow.
	topicNames map[string]bool
}

// An effectKind classifies a step. Steps of the same kind are merged into one Effect.
type effectKind struct {
	class effectClass

	// For a transition, from and to are the old and the new state. Other classes use them for the
	// details that keep their steps apart, such as whether an election was unclean.
	from, to uint8
}

// An effectClass corresponds roughly to the type of a Step.
type effectClass uint8

const (
	noEffect               effectClass = iota // a step that episodes ignore, such as a read
	partitionMoveEffect                       // MovePartition
	replicaMoveEffect                         // MoveReplica
	partitionRefusalEffect                    // RefusePartition, except for noLeaderEffect
	noLeaderEffect                            // RefusePartition after an election that found no leader
	replicaRefusalEffect                      // RefuseReplica
	electEffect                               // Elect
	markEffect                                // Mark
	linkEffect                                // Link
	sendEffect                                // Send
	writeEffect                               // a Call that writes
	warningEffect                             // a Log at level Warn or above
)

// effectOf returns the kind of step s and the broker that it concerns, or NoBroker. The kind's
// class is noEffect if s is nil or changes nothing.
func effectOf(s Step) (kind effectKind, broker int32) {
	switch s := s.(type) {
	case *MovePartition:
		return effectKind{partitionMoveEffect, uint8(s.From), uint8(s.To)}, NoBroker
	case *MoveReplica:
		return effectKind{replicaMoveEffect, uint8(s.From), uint8(s.To)}, s.Broker
	case *RefusePartition:
		// An Effect keeps only its first step, so a failed election must not share an Effect with a
		// rejected write.
		class := partitionRefusalEffect
		if s.NoLeader != "" {
			class = noLeaderEffect
		}
		return effectKind{class, uint8(s.From), uint8(s.To)}, NoBroker
	case *RefuseReplica:
		return effectKind{replicaRefusalEffect, uint8(s.From), uint8(s.To)}, s.Broker

	case *Elect:
		failed := s.Verdict.Leader == NoLeader
		return effectKind{electEffect, boolToUint8(failed), boolToUint8(s.Verdict.Unclean)}, NoBroker
	case *Mark:
		return effectKind{markEffect, uint8(s.Set), boolToUint8(s.On)}, NoBroker
	case *Link:
		return effectKind{class: linkEffect, to: boolToUint8(s.Up)}, s.Broker.ID
	case *Send:
		return effectKind{class: sendEffect}, s.Broker
	case *Call:
		if s.Writes() {
			return effectKind{class: writeEffect}, NoBroker
		}
	case *Log:
		if s.Level >= Warn {
			return effectKind{class: warningEffect, to: uint8(s.Level)}, NoBroker
		}
	}
	return effectKind{class: noEffect}, NoBroker
}

func boolToUint8(b bool) uint8 {
	if b {
		return 1
	}
	return 0
}

// addStep adds the step in r, which must be of x's kind. broker is the broker that the step
// concerns, or NoBroker.
func (x *Effect) addStep(r *Record, broker int32) {
	if call, ok := r.Step.(*Call); ok {
		x.Count += len(call.Ops)
	} else {
		x.Count++
	}
	x.Inferred = x.Inferred || r.Inferred
	x.addBroker(broker)

	switch s := r.Step.(type) {
	case *MovePartition:
		x.addTopic(s.Topic)
		if s.Topic != x.Step.(*MovePartition).Topic {
			x.SeveralTopics = true
		}
	case *MoveReplica:
		x.addTopic(s.Topic)
	case *RefusePartition:
		x.addTopic(s.Topic)
	case *RefuseReplica:
		x.addTopic(s.Topic)
	case *Elect:
		x.addTopic(s.Topic)
	}
}

// merge adds the steps of another effect, which must be of x's kind.
func (x *Effect) merge(other *Effect) {
	x.Count += other.Count
	x.Inferred = x.Inferred || other.Inferred
	for _, id := range other.Brokers {
		x.addBroker(id)
	}

	// Every snapshot of the history merges the open episode again, so avoid copying its topics if possible.
	if x.topicNames == nil {
		x.topicNames = other.topicNames
	} else {
		maps.Copy(x.topicNames, other.topicNames)
	}
	x.Topics = len(x.topicNames)

	if move, ok := other.Step.(*MovePartition); ok {
		if other.SeveralTopics || move.Topic != x.Step.(*MovePartition).Topic {
			x.SeveralTopics = true
		}
	}
}

func (x *Effect) addTopic(topic string) {
	if x.topicNames == nil {
		x.topicNames = map[string]bool{}
	}
	x.topicNames[topic] = true
	x.Topics = len(x.topicNames)
}

// addBroker inserts id into x.Brokers, unless it is NoBroker or already there.
func (x *Effect) addBroker(id int32) {
	i, found := slices.BinarySearch(x.Brokers, id)
	if found || id == NoBroker {
		return
	}
	// Clip forces a copy, because a snapshot may share the old slice.
	x.Brokers = slices.Insert(slices.Clip(x.Brokers), i, id)
}
