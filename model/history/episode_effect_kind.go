package history

import "kstate/model"

// An effectKind classifies a step. An Episode merges its steps of the same kind into one Effect.
// Each class of step sets only its own fields.
type effectKind struct {
	class effectClass

	from, to        uint8             // a transition's old and new PartitionState or ReplicaState
	failed, unclean bool              // an election's outcome
	set             model.DeletionSet // the set that a Mark changes
	on              bool              // Mark.On or Link.Up
	level           model.Level       // a warning's level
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

// effectKindOf returns the kind of step s. Its class is noEffect if s is nil or changes nothing.
func effectKindOf(s model.Step) effectKind {
	switch s := s.(type) {
	case *model.MovePartition:
		return effectKind{class: partitionMoveEffect, from: uint8(s.From), to: uint8(s.To)}
	case *model.MoveReplica:
		return effectKind{class: replicaMoveEffect, from: uint8(s.From), to: uint8(s.To)}
	case *model.RefusePartition:
		// An Effect keeps only its first step, so a failed election must not share an Effect with a
		// rejected write.
		class := partitionRefusalEffect
		if s.NoLeader != "" {
			class = noLeaderEffect
		}
		return effectKind{class: class, from: uint8(s.From), to: uint8(s.To)}
	case *model.RefuseReplica:
		return effectKind{class: replicaRefusalEffect, from: uint8(s.From), to: uint8(s.To)}

	case *model.Elect:
		return effectKind{class: electEffect, failed: s.Verdict.Leader == model.NoLeader, unclean: s.Verdict.Unclean}
	case *model.Mark:
		return effectKind{class: markEffect, set: s.Set, on: s.On}
	case *model.Link:
		return effectKind{class: linkEffect, on: s.Up}
	case *model.Send:
		return effectKind{class: sendEffect}
	case *model.Call:
		if s.Writes() {
			return effectKind{class: writeEffect}
		}
	case *model.Log:
		if s.Level >= model.Warn {
			return effectKind{class: warningEffect, level: s.Level}
		}
	}
	return effectKind{class: noEffect}
}
