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
)

// This file converts the "value" objects of testdata/scenarios/zk_layout.json, which describe the content of a
// znode, to the types of package model. cases_layout_test.go runs the cases.

// layoutValue has the fields of all kinds of values in the table.
type layoutValue struct {
	BrokerID        int32                      `json:"brokerid"`
	KRaftEpoch      *int32                     `json:"kraft_controller_epoch"`
	Epoch           int32                      `json:"epoch"`
	Version         int32                      `json:"version"`
	Endpoints       []json.RawMessage          `json:"endpoints"`
	Host            string                     `json:"host"`
	Port            int32                      `json:"port"`
	Protocols       map[string]string          `json:"protocols"` // by listener; if it is missing, it has the listener's name
	JMXPort         *int32                     `json:"jmx_port"`
	Rack            *string                    `json:"rack"`
	Features        map[string]json.RawMessage `json:"features"`
	TopicID         *string                    `json:"topic_id"`
	Partitions      map[string]layoutReplicas  `json:"partitions"`
	Leader          int32                      `json:"leader"`
	LeaderEpoch     int32                      `json:"leader_epoch"`
	ISR             []int32                    `json:"isr"`
	ControllerEpoch int32                      `json:"controller_epoch"`
	Recovery        string                     `json:"recovery"`
	Broker          int32                      `json:"broker"`
	EntityPath      string                     `json:"entity_path"`
	ID              string                     `json:"id"`
	First           int64                      `json:"first"`
	Last            int64                      `json:"last"`
	Size            int32                      `json:"size"`
	Status          string                     `json:"status"`
	Type            string                     `json:"type"`
	Name            string                     `json:"name"`
	Pattern         string                     `json:"pattern"`
}

type layoutReplicas struct {
	Replicas []int32 `json:"replicas"`
	Adding   []int32 `json:"adding"`
	Removing []int32 `json:"removing"`
}

func (value *layoutValue) state() model.LeaderIsrAndControllerEpoch {
	l := model.LeaderIsrAndControllerEpoch{ControllerEpoch: value.ControllerEpoch}
	l.Leader = value.Leader
	l.LeaderEpoch = value.LeaderEpoch
	l.ISR = engine.NonNil(value.ISR)
	if value.Recovery == "RECOVERING" {
		l.Recovery = model.Recovering
	}
	return l
}

func (value *layoutValue) topic(t *testing.T) model.TopicAssignment {
	var out model.TopicAssignment
	if value.TopicID != nil {
		id, err := model.ParseUuid(*value.TopicID)
		if err != nil {
			t.Fatal(err)
		}
		out.ID = id
	}

	for key, p := range value.Partitions {
		n, err := strconv.Atoi(key)
		if err != nil {
			t.Fatal(err)
		}
		out.Partitions = append(out.Partitions, model.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment(p),
		})
	}
	slices.SortFunc(out.Partitions, func(a, b model.PartitionAssignment) int { return int(a.Partition - b.Partition) })
	return out
}

func (value *layoutValue) broker(t *testing.T) *model.Broker {
	b := &model.Broker{ID: 1}
	for _, raw := range value.Endpoints {
		var text string
		if json.Unmarshal(raw, &text) == nil { // LISTENER://host:port
			listener, address, _ := strings.Cut(text, "://")
			host, port, err := net.SplitHostPort(address)
			if err != nil {
				t.Fatal(err)
			}
			n, err := strconv.Atoi(port)
			if err != nil {
				t.Fatal(err)
			}
			protocol := cmp.Or(value.Protocols[listener], listener)
			b.Endpoints = append(b.Endpoints, model.Endpoint{
				Listener: listener,
				Protocol: protocol,
				Host:     host,
				Port:     int32(n),
			})
			continue
		}
		var e model.Endpoint
		unmarshal(t, raw, &e)
		b.Endpoints = append(b.Endpoints, e)
	}
	if value.Rack != nil {
		b.Rack = *value.Rack
	}

	for name, raw := range value.Features {
		var r [2]int16
		unmarshal(t, raw, &r)
		if b.Features == nil {
			b.Features = map[string]model.VersionRange{}
		}
		b.Features[name] = model.VersionRange{Min: r[0], Max: r[1]}
	}
	return b
}

func (value *layoutValue) finalized(t *testing.T) model.FinalizedFeatures {
	f := model.FinalizedFeatures{Version: value.Version, Features: map[string]int16{}}
	if value.Status == "enabled" {
		f.Status = model.FeaturesEnabled
	}

	for name, raw := range value.Features {
		var level int16
		unmarshal(t, raw, &level)
		f.Features[name] = level
	}
	return f
}

// reassignments reads {"topic-partition": [ids]} and sorts by partition.
func reassignments(t *testing.T, raw json.RawMessage) []model.PartitionReassignment {
	var m map[string][]int32
	unmarshal(t, raw, &m)
	out := []model.PartitionReassignment{}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, model.PartitionReassignment{TopicPartition: tp, Replicas: m[name]})
	}
	return out
}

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

func unmarshal(t *testing.T, raw json.RawMessage, v any) {
	t.Helper()
	if err := json.Unmarshal(raw, v); err != nil {
		t.Fatalf("%s: %v", raw, err)
	}
}
