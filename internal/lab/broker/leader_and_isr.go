package broker

import (
	"slices"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file handles LeaderAndIsr, with which the controller makes a broker the leader or a follower
// of partitions. Each partition is an entry, which is first checked against the epochs and the topic
// ID that the broker knows, and then applied. Every entry gets an error code of its own.

// A leaderAndISREntry is one partition's entry in a LeaderAndIsr request.
type leaderAndISREntry struct {
	tp      model.TopicPartition
	topicID model.Uuid // zero if the request has none
	state   *kmsg.LeaderAndISRRequestTopicPartition
	code    int16 // the error code for the response
}

// leaderAndISR handles a LeaderAndIsr request. It first checks all the partitions, then applies the
// states in which this broker is the leader, and then those in which it is a follower.
//
// Kafka: ReplicaManager.becomeLeaderOrFollower.
func (r *Replicas) leaderAndISR(now time.Time, req *kmsg.LeaderAndISRRequest) kmsg.Response {
	entries := leaderAndISREntries(req)
	if code := r.acceptEpochs(req.BrokerEpoch, req.ControllerEpoch); code != codeNone {
		for i := range entries {
			entries[i].code = code
		}
		return leaderAndISRResponse(req, code, entries)
	}

	// The first request lists all of the broker's partitions, so it gives the size of the map.
	if len(r.partitions) == 0 {
		r.partitions = make(map[model.TopicPartition]*partition, len(entries))
	}
	r.touched = slices.Grow(r.touched, len(entries))

	var toLead, toFollow []*leaderAndISREntry
	for i := range entries {
		e := &entries[i]
		code, apply := r.checkEntry(r.hostPartition(e.tp), e, req.IsKRaftController)
		if !apply {
			e.code = code
			continue
		}
		if e.state.Leader == r.id {
			toLead = append(toLead, e)
		} else {
			toFollow = append(toFollow, e)
		}
	}

	for _, e := range toLead {
		e.code = r.makeLeader(now, e)
	}
	for _, e := range toFollow {
		e.code = r.makeFollower(e)
	}
	return leaderAndISRResponse(req, codeNone, entries)
}

// leaderAndISREntries returns the partitions of a request, in order. Older versions list them
// directly, and newer ones group them by topic.
func leaderAndISREntries(req *kmsg.LeaderAndISRRequest) []leaderAndISREntry {
	count := len(req.PartitionStates)
	for i := range req.TopicStates {
		count += len(req.TopicStates[i].PartitionStates)
	}
	entries := make([]leaderAndISREntry, 0, count)

	for i := range req.PartitionStates {
		s := &req.PartitionStates[i]
		entries = append(entries, leaderAndISREntry{tp: model.TP(s.Topic, s.Partition), state: s})
	}
	for i := range req.TopicStates {
		t := &req.TopicStates[i]
		for j := range t.PartitionStates {
			s := &t.PartitionStates[j]
			entries = append(entries, leaderAndISREntry{tp: model.TP(t.Topic, s.Partition), topicID: t.TopicID, state: s})
		}
	}
	return entries
}

// hostPartition returns the broker's replica of tp, adding it if necessary. The broker hosts a
// partition from the first request that lists it, even if that entry is then rejected.
func (r *Replicas) hostPartition(tp model.TopicPartition) *partition {
	p := r.partitions[tp]
	if p == nil {
		p = newPartition(tp)
		r.partitions[tp] = p
	}
	return p
}

// checkEntry reports whether to apply an entry to p. If not, it returns the entry's error code.
func (r *Replicas) checkEntry(p *partition, e *leaderAndISREntry, fromKRaft bool) (code int16, apply bool) {
	if p.offline {
		return codeKafkaStorageError, false
	}

	knownID := r.loadTopicID(p)
	if !e.topicID.IsZero() && !knownID.IsZero() && e.topicID != knownID {
		return codeInconsistentTopicID, false
	}

	epoch := e.state.LeaderEpoch
	switch {
	case epoch < p.leaderEpoch:
		return codeStaleControllerEpoch, false
	case epoch == p.leaderEpoch && !fromKRaft:
		return r.handleSameEpoch(p, e), false
	case !slices.Contains(e.state.Replicas, r.id):
		return codeUnknownTopicOrPartition, false
	}
	return codeNone, true
}

// handleSameEpoch handles an entry that repeats p's leader epoch, and returns its error code. Such
// an entry is stale unless it adds a topic ID, or comes without the topic ID for a follower.
func (r *Replicas) handleSameEpoch(p *partition, e *leaderAndISREntry) int16 {
	addsTopicID := !e.topicID.IsZero() && p.topicID.IsZero()
	omitsTopicID := e.topicID.IsZero() && !p.topicID.IsZero()
	switch {
	case addsTopicID && p.log == nil:
		return codeUnknownServerError
	case addsTopicID:
		p.topicID = e.topicID
		p.log.topicID = e.topicID
		return codeNone
	case omitsTopicID && e.state.Leader != r.id:
		return codeNone
	}
	return codeStaleControllerEpoch
}

// makeLeader applies an entry that names this broker as the leader, and returns its error code.
//
// Kafka: Partition.makeLeader.
func (r *Replicas) makeLeader(now time.Time, e *leaderAndISREntry) int16 {
	p := r.partitions[e.tp]
	p.fetching = false
	r.Touch(p.tp)

	// Skip an entry that is older than an ISR change that this leader has had confirmed.
	if e.state.ZKVersion < p.partitionEpoch {
		return codeNone
	}

	wasLeader := p.leader == r.id
	p.setAssignment(e.state)
	p.isr = e.state.ISR
	p.pending = nil
	p.recovery = model.Recovered
	if !r.openLog(p, e) {
		return codeKafkaStorageError
	}

	p.resetFollowers(r.id, now, wasLeader)
	p.setLeader(e.state)
	return codeNone
}

// makeFollower applies an entry that names another leader, and returns its error code.
//
// Kafka: ReplicaManager.makeFollowers, Partition.makeFollower.
func (r *Replicas) makeFollower(e *leaderAndISREntry) int16 {
	p := r.partitions[e.tp]

	// If the metadata cache doesn't list the leader as alive, only the log is created.
	if !r.cache.isAlive(e.state.Leader) {
		if !r.openLog(p, e) {
			return codeKafkaStorageError
		}
		return codeNone
	}
	if e.state.ZKVersion < p.partitionEpoch {
		return codeNone
	}

	r.Touch(p.tp)
	isNewEpoch := e.state.LeaderEpoch > p.leaderEpoch
	p.setAssignment(e.state)
	p.setLeader(e.state)
	p.leaderState = leaderState{}
	p.recovery = model.RecoveryState(e.state.LeaderRecoveryState)
	if !r.openLog(p, e) {
		return codeKafkaStorageError
	}

	if isNewEpoch {
		p.fetching = !r.shuttingDown
	}
	return codeNone
}

func (p *partition) setAssignment(state *kmsg.LeaderAndISRRequestTopicPartition) {
	p.controllerEpoch = state.ControllerEpoch
	p.replicas = state.Replicas
	p.adding = state.AddingReplicas
	p.removing = state.RemovingReplicas
}

func (p *partition) setLeader(state *kmsg.LeaderAndISRRequestTopicPartition) {
	p.leader = state.Leader
	p.leaderEpoch = state.LeaderEpoch
	p.partitionEpoch = state.ZKVersion
}

// openLog finds or creates p's log. If it can't, it marks the replica offline and returns false.
//
// Kafka: LogManager.getOrCreateLog.
func (r *Replicas) openLog(p *partition, e *leaderAndISREntry) bool {
	// If a directory has failed, a missing log may be in it, unless the replica is new.
	l := r.findLog(p)
	if l == nil && (e.state.IsNew || !r.disk.anyFailed()) {
		l = r.disk.create(p.tp, e.topicID)
	}
	if l == nil {
		r.markOffline(p)
		return false
	}

	if l.topicID.IsZero() {
		l.topicID = e.topicID
	}
	p.log = l
	p.topicID = l.topicID
	return true
}

// leaderAndISRResponse builds the response with the given top-level error code.
func leaderAndISRResponse(req *kmsg.LeaderAndISRRequest, code int16, entries []leaderAndISREntry) kmsg.Response {
	const groupedByTopicVersion = 5

	results := make([]kmsg.LeaderAndISRResponseTopicPartition, len(entries))
	for i, e := range entries {
		results[i] = kmsg.NewLeaderAndISRResponseTopicPartition()
		results[i].Topic = e.tp.Topic
		results[i].Partition = e.tp.Partition
		results[i].ErrorCode = e.code
	}

	resp := req.ResponseKind().(*kmsg.LeaderAndISRResponse)
	resp.ErrorCode = code
	if req.Version < groupedByTopicVersion {
		resp.Partitions = append(resp.Partitions, results...)
	} else {
		resp.Topics = groupByTopic(req, results)
	}
	return resp
}

// groupByTopic divides results among the topics of req. The results are in the order of the request,
// so each of its topics takes the next few. A topic that is listed twice gets a single group.
func groupByTopic(
	req *kmsg.LeaderAndISRRequest, results []kmsg.LeaderAndISRResponseTopicPartition,
) (groups []kmsg.LeaderAndISRResponseTopic) {
	groupIndex := make(map[string]int, len(req.TopicStates))
	groups = slices.Grow(groups, len(req.TopicStates))
	for i := range req.TopicStates {
		topic := &req.TopicStates[i]
		count := len(topic.PartitionStates)
		topicResults := slices.Clip(results[:count])
		results = results[count:]

		if j, seen := groupIndex[topic.Topic]; seen {
			groups[j].Partitions = append(groups[j].Partitions, topicResults...)
		} else if count > 0 {
			group := kmsg.NewLeaderAndISRResponseTopic()
			group.TopicID = topic.TopicID
			group.Partitions = topicResults
			groupIndex[topic.Topic] = len(groups)
			groups = append(groups, group)
		}
	}
	return groups
}
