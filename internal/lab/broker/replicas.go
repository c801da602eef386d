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

	// Work that needs a clock or a network is left here for the owner, which is usually a Broker.
	touched    []model.TopicPartition             // the partitions whose replication needs a review
	sendQueue  map[model.TopicPartition]*Proposal // ISR changes to send
	purgeTimes []time.Time                        // when to purge deleted logs from the disk
}

// A partition holds the state of one replica on a broker. Its slices of broker IDs must be replaced
// rather than modified.
//
// Kafka: HostedPartition, Partition.
type partition struct {
	tp       model.TopicPartition
	topicID  model.Uuid
	log      *partitionLog // nil until a LeaderAndIsr request has been applied
	offline  bool          // its log directory has failed, so the other fields don't apply
	fetching bool          // it is a follower, and fetches from the leader

	assignedState
	leaderState
}

// assignedState is what the controller tells each replica of a partition.
type assignedState struct {
	leader          int32
	leaderEpoch     int32
	controllerEpoch int32 // of the controller that elected the leader
	partitionEpoch  int32
	recovery        model.RecoveryState
	replicas        []int32
	adding          []int32
	removing        []int32
}

// leaderState is what only the leader of a partition tracks. It is zero on a follower.
type leaderState struct {
	isr       []int32   // the committed ISR
	pending   *Proposal // an ISR change that is not confirmed yet, or nil
	followers followerList
}

func newPartition(tp model.TopicPartition) *partition {
	initial := assignedState{
		leader:         model.NoLeader,
		leaderEpoch:    initialLeaderEpoch,
		partitionEpoch: initialPartitionEpoch,
	}
	return &partition{tp: tp, assignedState: initial}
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

// Touch records that the replication of tp may have started or stopped. See TakeTouched.
func (r *Replicas) Touch(tp model.TopicPartition) { r.touched = append(r.touched, tp) }

// Handle handles a LeaderAndIsr, StopReplica or UpdateMetadata request and returns the response. It
// returns nil for any other type of request.
func (r *Replicas) Handle(now time.Time, req kmsg.Request) kmsg.Response {
	return r.handleShared(now, req, nil)
}

// handleShared is like Handle. If req is an UpdateMetadata request that other brokers receive too,
// shared may be the metadataUpdate that they have in common.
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
	kept := assignedState{leader: model.NoLeader, leaderEpoch: initialLeaderEpoch, replicas: p.replicas}
	r.partitions[p.tp] = &partition{tp: p.tp, offline: true, assignedState: kept}
	r.Touch(p.tp)
}

func (r *Replicas) sortedPartitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(r.partitions), model.TopicPartition.Compare)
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
