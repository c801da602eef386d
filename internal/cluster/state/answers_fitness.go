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
	Verdict Verdict
	// Defect is what was seen to fail. Such a broker or replica gets no leader, even if the Verdict is Undecided.
	Defect Defect
	Why    string // empty if the Verdict is Yes
}

// A Defect is a reason why a live broker or one of its replicas should not be a leader.
type Defect uint8

// The defects of a broker, and then those of one replica.
const (
	NoDefect      Defect = iota
	NotAnswering         // it answers nothing that clients need
	NotConnecting        // its address, TLS or authentication fails, and those of other brokers work
	StaleMetadata        // it does not hear from the controller
	TimingOut            // it answers clients and another request times out, as with a hanging disk; or connecting times out
	Stopping             // it is shutting down, or may be
	Leaving              // it stopped, or began to, while it was asked
	NotFetching          // it counts as in sync, and lacks records
	NotServing           // it has a log, and does not count it as its replica
	Disputed             // the controller goes by something else than the partition's znodes
)

// Objection returns the reason why the broker or replica must not be made a leader, or "" if it has
// no known defect.
func (f Fitness) Objection() string {
	if f.Defect == NoDefect {
		return ""
	}
	return f.Why
}

func unfit(d Defect, format string, args ...any) Fitness {
	return Fitness{No, d, fmt.Sprintf(format, args...)}
}

// MayLead assesses whether the live broker id is healthy enough to lead partitions.
func (s *Cluster) MayLead(id int32) Fitness {
	b := s.Answer(id)
	switch {
	case !s.answers.Asked():
		return Fitness{Why: NotAsked}
	case b != nil && b.Contact == Left:
		return Fitness{Undecided, Leaving, fmt.Sprintf("broker %d stopped or restarted while it was being queried", id)}
	case b == nil || s.answers.failedToAsk(b):
		return Fitness{Why: fmt.Sprintf("broker %d could not be queried", id)}
	case s.ShuttingDown(id) == Yes:
		return unfit(Stopping, "broker %d is shutting down", id)
	case s.ShuttingDown(id) == Undecided:
		return unfit(Stopping, "broker %d may be shutting down", id)
	case b.Contact == Silent:
		return unfit(NotAnswering, "broker %d is not responding", id)
	case b.ConnectTimedOut():
		return Fitness{Undecided, TimingOut, fmt.Sprintf("kstate cannot connect to broker %d at %s", id, b.Address)}
	case b.Contact == Unreachable:
		return unfit(NotConnecting, "broker %d can't be reached at %s", id, b.Address)
	case b.Contact == Rejected:
		return unfit(NotConnecting, "connections to broker %d fail at %s", id, b.Address)
	case s.IsStale(id):
		return unfit(StaleMetadata, "broker %d is not hearing from the controller", id)
	case slices.ContainsFunc(b.Gaps, func(g Gap) bool { return g.Why == TimedOut }):
		return Fitness{Undecided, TimingOut, fmt.Sprintf("a request to broker %d timed out", id)}
	case !s.answers.Knows(id, AboutLeaders) || !s.answers.Knows(id, AboutOffsets):
		return Fitness{Why: fmt.Sprintf("broker %d did not respond for all topics", id)}
	}
	return Fitness{Verdict: Yes}
}

// ReplicaMayLead is like MayLead but also checks for defects in the broker's replica of tp.
func (s *Cluster) ReplicaMayLead(tp model.TopicPartition, id int32) Fitness {
	broker := s.MayLead(id)
	stall, stalled := s.replicaProblems.stalled[model.Replica{TopicPartition: tp, Broker: id}]
	log, _ := s.answers.Log(id, tp)
	switch p := s.cluster.Partition(tp); {
	case broker.Verdict == No || s.Answer(id) == nil || p == nil:
	case s.IsDisputed(tp):
		return unfit(Disputed, "%s", WhyDisputed)
	case stalled && s.Holds(stall):
		return unfit(NotFetching, "broker %d is in the ISR but is not fetching", id)
	case log.Unserved && p.IsOnline() && slices.Contains(p.Assignment.Replicas, id): // a stray log is not served either
		return unfit(NotServing, "broker %d is not serving its log", id)
	}
	return broker
}

// UnfitReplicas maps each replica that should not be a leader to the reason. It omits reasons that
// apply to a whole broker. It returns nil if there are no such replicas.
func (s *Cluster) UnfitReplicas() (objections map[model.Replica]string) {
	for tp := range s.replicaProblems.partitions {
		for _, id := range s.cluster.Assignment(tp).Replicas {
			f := s.ReplicaMayLead(tp, id)
			if f == s.MayLead(id) {
				continue
			}
			if objections == nil {
				objections = map[model.Replica]string{}
			}
			objections[model.Replica{TopicPartition: tp, Broker: id}] = f.Why
		}
	}
	return objections
}

// WhyDisputed is what speaks against changing a partition for which IsDisputed is true.
const WhyDisputed = "the brokers disagree with the partition's znodes"

// IsDisputed reports whether every broker's metadata for tp disagrees with ZooKeeper. See Disputes.
func (s *Cluster) IsDisputed(tp model.TopicPartition) bool {
	seen, disputed := s.replicaProblems.disputed[tp]
	return disputed && !s.controllerChanged() && s.Holds(seen)
}

// failedToAsk reports whether the query to b failed in a way that may be kstate's problem rather
// than the broker's.
func (a BrokerAnswers) failedToAsk(b *BrokerAnswer) bool {
	switch b.Contact {
	case Answered:
		return false
	case Silent: // a tunnel or a proxy accepts connections even if it cannot pass them on
		return len(a.Brokers) > 1 && !a.Reached()
	case Unreachable:
		return !a.Reached()
	case Rejected:
		return !slices.ContainsFunc(a.IDs(), a.HasAnswered)
	}
	return true
}

// replicaProblems is an immutable index of the problems that broker responses reveal about individual
// partitions and replicas.
type replicaProblems struct {
	partitions map[model.TopicPartition]bool
	stalled    map[model.Replica]Observed
	disputed   map[model.TopicPartition]Observed
	diverged   map[model.TopicPartition][]Divergence
}

func indexReplicaProblems(a BrokerAnswers) replicaProblems {
	if !a.Asked() {
		return replicaProblems{}
	}
	d := replicaProblems{map[model.TopicPartition]bool{}, map[model.Replica]Observed{}, map[model.TopicPartition]Observed{}, map[model.TopicPartition][]Divergence{}}
	for _, x := range a.Symptoms.Divergences {
		d.diverged[x.TopicPartition()] = append(d.diverged[x.TopicPartition()], x)
	}
	for _, told := range a.Disputes {
		d.partitions[told.TopicPartition()] = true
		d.disputed[told.TopicPartition()] = told.Observed
	}
	for _, b := range a.Brokers {
		for _, stall := range b.Stalls {
			d.partitions[stall.TopicPartition()] = true
			for _, id := range stall.Followers {
				d.stalled[model.Replica{TopicPartition: stall.TopicPartition(), Broker: id}] = stall.Observed
			}
		}
		for topic, logs := range b.Logs {
			for _, log := range logs {
				if log.Unserved {
					d.partitions[model.TP(topic, log.Partition)] = true
				}
			}
		}
	}
	return d
}
