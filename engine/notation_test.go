package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file converts between the engine's types and the JSON notation of the cases in testdata.
// In that notation, "orders-0" is a partition, "orders-0@2" is its replica on broker 2, and states
// have short names such as "Online". The exported names are also used by package engine_test.

// A partitionSpec describes a partition in the initial state of a test.
type partitionSpec struct {
	Replicas []int32 `json:"replicas"`
	Adding   []int32 `json:"adding"`
	Removing []int32 `json:"removing"`
	State    string  `json:"state"` // a short state name, or "" for no state

	Znode  *leadershipSpec `json:"znode"`  // the state znode, if there is one
	Cached *leadershipSpec `json:"cached"` // the leadership in the controller's memory, if any
}

// A leadershipSpec describes a partition's leader and ISR.
type leadershipSpec struct {
	Leader          int32   `json:"leader"`
	ISR             []int32 `json:"isr"`
	LeaderEpoch     int32   `json:"leader_epoch"`
	ControllerEpoch int32   `json:"controller_epoch"`
	PartitionEpoch  int32   `json:"partition_epoch"`
	Recovery        string  `json:"recovery"`

	// These fields apply only to a znode.
	Version int32   `json:"version"`
	Raw     *string `json:"raw"` // if set, the exact data, which may be malformed
}

func (s *leadershipSpec) toModel() *model.LeaderIsrAndControllerEpoch {
	current := model.LeaderAndIsr{
		Leader:         s.Leader,
		ISR:            s.ISR,
		LeaderEpoch:    s.LeaderEpoch,
		PartitionEpoch: s.PartitionEpoch,
	}
	if s.Recovery == "RECOVERING" {
		current.Recovery = model.Recovering
	}
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: current, ControllerEpoch: s.ControllerEpoch}
}

// encode returns the data of the state znode.
func (s *leadershipSpec) encode() []byte {
	if s.Raw != nil {
		return []byte(*s.Raw)
	}
	return znode.EncodePartitionState(*s.toModel())
}

// ShortState returns a state's name in the cases, such as "Online" for OnlineReplica. The
// ReplicaDeletion states keep their full names.
func ShortState[S fmt.Stringer](s S) string {
	name := s.String()
	if strings.HasPrefix(name, "ReplicaDeletion") {
		return name
	}
	return strings.TrimSuffix(strings.TrimSuffix(name, "Partition"), "Replica")
}

func parsePartitionState(name string) (model.PartitionState, error) {
	for _, s := range model.PartitionStates {
		if ShortState(s) == name {
			return s, nil
		}
	}
	return 0, fmt.Errorf("%q is not a partition state", name)
}

func parseReplicaState(name string) (model.ReplicaState, error) {
	for _, s := range model.ReplicaStates {
		if ShortState(s) == name {
			return s, nil
		}
	}
	return 0, fmt.Errorf("%q is not a replica state", name)
}

// ReplicaName returns a name such as "orders-0@2".
func ReplicaName(tp model.TopicPartition, broker int32) string {
	return fmt.Sprintf("%s@%d", tp, broker)
}

// parseReplica is the inverse of ReplicaName.
func parseReplica(name string) (model.Replica, error) {
	at := strings.LastIndex(name, "@")
	broker, ok := znode.ParseID(name[at+1:])
	if at < 0 || !ok {
		return model.Replica{}, fmt.Errorf("%q is not a replica", name)
	}
	tp, err := model.ParseTopicPartition(name[:at])
	return model.Replica{TopicPartition: tp, Broker: broker}, err
}

// SortedNames returns the sorted string forms of the values.
func SortedNames[T fmt.Stringer](values []T) []string {
	names := make([]string, 0, len(values))
	for _, value := range values {
		names = append(names, value.String())
	}
	slices.Sort(names)
	return names
}

// NonNil returns a copy of list that encodes as [] rather than null if it is empty.
func NonNil[T any](list []T) []T { return append([]T{}, list...) }

// ErrorLabel returns the name that the cases use for err, or nil if err is nil.
func ErrorLabel(err error) any {
	switch err.(type) {
	case nil:
		return nil
	case *stateChangeFailed:
		return "STATE_CHANGE_FAILED"
	case *illegalArgument:
		return "INVALID_ARGUMENT"
	case *illegalState:
		return "ILLEGAL_STATE"
	}
	if isControllerMoved(err) {
		return "CONTROLLER_MOVED"
	}

	zkErr, ok := err.(*keeperError)
	switch {
	case !ok:
		return "UNEXPECTED"
	case zkErr.code == model.CodeRuntimeInconsistency:
		return "ZK_CLIENT_EXCEPTION"
	default:
		return "ZK_" + zkErr.code.String()
	}
}

// AssignmentObject returns a replica assignment in the notation of the cases.
func AssignmentObject(a model.ReplicaAssignment) Object {
	return Object{"replicas": NonNil(a.Replicas), "adding": NonNil(a.Adding), "removing": NonNil(a.Removing)}
}

// LeadershipObject is like leaderAndIsrObject, but includes the controller epoch.
func LeadershipObject(l *model.LeaderIsrAndControllerEpoch) Object {
	object := leaderAndIsrObject(l.LeaderAndIsr)
	object["controller_epoch"] = l.ControllerEpoch
	return object
}

func leaderAndIsrObject(l model.LeaderAndIsr) Object {
	return Object{
		"leader":          l.Leader,
		"isr":             NonNil(l.ISR),
		"leader_epoch":    l.LeaderEpoch,
		"partition_epoch": l.PartitionEpoch,
		"recovery":        l.Recovery.String(),
	}
}

// StateObjects returns the partition states, replica states and leaderships in v, each keyed by name.
func StateObjects(v *model.View) (partitions, replicas, leaderships Object) {
	partitions = Object{}
	replicas = Object{}
	leaderships = Object{}
	for topic := range v.Entries() {
		for number, partition := range topic.Entries() {
			tp := model.TP(topic.Name, number)
			if partition.State != model.NoPartitionState {
				partitions[tp.String()] = ShortState(partition.State)
			}
			if partition.Leadership != nil {
				leaderships[tp.String()] = LeadershipObject(partition.Leadership)
			}
			for _, replica := range partition.Replicas {
				if replica.State != model.NoReplicaState {
					replicas[ReplicaName(tp, replica.Broker)] = ShortState(replica.State)
				}
			}
		}
	}
	return partitions, replicas, leaderships
}

// DescribeRequest returns a request to a broker in the notation of the cases, and its version.
// The request's broker epoch appears only if it differs from brokerEpoch, as "newer" or "older".
func DescribeRequest(request model.ControlRequest, brokerEpoch int64) (object Object, version int16) {
	var header model.RequestHeader
	switch r := request.(type) {
	case *model.LeaderAndIsrRequest:
		header = r.RequestHeader
		object = describeLeaderAndIsr(r)
	case *model.UpdateMetadataRequest:
		header = r.RequestHeader
		object = describeUpdateMetadata(r)
	case *model.StopReplicaRequest:
		header = r.RequestHeader
		object = describeStopReplica(r)
	}

	slices.SortFunc(object["partitions"].([]Object), func(a, b Object) int {
		return strings.Compare(a["tp"].(string), b["tp"].(string))
	})
	object["controller_epoch"] = header.ControllerEpoch
	switch {
	case header.BrokerEpoch > brokerEpoch:
		object["broker_epoch"] = "newer"
	case header.BrokerEpoch < brokerEpoch:
		object["broker_epoch"] = "older"
	}
	return object, header.Version
}

func describeLeaderAndIsr(r *model.LeaderAndIsrRequest) Object {
	leaders := []int32{}
	for _, leader := range r.LiveLeaders {
		leaders = append(leaders, leader.ID)
	}

	partitions := []Object{}
	for _, entry := range r.Entries {
		partition := LeadershipObject(entry.Leadership)
		partition["tp"] = entry.TopicPartition.String()
		partition["is_new"] = entry.IsNew
		partition["recovery"] = entry.Recovery.String()
		maps.Copy(partition, AssignmentObject(*entry.Assignment))
		partitions = append(partitions, partition)
	}
	return Object{"api": "LEADER_AND_ISR", "live_leaders": leaders, "partitions": partitions}
}

func describeUpdateMetadata(r *model.UpdateMetadataRequest) Object {
	live := []int32{}
	for _, broker := range r.LiveBrokers {
		live = append(live, broker.ID)
	}

	partitions := []Object{}
	for _, entry := range r.Entries {
		partition := LeadershipObject(entry.Leadership)
		delete(partition, "recovery")
		partition["tp"] = entry.TopicPartition.String()
		partition["replicas"] = NonNil(entry.Replicas)
		partition["offline_replicas"] = NonNil(entry.Offline)
		partitions = append(partitions, partition)
	}
	return Object{"api": "UPDATE_METADATA", "live_brokers": live, "partitions": partitions}
}

func describeStopReplica(r *model.StopReplicaRequest) Object {
	partitions := []Object{}
	for _, entry := range r.Entries {
		leaderEpoch := entry.LeaderEpoch
		if r.Version < 3 {
			leaderEpoch = model.NoEpoch // older versions lack the field, so the broker reads its default
		}
		partitions = append(partitions, Object{
			"tp":           entry.TopicPartition.String(),
			"leader_epoch": leaderEpoch,
			"delete":       entry.Delete,
		})
	}
	return Object{"api": "STOP_REPLICA", "partitions": partitions}
}
