package whatif

import (
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A recordShare says whether a log holds all, some or none of a partition's acknowledged records.
type recordShare uint8

const (
	noRecords recordShare = iota
	someRecords
	allRecords
)

const (
	noEpoch = -1
	// highEpoch stands for a leader epoch that nobody knows. No controller on a copy reaches it from 0.
	highEpoch = math.MaxInt32 / 2
)

// earlierID stands for the id of an earlier topic of the same name.
var earlierID = model.Uuid{0xff}

// A replica is one simulated broker's state for a partition, both in memory and on disk.
type replica struct {
	broker int32

	// In memory, so a restart forgets them.
	leaderEpoch int32
	leader      int32
	stalled     bool // it counts as in sync, and does not fetch

	// On disk.
	topicID  model.Uuid // zero without a log, and before Kafka 2.8
	logEpoch int32      // the leader epoch of its last record, if that may be above the controller's
	holds    recordShare
	logEnd   int64 // the real offset, or state.Unknown
	wiped    bool  // it had all records on a disk that is lost
}

func emptyReplica(broker int32) replica {
	return replica{broker: broker, leaderEpoch: noEpoch, leader: model.NoLeader}
}

func (r *replica) restart() { r.leaderEpoch, r.leader, r.stalled = noEpoch, model.NoLeader, false }

func (r *replica) wipe() {
	wiped := r.wiped || r.holds == allRecords
	*r = emptyReplica(r.broker)
	r.wiped = wiped
}

// checkLeaderAndIsr returns the error code with which the replica's broker would respond to a LeaderAndIsr
// request that has the given topic ID and leader epoch.
// Kafka: ReplicaManager.becomeLeaderOrFollower.
func (r *replica) checkLeaderAndIsr(topicID model.Uuid, epoch int32) model.KafkaError {
	switch {
	case !r.topicID.IsZero() && !topicID.IsZero() && r.topicID != topicID:
		return model.ErrInconsistentTopicID
	case epoch < r.leaderEpoch:
		return model.ErrStaleControllerEpoch
	}
	return model.ErrNone
}

// stranded reports whether a follower is unable to fetch because its log has a higher epoch than
// the current leader epoch. Kafka: Partition.readRecords.
func (r *replica) stranded() bool { return r.leader != model.NoLeader && r.logEpoch > r.leaderEpoch }

// ahead returns how far r's log end offset is ahead of the other replica's. It returns 0 if either
// offset is unknown.
func (r *replica) ahead(other *replica) int64 {
	if r.logEnd == state.Unknown || other.logEnd == state.Unknown {
		return 0
	}
	return r.logEnd - other.logEnd
}

// longer reports whether r's log is known to contain records that the other replica lacks.
func (r *replica) longer(other *replica) bool {
	if r.logEnd == state.Unknown || other.logEnd == state.Unknown {
		return r.holds > other.holds
	}
	return r.logEnd > other.logEnd
}

// A replicaSet holds the simulated state of all replicas of one partition.
type replicaSet struct {
	replicas   []replica
	hasRecords bool              // it has had a leader, and so records
	diverged   state.Divergences // until it has a leader again
}

// findOrAdd returns the replica on broker, adding an empty one if necessary. The pointer is valid only
// until the next call.
func (p *replicaSet) findOrAdd(broker int32) *replica {
	i := slices.IndexFunc(p.replicas, func(r replica) bool { return r.broker == broker })
	if i < 0 {
		i, p.replicas = len(p.replicas), append(p.replicas, emptyReplica(broker))
	}
	return &p.replicas[i]
}

// initialReplicas infers the initial state of tp's replicas from the znodes and the brokers' responses.
func initialReplicas(s *state.Cluster, tp model.TopicPartition) (out replicaSet) {
	p, leftover := s.View().Partition(tp), s.Leftover(tp)
	if p == nil || p.Assignment == nil || p.Leadership == nil && leftover == state.NoLeftover {
		return out
	}
	out.hasRecords = leftover != state.EarlierTopic
	out.diverged = s.Divergences(tp)
	out.replicas = make([]replica, 0, len(p.Assignment.Replicas))
	isr, erased := p.ISR(), false
	if p.Leadership != nil && (s.View().IsQueued(tp.Topic) || s.IsEmptied(tp) == state.Yes) {
		isr, erased = state.KeptISR(&p.Leadership.LeaderAndIsr, p.Assignment.Replicas, s.View().Live())
	}
	for _, id := range append(slices.Clip(p.Assignment.Replicas), model.Without(isr, p.Assignment.Replicas)...) {
		r := out.findOrAdd(id)
		r.topicID, r.holds, r.logEnd = s.View().Topic(tp.Topic).ID, someRecords, state.Unknown
		log, found := s.BrokerAnswers().Log(id, tp)
		if found {
			r.logEnd = log.End
		}
		switch {
		case slices.Contains(isr, id), p.IsOnline() && id == p.Leader():
			r.holds, r.stalled = allRecords, s.ReplicaMayLead(tp, id).Defect == state.NotFetching
		case !found && s.BrokerAnswers().Knows(id, state.AboutLogs), erased && s.View().IsLive(id):
			*r = emptyReplica(id)
			continue
		case leftover == state.EarlierTopic:
			r.topicID, r.holds, r.logEnd = earlierID, noRecords, 0
		case leftover == state.LostState:
			r.holds = allRecords // nobody knows who was in sync, and the remedies say so
		}
		if p.Leadership == nil {
			r.logEpoch = highEpoch
			if found && log.Epoch != state.Unknown {
				r.logEpoch = log.Epoch
			}
		}
		switch {
		case !s.View().IsLiveOrShuttingDown(id):
		case p.Leadership != nil:
			r.leaderEpoch, r.leader = p.Leadership.LeaderEpoch, p.Leadership.Leader
		default:
			r.leaderEpoch = r.logEpoch
		}
	}
	return out
}

// A Loss describes the records that a partition loses when its new leader doesn't have them.
type Loss struct {
	model.TopicPartition
	All bool    // the leader had none
	On  []int32 // the brokers that had them, or may have
	// AtLeast is how many the longest known log had more than the leader; 0 if no offsets are known.
	AtLeast int64
	If      state.LossCondition // unless it is set, the loss is certain
}

// IsCertain reports whether the loss is definite rather than conditional.
func (l Loss) IsCertain() bool { return l.If == state.NoLossCondition }

// Condition returns an "if" clause, with a leading space, that says when the losses will occur. It
// returns "" if losses is empty or any loss is definite.
func Condition(losses []Loss) string {
	if len(losses) == 0 || slices.ContainsFunc(losses, Loss.IsCertain) {
		return ""
	}
	var possible state.PossibleLosses
	for _, l := range losses {
		possible.Add(l.If, l.Topic)
	}
	return " " + possible.Text()
}

// QuerySettles reports whether querying the brokers could confirm or rule out any of the
// conditional losses. It returns false if the brokers have already been queried.
func QuerySettles(losses []Loss, s *state.Cluster) bool {
	dependsOnLiveBrokers := func(l Loss) bool { return l.If == state.IfRequestRemoved || l.If == state.IfRecreated }
	return !s.BrokerAnswers().Asked() && slices.ContainsFunc(losses, dependsOnLiveBrokers)
}

// lossIfLedBy returns the data loss that would occur if the given replica became the leader and the
// others truncated their logs to match. Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.
func (p *replicaSet) lossIfLedBy(leader *replica) (loss Loss, lost bool) {
	if !p.hasRecords || leader.holds == allRecords && !leader.stalled {
		return loss, false
	}
	loss = Loss{All: leader.holds == noRecords}
	var maybe []int32
	for i := range p.replicas {
		r := &p.replicas[i]
		switch from, diverged := p.diverged.Between(r.broker, leader.broker); {
		case diverged && r.holds != noRecords:
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.logEnd-from)
		case r.wiped || r.longer(leader):
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.ahead(leader))
		case r != leader && r.holds != noRecords && (r.logEnd == state.Unknown || leader.logEnd == state.Unknown):
			maybe = append(maybe, r.broker)
		}
	}
	if loss.On == nil {
		loss.On = maybe
	}
	slices.Sort(loss.On)
	return loss, loss.All || loss.On != nil || leader.stalled
}

// setLeader updates p for a new leader, whose log becomes authoritative. Producers are assumed to keep
// writing, so replicas outside isr fall behind.
func (p *replicaSet) setLeader(leader *replica, isr []int32) {
	p.hasRecords, leader.logEpoch, leader.stalled = true, leader.leaderEpoch, false
	p.diverged = nil
	for i := range p.replicas {
		r := &p.replicas[i]
		r.wiped = false
		switch {
		case r == leader || slices.Contains(isr, r.broker):
			r.holds, r.logEnd = allRecords, state.Unknown
		case r.holds != noRecords:
			r.holds, r.logEnd = someRecords, state.Unknown
		}
	}
}

func partitionsOf(losses []Loss) (out []model.TopicPartition) {
	seen := map[model.TopicPartition]bool{}
	for i := range losses {
		if tp := losses[i].TopicPartition; !seen[tp] {
			seen[tp], out = true, append(out, tp)
		}
	}
	return out
}
