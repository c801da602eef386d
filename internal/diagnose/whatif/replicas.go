package whatif

import (
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A share says whether a log holds all, some or none of a partition's acknowledged records.
type share uint8

const (
	nothing share = iota
	some
	all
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
	epoch   int32
	leader  int32
	stalled bool // it counts as in sync, and does not fetch

	// On disk.
	topicID  model.Uuid // zero without a log, and before Kafka 2.8
	logEpoch int32      // the leader epoch of its last record, if that may be above the controller's
	has      share
	end      int64 // the real offset, or state.Unknown
	wiped    bool  // it had all records on a disk that is lost
}

func emptyReplica(broker int32) replica {
	return replica{broker: broker, epoch: noEpoch, leader: model.NoLeader}
}

func (r *replica) restart() { r.epoch, r.leader, r.stalled = noEpoch, model.NoLeader, false }

func (r *replica) wipe() {
	wiped := r.wiped || r.has == all
	*r = emptyReplica(r.broker)
	r.wiped = wiped
}

// check returns the error code with which the replica's broker would respond to a LeaderAndIsr
// request that has the given topic ID and leader epoch.
// Kafka: ReplicaManager.becomeLeaderOrFollower.
func (r *replica) check(topicID model.Uuid, epoch int32) model.KafkaError {
	switch {
	case !r.topicID.IsZero() && !topicID.IsZero() && r.topicID != topicID:
		return model.ErrInconsistentTopicID
	case epoch < r.epoch:
		return model.ErrStaleControllerEpoch
	}
	return model.ErrNone
}

// stranded reports whether a follower is unable to fetch because its log has a higher epoch than
// the current leader epoch. Kafka: Partition.readRecords.
func (r *replica) stranded() bool { return r.leader != model.NoLeader && r.logEpoch > r.epoch }

// ahead returns how far r's log end offset is ahead of the other replica's. It returns 0 if either
// offset is unknown.
func (r *replica) ahead(other *replica) int64 {
	if r.end == state.Unknown || other.end == state.Unknown {
		return 0
	}
	return r.end - other.end
}

// longer reports whether r's log is known to contain records that the other replica lacks.
func (r *replica) longer(other *replica) bool {
	if r.end == state.Unknown || other.end == state.Unknown {
		return r.has > other.has
	}
	return r.end > other.end
}

// A partition holds the simulated state of all replicas of one partition.
type partition struct {
	replicas []replica
	written  bool              // it has had a leader, and so records
	diverged state.Divergences // until it has a leader again
}

// on returns the replica on broker, adding an empty one if necessary. The pointer is valid only
// until the next call.
func (p *partition) on(broker int32) *replica {
	i := slices.IndexFunc(p.replicas, func(r replica) bool { return r.broker == broker })
	if i < 0 {
		i, p.replicas = len(p.replicas), append(p.replicas, emptyReplica(broker))
	}
	return &p.replicas[i]
}

// initialReplicas infers the initial state of tp's replicas from the znodes and the brokers' responses.
func initialReplicas(s *state.Cluster, tp model.TopicPartition) (out partition) {
	p, leftover := s.View().Partition(tp), s.Leftover(tp)
	if p == nil || p.Assignment == nil || p.Leadership == nil && leftover == state.NoLeftover {
		return out
	}
	out.written = leftover != state.EarlierTopic
	out.diverged = s.Divergences(tp)
	out.replicas = make([]replica, 0, len(p.Assignment.Replicas))
	isr, erased := p.ISR(), false
	if p.Leadership != nil && (s.View().IsQueued(tp.Topic) || s.IsEmptied(tp) == state.Yes) {
		isr, erased = state.KeptISR(&p.Leadership.LeaderAndIsr, p.Assignment.Replicas, s.View().Live())
	}
	for _, id := range append(slices.Clip(p.Assignment.Replicas), model.Without(isr, p.Assignment.Replicas)...) {
		r := out.on(id)
		r.topicID, r.has, r.end = s.View().Topic(tp.Topic).ID, some, state.Unknown
		log, found := s.BrokerAnswers().Log(id, tp)
		if found {
			r.end = log.End
		}
		switch {
		case slices.Contains(isr, id), p.IsOnline() && id == p.Leader():
			r.has, r.stalled = all, s.ReplicaMayLead(tp, id).Defect == state.NotFetching
		case !found && s.BrokerAnswers().Knows(id, state.AboutLogs), erased && s.View().IsLive(id):
			*r = emptyReplica(id)
			continue
		case leftover == state.EarlierTopic:
			r.topicID, r.has, r.end = earlierID, nothing, 0
		case leftover == state.LostState:
			r.has = all // nobody knows who was in sync, and the remedies say so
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
			r.epoch, r.leader = p.Leadership.LeaderEpoch, p.Leadership.Leader
		default:
			r.epoch = r.logEpoch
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

// lossBy returns the data loss that would occur if the given replica became the leader and the
// others truncated their logs to match. Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.
func (p *partition) lossBy(leader *replica) (loss Loss, lost bool) {
	if !p.written || leader.has == all && !leader.stalled {
		return loss, false
	}
	loss = Loss{All: leader.has == nothing}
	var maybe []int32
	for i := range p.replicas {
		r := &p.replicas[i]
		switch from, diverged := p.diverged.Between(r.broker, leader.broker); {
		case diverged && r.has != nothing:
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.end-from)
		case r.wiped || r.longer(leader):
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.ahead(leader))
		case r != leader && r.has != nothing && (r.end == state.Unknown || leader.end == state.Unknown):
			maybe = append(maybe, r.broker)
		}
	}
	if loss.On == nil {
		loss.On = maybe
	}
	slices.Sort(loss.On)
	return loss, loss.All || loss.On != nil || leader.stalled
}

// ledBy updates p for a new leader, whose log becomes authoritative. Producers are assumed to keep
// writing, so replicas outside isr fall behind.
func (p *partition) ledBy(leader *replica, isr []int32) {
	p.written, leader.logEpoch, leader.stalled = true, leader.epoch, false
	p.diverged = nil
	for i := range p.replicas {
		r := &p.replicas[i]
		r.wiped = false
		switch {
		case r == leader || slices.Contains(isr, r.broker):
			r.has, r.end = all, state.Unknown
		case r.has != nothing:
			r.has, r.end = some, state.Unknown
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
