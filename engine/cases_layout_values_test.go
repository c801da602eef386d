package engine_test

import (
	"cmp"
	"encoding/json"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file converts the "value" objects of testdata/scenarios/zk_layout.json, which describe the content of a
// znode, to the types of package model. cases_layout_test.go runs the cases.

// A layoutValue has the fields of the values for all types of znodes. A case sets those of one type.
type layoutValue struct {
	// controller and controller_epoch
	BrokerID   int32  `json:"brokerid"`
	KRaftEpoch *int32 `json:"kraft_controller_epoch"`
	Epoch      int32  `json:"epoch"`

	// broker
	Endpoints []json.RawMessage `json:"endpoints"` // see layoutValue.endpoint
	Protocols map[string]string `json:"protocols"` // by listener; the listener's own name by default
	Host      string            `json:"host"`
	Port      int32             `json:"port"`
	JMXPort   *int32            `json:"jmx_port"`
	Rack      string            `json:"rack"`

	// broker and feature
	Version  int32                      `json:"version"`
	Features map[string]json.RawMessage `json:"features"` // a broker's [min, max], or the finalized level
	Status   string                     `json:"status"`

	// topic
	TopicID    *string                  `json:"topic_id"`
	Partitions map[int32]layoutReplicas `json:"partitions"`

	// state
	Leader          int32   `json:"leader"`
	LeaderEpoch     int32   `json:"leader_epoch"`
	ISR             []int32 `json:"isr"`
	ControllerEpoch int32   `json:"controller_epoch"`
	Recovery        string  `json:"recovery"`

	// producer_id_block and log_dir_event
	Broker int32 `json:"broker"`
	First  int64 `json:"first"`
	Last   int64 `json:"last"`
	Size   int32 `json:"size"`

	// acl_change
	Type    string `json:"type"`
	Name    string `json:"name"`
	Pattern string `json:"pattern"`

	// config_change and cluster_id
	EntityPath string `json:"entity_path"`
	ID         string `json:"id"`
}

type layoutReplicas struct {
	Replicas []int32 `json:"replicas"`
	Adding   []int32 `json:"adding"`
	Removing []int32 `json:"removing"`
}

// parseLayoutValue parses a value that is an object with fixed keys. partitionNames, reassignments and
// configSettings parse the others.
func parseLayoutValue(t *testing.T, raw json.RawMessage) *layoutValue {
	var value layoutValue
	unmarshal(t, raw, &value)
	return &value
}

func (value *layoutValue) state() model.LeaderIsrAndControllerEpoch {
	state := model.LeaderIsrAndControllerEpoch{ControllerEpoch: value.ControllerEpoch}
	state.Leader = value.Leader
	state.LeaderEpoch = value.LeaderEpoch
	state.ISR = engine.NonNil(value.ISR)
	if value.Recovery == "RECOVERING" {
		state.Recovery = model.Recovering
	}
	return state
}

// producerIDBlock returns the block, which a case may give by its size or by its last ID.
func (value *layoutValue) producerIDBlock() znode.ProducerIDBlock {
	size := cmp.Or(value.Size, int32(value.Last-value.First+1))
	return znode.ProducerIDBlock{Broker: value.Broker, First: value.First, Size: size}
}

func (value *layoutValue) topic(t *testing.T) znode.TopicAssignment {
	var topic znode.TopicAssignment
	if value.TopicID != nil {
		id, err := model.ParseUuid(*value.TopicID)
		if err != nil {
			t.Fatal(err)
		}
		topic.ID = id
	}

	for _, number := range slices.Sorted(maps.Keys(value.Partitions)) {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         number,
			ReplicaAssignment: model.ReplicaAssignment(value.Partitions[number]),
		})
	}
	return topic
}

func (value *layoutValue) broker(t *testing.T) *model.Broker {
	broker := &model.Broker{ID: 1, Rack: value.Rack}
	for _, raw := range value.Endpoints {
		broker.Endpoints = append(broker.Endpoints, value.endpoint(t, raw))
	}

	for name, raw := range value.Features {
		var minAndMax [2]int16
		unmarshal(t, raw, &minAndMax)
		if broker.Features == nil {
			broker.Features = map[string]model.VersionRange{}
		}
		broker.Features[name] = model.VersionRange{Min: minAndMax[0], Max: minAndMax[1]}
	}
	return broker
}

// endpoint parses either a string such as "PLAINTEXT://host:9092", or a model.Endpoint as an object.
func (value *layoutValue) endpoint(t *testing.T, raw json.RawMessage) model.Endpoint {
	if raw[0] == '{' {
		var endpoint model.Endpoint
		unmarshal(t, raw, &endpoint)
		return endpoint
	}

	var text string
	unmarshal(t, raw, &text)
	listener, address, _ := strings.Cut(text, "://")
	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		t.Fatal(err)
	}
	port, err := strconv.Atoi(portText)
	if err != nil {
		t.Fatal(err)
	}
	protocol := cmp.Or(value.Protocols[listener], listener)
	return model.Endpoint{Listener: listener, Protocol: protocol, Host: host, Port: int32(port)}
}

func (value *layoutValue) finalized(t *testing.T) znode.FinalizedFeatures {
	f := znode.FinalizedFeatures{Version: value.Version, Features: map[string]int16{}}
	if value.Status == "enabled" {
		f.Status = znode.FeaturesEnabled
	}

	for name, raw := range value.Features {
		var level int16
		unmarshal(t, raw, &level)
		f.Features[name] = level
	}
	return f
}

// reassignments reads {"topic-partition": [ids]} and sorts by partition.
func reassignments(t *testing.T, raw json.RawMessage) []znode.PartitionReassignment {
	var m map[string][]int32
	unmarshal(t, raw, &m)
	out := []znode.PartitionReassignment{}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, znode.PartitionReassignment{TopicPartition: tp, Replicas: m[name]})
	}
	return out
}

// partitionNames reads a list such as ["t-0", "t-1"].
func partitionNames(t *testing.T, raw json.RawMessage) []model.TopicPartition {
	var names []string
	unmarshal(t, raw, &names)
	out := []model.TopicPartition{}
	for _, name := range names {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, tp)
	}
	return out
}

func configSettings(t *testing.T, raw json.RawMessage) map[string]string {
	settings := map[string]string{}
	unmarshal(t, raw, &settings)
	return settings
}

func unmarshal(t *testing.T, raw json.RawMessage, v any) {
	t.Helper()
	if err := json.Unmarshal(raw, v); err != nil {
		t.Fatalf("%s: %v", raw, err)
	}
}
