package state

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Fitness describes whether a broker or replica is healthy enough to be a leader, based on the
// brokers' responses. Kafka also requires a leader to be live and in the ISR, but the controller
// engine checks that separately. See model.Candidate.
type Fitness struct {
	Verdict Verdict // whether it may lead
	// Defect is the failure that was observed, if any. A broker or replica with a defect must not be
	// made a leader, even if the Verdict is Undecided.
	Defect Defect
	Why    string // empty if the Verdict is Yes
}

// A Defect is a reason why a live broker or one of its replicas should not be a leader.
type Defect uint8

const (
	NoDefect Defect = iota

	// Defects of a whole broker.
	OutOfContact // it is silent or cut off from the controller; see Condition
	TimingOut    // connecting times out, or some requests do, as with a hanging disk
	Stopping     // it is shutting down, or may be
	Leaving      // it stopped, or began to stop, while it was being queried
	Behind       // it lacks a recent change, and is either busy with that or cut off from the controller

	// Defects of one replica.
	NotFetching // it is in the ISR but lacks records
	NotServing  // the broker has the log but doesn't count it as one of its replicas
	Disputed    // the controller's view of the partition differs from its znodes
)

// Objection returns the reason why the broker or replica must not be made a leader, or "" if it has
// no known defect.
func (f Fitness) Objection() string {
	if f.Defect == NoDefect {
		return ""
	}
	return f.Why
}

// unfit returns the Fitness of a broker or replica that certainly has the defect d.
func unfit(d Defect, format string, args ...any) Fitness {
	return Fitness{Verdict: No, Defect: d, Why: fmt.Sprintf(format, args...)}
}

// undecidedFitness returns the Fitness of a broker about which the responses are inconclusive.
func undecidedFitness(d Defect, format string, args ...any) Fitness {
	return Fitness{Verdict: Undecided, Defect: d, Why: fmt.Sprintf(format, args...)}
}

// MayLead assesses whether the live broker id is healthy enough to lead partitions.
func (s *Cluster) MayLead(id int32) Fitness {
	b := s.Answer(id)
	condition := s.Condition(id)
	switch {
	// There is no usable response.
	case !s.answers.Asked():
		return Fitness{Verdict: Undecided, Why: NotAsked}
	case b != nil && b.Contact == Left:
		return undecidedFitness(Leaving, "broker %d stopped or restarted while it was being queried", id)
	case b == nil || s.answers.mayBeOwnFailure(b):
		return undecidedFitness(NoDefect, "broker %d could not be queried", id)

	// The broker is about to stop.
	case s.ShuttingDown(id) == Yes:
		return unfit(Stopping, "broker %d is shutting down", id)
	case s.ShuttingDown(id) == Undecided:
		return unfit(Stopping, "broker %d may be shutting down", id)

	// The attempt to reach the broker failed.
	case b.ConnectTimedOut():
		return undecidedFitness(TimingOut, "kstate cannot connect to broker %d at %s", id, b.Address)
	case condition == BrokerSilent:
		return unfit(OutOfContact, "%s", describeSilence(id, b))

	// The broker responded, but with stale or incomplete data.
	case condition == BrokerCutOffFromController:
		return unfit(OutOfContact, "broker %d is not hearing from the controller", id)
	case b.hasGapBecause(TimedOut):
		return undecidedFitness(TimingOut, "a request to broker %d timed out", id)
	case b.hasGapBecause(ChangeInProgress):
		return undecidedFitness(Behind, "broker %d has not applied a recent change yet", id)
	case !s.answers.Knows(id, AboutLeaders) || !s.answers.Knows(id, AboutOffsets):
		return undecidedFitness(NoDefect, "broker %d did not respond for all topics", id)
	}
	return Fitness{Verdict: Yes}
}

// describeSilence says how the attempt to reach a silent broker has failed.
func describeSilence(id int32, b *BrokerAnswer) string {
	switch b.Contact {
	case Unreachable:
		return fmt.Sprintf("broker %d can't be reached at %s", id, b.Address)
	case Rejected:
		return fmt.Sprintf("connections to broker %d fail at %s", id, b.Address)
	}
	return fmt.Sprintf("broker %d is not responding", id)
}

// ReplicaMayLead is like MayLead but also checks for defects in the broker's replica of tp.
func (s *Cluster) ReplicaMayLead(tp model.TopicPartition, id int32) Fitness {
	brokerFitness := s.MayLead(id)
	p := s.cluster.Partition(tp)
	if brokerFitness.Verdict == No || s.Answer(id) == nil || p == nil {
		return brokerFitness
	}

	stall, stalled := s.replicaProblems.stalled[model.Replica{TopicPartition: tp, Broker: id}]
	log, _ := s.answers.Log(id, tp)
	switch {
	case s.IsDisputed(tp):
		return unfit(Disputed, "%s", WhyDisputed)
	case stalled && s.IsCurrent(stall):
		return unfit(NotFetching, "broker %d is in the ISR but is not fetching", id)
	case log.Unserved && p.IsOnline() && slices.Contains(p.Assignment.Replicas, id):
		// The assignment matters because it is normal for a broker not to serve a stray log.
		return unfit(NotServing, "broker %d is not serving its log", id)
	}
	return brokerFitness
}

// UnfitReplicas maps each replica that should not be a leader to the reason. It omits reasons that
// apply to a whole broker. It returns nil if there are no such replicas.
func (s *Cluster) UnfitReplicas() (objections map[model.Replica]string) {
	for tp := range s.replicaProblems.partitions {
		for _, id := range s.cluster.Assignment(tp).Replicas {
			fitness := s.ReplicaMayLead(tp, id)
			if fitness == s.MayLead(id) {
				continue // the replica has no defect of its own
			}

			if objections == nil {
				objections = map[model.Replica]string{}
			}
			objections[model.Replica{TopicPartition: tp, Broker: id}] = fitness.Why
		}
	}
	return objections
}

// WhyDisputed is the reason not to change a partition for which IsDisputed is true.
const WhyDisputed = "the brokers disagree with the partition's znodes"

// IsDisputed reports whether every broker's metadata for tp disagrees with ZooKeeper. See Disputes.
func (s *Cluster) IsDisputed(tp model.TopicPartition) bool {
	seen, disputed := s.replicaProblems.disputed[tp]
	return disputed && !s.controllerChanged() && s.IsCurrent(seen)
}

// mayBeOwnFailure reports whether the query to b failed in a way that may be kstate's problem rather
// than the broker's.
func (a BrokerAnswers) mayBeOwnFailure(b *BrokerAnswer) bool {
	switch b.Contact {
	case Answered:
		return false
	case Silent:
		// A tunnel or proxy accepts connections even if it can't pass them on.
		return len(a.Brokers) > 1 && !a.Reached()
	case Unreachable:
		return !a.Reached()
	case Rejected:
		return !slices.ContainsFunc(a.IDs(), a.HasAnswered)
	}
	return true
}
