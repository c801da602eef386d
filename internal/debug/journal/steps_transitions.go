package journal

import (
	"regexp"
	"strings"

	"kstate/model"
)

// Transition returns a step that moves a partition or replica from one state to another. The
// subject is a partition name such as orders-0 or a replica name such as orders-0@3. Transition
// returns nil if the subject or either state name is invalid.
func Transition(subject, from, to, reason string) model.Step {
	if step := replicaTransition(subject, from, to, reason); step != nil {
		return step
	}
	return partitionTransition(subject, from, to, reason)
}

func replicaTransition(subject, from, to, reason string) model.Step {
	parsed, err := model.ParseSubject(model.ReplicaSubject, subject)
	if err != nil {
		return nil
	}
	fromState, fromOK := model.ReplicaGraph.Parse(from)
	toState, toOK := model.ReplicaGraph.Parse(to)
	if !fromOK || !toOK {
		return nil
	}

	replica := model.Replica{TopicPartition: model.TP(parsed.Topic, parsed.Partition), Broker: parsed.Broker}
	return &model.MoveReplica{Replica: replica, From: fromState, To: toState, Reason: reason}
}

func partitionTransition(subject, from, to, reason string) model.Step {
	tp, err := model.ParseTopicPartition(subject)
	if err != nil {
		return nil
	}
	fromState, fromOK := model.PartitionGraph.Parse(from)
	toState, toOK := model.PartitionGraph.Parse(to)
	if !fromOK || !toOK {
		return nil
	}

	return &model.MovePartition{TopicPartition: tp, From: fromState, To: toState, Reason: reason}
}

// failedElection matches the reason that journals store for a transition whose election found no
// leader. Its group captures the explanation.
var failedElection = regexp.MustCompile(`^failed to elect leader for partition \S+ under strategy [^:]+: (.*)`)

// transitionStep returns the step for one subject of a run of transitions, or nil if it can't be decoded.
func (rec *Record) transitionStep(subject string) model.Step {
	step := Transition(subject, rec.From, rec.Into, rec.Text)
	if strings.HasPrefix(rec.Step, "Move") {
		return step
	}

	// The transition did not succeed, so convert the step to the corresponding refusal.
	invalid := strings.HasPrefix(rec.Step, invalidMovePrefix)
	switch s := step.(type) {
	case *model.MovePartition:
		refusal := &model.RefusePartition{
			TopicPartition: s.TopicPartition,
			From:           s.From,
			To:             s.To,
			Invalid:        invalid,
			Reason:         s.Reason,
		}
		if match := failedElection.FindStringSubmatch(s.Reason); match != nil {
			refusal.NoLeader = match[1]
		}
		return refusal
	case *model.MoveReplica:
		return &model.RefuseReplica{Replica: s.Replica, From: s.From, To: s.To, Invalid: invalid, Reason: s.Reason}
	}
	return nil
}
