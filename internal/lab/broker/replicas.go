package broker

import (
	"maps"
	"slices"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Replicas holds a running broker's in-memory state, which consists of its replicas and its metadata cache.
// It uses no clock, sockets or goroutines of its own. A broker creates a new Replicas on top of its existing
// Disk each time it starts. Replicas is not safe for concurrent use.
//
// Kafka: kafka.server.ReplicaManager, kafka.cluster.Partition.
type Replicas struct {
	id          int32
	disk        *Disk
	deleteDelay time.Duration // file.delete.delay.ms

	cache           *metadataCache
	partitions      map[model.TopicPartition]*partition
	brokerEpoch     int64
	controllerEpoch int32 // the highest one seen since the broker started
	shuttingDown    bool

	// Work for the code that owns this Replicas, and has a clock and a network.
	touched    []model.TopicPartition             // see Touch
	sendQueue  map[model.TopicPartition]*Proposal // ISR changes to send
	purgeTimes []time.Time                        // when to purge deleted logs from the disk
}

// A partition holds the state of one replica on a broker. Its slices of broker IDs must be replaced
// rather than modified.
//
// Kafka: HostedPartition, Partition.
type partition struct {
	tp      model.TopicPartition
	topicID model.Uuid
	log     *partitionLog // nil until a LeaderAndIsr request has been applied
	offline bool          // its log directory has failed, so the other fields don't apply

	// The state from the controller.
	leader          int32
	leaderEpoch     int32
	controllerEpoch int32 // of the controller that elected the leader
	partitionEpoch  int32
	recovery        model.RecoveryState
	replicas        []int32
	adding          []int32
	removing        []int32

	// The state of a follower.
	fetching bool

	// The state of a leader.
	isr       []int32   // the committed ISR
	pending   *Proposal // an ISR change that is not confirmed yet, or nil
	followers followerList
}

// NewReplicas returns the in-memory state of a broker that has just started.
func NewReplicas(id int32, disk *Disk, fileDeleteDelay time.Duration) *Replicas {
	return &Replicas{
		id:          id,
		disk:        disk,
		deleteDelay: fileDeleteDelay,
		cache:       newMetadataCache(),
		partitions:  map[model.TopicPartition]*partition{},
		brokerEpoch: unknownBrokerEpoch,
		sendQueue:   map[model.TopicPartition]*Proposal{},
	}
}

// SetBrokerEpoch sets the broker epoch after the broker has registered in ZooKeeper.
func (r *Replicas) SetBrokerEpoch(epoch int64) { r.brokerEpoch = epoch }

// ShutDown marks the broker as shutting down. Replicas that become followers afterwards won't fetch.
func (r *Replicas) ShutDown() { r.shuttingDown = true }

// Touch records that the replication of tp may have started or stopped. See Touched.
func (r *Replicas) Touch(tp model.TopicPartition) { r.touched = append(r.touched, tp) }

// Handle handles a LeaderAndIsr, StopReplica or UpdateMetadata request and returns the response. It
// returns nil for any other type of request.
func (r *Replicas) Handle(now time.Time, req kmsg.Request) kmsg.Response {
	return r.handleShared(now, req, nil)
}

// handleShared is like Handle. If req is an UpdateMetadata request that other brokers receive too, shared
// may be the metadataUpdate that they have in common.
func (r *Replicas) handleShared(now time.Time, req kmsg.Request, shared *metadataUpdate) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.LeaderAndISRRequest:
		return r.leaderAndISR(now, req)
	case *kmsg.StopReplicaRequest:
		return r.stopReplica(now, req)
	case *kmsg.UpdateMetadataRequest:
		if shared == nil {
			shared = newMetadataUpdate(req)
		}
		return r.updateMetadata(req, shared)
	}
	return nil
}

// acceptEpochs returns an error code if a request is for an earlier registration of this broker or
// from an earlier controller. Otherwise it records the controller epoch and returns codeNone.
//
// Kafka: ZkBrokerEpochManager.isBrokerEpochStale.
func (r *Replicas) acceptEpochs(brokerEpoch int64, controllerEpoch int32) int16 {
	switch {
	case brokerEpoch != unknownBrokerEpoch && brokerEpoch < r.brokerEpoch:
		return codeStaleBrokerEpoch
	case controllerEpoch < r.controllerEpoch:
		return codeStaleControllerEpoch
	}
	r.controllerEpoch = controllerEpoch
	return codeNone
}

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
		var apply bool
		e.code, apply = r.checkEntry(e, req.IsKRaftController)
		if !apply {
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

// checkEntry decides whether to apply an entry, and returns its error code if not. Whatever the outcome,
// the broker hosts the partition from then on.
func (r *Replicas) checkEntry(e *leaderAndISREntry, fromKRaft bool) (code int16, apply bool) {
	p := r.partitions[e.tp]
	if p == nil {
		p = newPartition(e.tp)
		r.partitions[e.tp] = p
	}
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

func newPartition(tp model.TopicPartition) *partition {
	return &partition{tp: tp, leader: model.NoLeader, leaderEpoch: initialLeaderEpoch, partitionEpoch: initialPartitionEpoch}
}

// loadTopicID sets p's topic ID from its log on disk if p has none yet, and returns it.
func (r *Replicas) loadTopicID(p *partition) model.Uuid {
	if p.topicID.IsZero() {
		if l := r.findLog(p); l != nil {
			p.topicID = l.topicID
		}
	}
	return p.topicID
}

// findLog returns p's log, even if p hasn't opened it yet. It returns nil if there is none.
func (r *Replicas) findLog(p *partition) *partitionLog {
	if p.log != nil {
		return p.log
	}
	return r.disk.find(p.tp)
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
	p.isr = nil
	p.pending = nil
	p.followers = nil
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
	results := make([]kmsg.LeaderAndISRResponseTopicPartition, len(entries))
	for i, e := range entries {
		results[i] = kmsg.NewLeaderAndISRResponseTopicPartition()
		results[i].Topic = e.tp.Topic
		results[i].Partition = e.tp.Partition
		results[i].ErrorCode = e.code
	}

	resp := req.ResponseKind().(*kmsg.LeaderAndISRResponse)
	resp.ErrorCode = code
	if req.Version < 5 {
		resp.Partitions = append(resp.Partitions, results...)
		return resp
	}

	// From version 5 on, the results are grouped by topic ID. They are in the order of the request,
	// so each of its topics takes the next few. A topic that it lists twice gets a single group.
	groupIndex := make(map[string]int, len(req.TopicStates))
	resp.Topics = slices.Grow(resp.Topics, len(req.TopicStates))
	for i := range req.TopicStates {
		topic := &req.TopicStates[i]
		count := len(topic.PartitionStates)
		topicResults := slices.Clip(results[:count])
		results = results[count:]

		if j, seen := groupIndex[topic.Topic]; seen {
			resp.Topics[j].Partitions = append(resp.Topics[j].Partitions, topicResults...)
		} else if count > 0 {
			group := kmsg.NewLeaderAndISRResponseTopic()
			group.TopicID = topic.TopicID
			group.Partitions = topicResults
			groupIndex[topic.Topic] = len(resp.Topics)
			resp.Topics = append(resp.Topics, group)
		}
	}
	return resp
}

// FailDir marks a log directory as failed and takes its replicas offline. failed is false if the
// directory doesn't exist or had already failed. fatal is true if no working directory remains, in
// which case the broker must exit.
//
// Kafka: ReplicaManager.handleLogDirFailure, LogManager.handleLogDirFailure.
func (r *Replicas) FailDir(path string) (failed, fatal bool) {
	i := slices.IndexFunc(r.disk.dirs, func(dir *logDir) bool { return dir.path == path && !dir.failed })
	if i < 0 {
		return false, false
	}
	dir := r.disk.dirs[i]

	for _, tp := range r.sortedPartitions() {
		if p := r.partitions[tp]; p.log != nil && p.log.dir == dir {
			r.markOffline(p)
		}
	}
	dir.failed = true
	r.disk.refreshLost()
	return true, r.disk.allFailed()
}

// markOffline replaces p with an offline replica that keeps only its name and its assignment.
//
// Kafka: ReplicaManager.markPartitionOffline.
func (r *Replicas) markOffline(p *partition) {
	r.partitions[p.tp] = &partition{
		tp:          p.tp,
		offline:     true,
		leader:      model.NoLeader,
		leaderEpoch: initialLeaderEpoch,
		replicas:    p.replicas,
	}
	r.Touch(p.tp)
}

func (r *Replicas) sortedPartitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(r.partitions), model.TopicPartition.Compare)
}
