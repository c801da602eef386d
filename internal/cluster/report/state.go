package report

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// A State is the cluster summary that `kstate state` prints. It doesn't hold the long partition and
// replica lists, which WriteJSON and WriteText read directly from the cluster.
type State struct {
	Mode       string // "observe" for a live cluster, "tree" for a snapshot file
	Source     string // the ZooKeeper address with its chroot, or the file's name
	Controller Controller
	Brokers    []Broker
	Counts     Counts
	Health     model.Health
	Deletion   Deletion
	Unreadable []Unreadable

	cluster *state.Cluster
}

// Controller describes the current controller. Fields are null if unknown.
type Controller struct {
	Status model.RoleState `json:"status"`
	ID     *int32          `json:"id"`
	Epoch  *int32          `json:"epoch"`
}

// A Broker describes a broker. Dead brokers are included if they still have partitions.
type Broker struct {
	ID        int32               `json:"id"`
	Epoch     *int64              `json:"epoch"`
	State     history.BrokerState `json:"state"`
	Endpoints []string            `json:"endpoints"`
	Replicas  int                 `json:"replicas"`         // the number of replicas assigned to it
	Leads     int                 `json:"leads"`            // the number of state znodes that name it as leader
	Answer    *BrokerAnswer       `json:"answer,omitempty"` // nil unless it was queried
}

// Counts holds the number of partitions and replicas in each state.
type Counts struct {
	Partitions PartitionCounts `json:"partitions"`
	Replicas   ReplicaCounts   `json:"replicas"`
}

// PartitionCounts counts the assigned partitions by state.
type PartitionCounts struct {
	Online      int `json:"OnlinePartition"`
	Offline     int `json:"OfflinePartition"`
	New         int `json:"NewPartition"`
	NonExistent int `json:"NonExistentPartition"`
	Unreadable  int `json:"unreadable"`
	Unknown     int `json:"unknown,omitempty"` // only under a KRaft controller
}

// ReplicaCounts counts the replicas of known topics by state.
type ReplicaCounts struct {
	New                int `json:"NewReplica"`
	Online             int `json:"OnlineReplica"`
	Offline            int `json:"OfflineReplica"`
	DeletionStarted    int `json:"ReplicaDeletionStarted"`
	DeletionSuccessful int `json:"ReplicaDeletionSuccessful"`
	DeletionIneligible int `json:"ReplicaDeletionIneligible"`
	NonExistent        int `json:"NonExistentReplica"`
	Unknown            int `json:"unknown,omitempty"` // on brokers whose state is unknown
}

// Deletion describes the topic deletion queue. Started is always empty, because only a running
// controller tracks which deletions have started.
type Deletion struct {
	Enabled    bool            `json:"enabled"`
	Queued     []string        `json:"queued"`
	Started    []string        `json:"started"`
	Ineligible []string        `json:"ineligible"`
	Topics     []TopicDeletion `json:"topics"`
}

// A TopicDeletion describes a topic that is queued for deletion. Its State is "waiting" if the
// deletion is blocked and "queued" otherwise.
type TopicDeletion struct {
	Topic             string                   `json:"topic"`
	State             string                   `json:"state"`
	IneligibleReasons []model.IneligibleReason `json:"ineligible_reasons"`
	BlockedBy         []string                 `json:"blocked_by"`
	Replicas          map[string]int           `json:"replicas"` // counts by state, omitting zeros

	blockers []state.Blocker // the details behind BlockedBy
}

// These are the values of TopicDeletion.State. The znodes show no others.
const (
	DeletionQueued  = "queued"
	DeletionWaiting = "waiting"
)

// Unreadable describes a znode that could not be read or decoded.
type Unreadable struct {
	Path  string `json:"path"`
	Error string `json:"error"`
}

// BuildState returns a summary of s. The caller must not modify s until the State has been written.
func BuildState(s *state.Cluster, mode, source string) *State {
	// Lists start out empty instead of nil, so that JSON shows them as [] and not null.
	st := &State{
		Mode:       mode,
		Source:     source,
		Controller: describeController(s.Role()),
		Brokers:    []Broker{},
		Counts:     Counts{Partitions: countPartitions(s.View()), Replicas: countReplicas(s.View())},
		Health:     s.Health(),
		Deletion:   describeDeletionQueue(s),
		Unreadable: []Unreadable{},
		cluster:    s,
	}

	for _, b := range s.Brokers() {
		st.Brokers = append(st.Brokers, describeBroker(s, b))

		// If a broker's registration was read but can't be parsed, its replicas still have a state.
		znodeErr, failed := s.ZnodeError(znode.BrokerIDPath(b.ID))
		unparsable := failed && !znodeErr.ReadFailed
		if b.State == history.BrokerUnknown && !unparsable {
			st.Counts.Replicas.Unknown += b.Replicas
		}
	}

	for _, znodeErr := range s.ZnodeErrors() {
		st.Unreadable = append(st.Unreadable, Unreadable{Path: znodeErr.Path, Error: znodeErr.Err})
	}
	return st
}

func describeBroker(s *state.Cluster, b history.BrokerStatus) Broker {
	broker := Broker{
		ID:        b.ID,
		State:     b.State,
		Endpoints: b.Endpoints,
		Replicas:  b.Replicas,
		Leads:     b.Leads,
		Answer:    describeAnswer(s.Answer(b.ID)),
	}
	if s.IsRegistered(b.ID) && !s.Pasted() {
		broker.Epoch = &b.Epoch
	}
	if broker.Endpoints == nil {
		broker.Endpoints = []string{}
	}
	return broker
}

func describeController(c model.ControllerStatus) Controller {
	controller := Controller{Status: c.Status}
	switch c.Status {
	case model.ControllerAbsent, model.ControllerUnparsable, model.ControllerUnstable, model.ControllerUnknown:
		// There is no ID, or none that can be trusted.
	default:
		controller.ID = &c.ID
	}
	if c.Epoch >= 0 {
		controller.Epoch = &c.Epoch
	}
	return controller
}

func countPartitions(v *model.View) PartitionCounts {
	// A partition without a state is either unknown or unreadable.
	byState := &v.PartitionCounts
	unknown := countUnknownPartitions(v)
	return PartitionCounts{
		Online:      byState[model.OnlinePartition],
		Offline:     byState[model.OfflinePartition],
		New:         byState[model.NewPartition],
		NonExistent: byState[model.NonExistentPartition],
		Unreadable:  byState[model.NoPartitionState] - unknown,
		Unknown:     unknown,
	}
}

// countUnknownPartitions counts the partitions whose state ZooKeeper doesn't show, which happens
// only under a KRaft controller.
func countUnknownPartitions(v *model.View) int {
	if !v.KRaft {
		return 0
	}

	count := 0
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if p.IsUnknown() {
				count++
			}
		}
	}
	return count
}

// countReplicas counts the replicas that have a state. It leaves the Unknown count at zero.
func countReplicas(v *model.View) ReplicaCounts {
	byState := &v.ReplicaCounts
	return ReplicaCounts{
		New:                byState[model.NewReplica],
		Online:             byState[model.OnlineReplica],
		Offline:            byState[model.OfflineReplica],
		DeletionStarted:    byState[model.ReplicaDeletionStarted],
		DeletionSuccessful: byState[model.ReplicaDeletionSuccessful],
		DeletionIneligible: byState[model.ReplicaDeletionIneligible],
		NonExistent:        byState[model.NonExistentReplica],
	}
}

func describeDeletionQueue(s *state.Cluster) Deletion {
	v := s.View()
	enabled, _ := s.DeletionSwitch()
	queue := Deletion{
		Enabled:    enabled,
		Queued:     v.TopicsToBeDeleted.Slice(),
		Started:    v.TopicsWithDeletionStarted.Slice(),
		Ineligible: v.TopicsIneligibleForDeletion.Slice(),
		Topics:     []TopicDeletion{},
	}
	for _, topic := range queue.Queued {
		queue.Topics = append(queue.Topics, describeTopicDeletion(s, topic))
	}
	return queue
}

func describeTopicDeletion(s *state.Cluster, topic string) TopicDeletion {
	deletion := TopicDeletion{
		Topic:             topic,
		State:             DeletionQueued,
		IneligibleReasons: []model.IneligibleReason{},
		BlockedBy:         []string{},
		Replicas:          map[string]int{},
		blockers:          s.Blockers(topic),
	}

	if reasons := s.IneligibleReasons(topic); len(reasons) > 0 {
		deletion.State = DeletionWaiting
		deletion.IneligibleReasons = reasons
		deletion.BlockedBy = s.BlockedBy(topic)
	}

	if t := s.View().Topic(topic); t != nil {
		for replicaState, count := range t.ReplicaCounts {
			if count > 0 {
				deletion.Replicas[model.ReplicaState(replicaState).String()] = count
			}
		}
	}
	return deletion
}
