package broker

import (
	"fmt"
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests check how UpdateMetadata requests fill a broker's metadata cache, and what clients get
// from it. The helpers are in replicas_test.go and requests_test.go.

func TestUpdateMetadataChecksEpochs(t *testing.T) {
	tests := []struct {
		name      string
		epochs    epochs
		wantError int16
	}{
		{"older broker epoch", olderBrokerEpoch, codeStaleBrokerEpoch},
		{"broker epoch is checked before controller epoch", olderEpochs, codeStaleBrokerEpoch},
		{"older controller epoch", olderControllerEpoch, codeStaleControllerEpoch},
		{"current epochs", currentEpochs, codeNone},
		{"newer epochs", epochs{controller: controllerEpoch + 1, broker: brokerEpoch + 1}, codeNone},
		{"no broker epoch", withoutBrokerEpoch, codeNone},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newReplicas(t, 1)

			got := handle(r, tt.epochs.updateMetadata(clusterMetadata{controller: 3}))

			checkEqual(t, "error", got.top, tt.wantError)
			checkEqual(t, "cache has the new controller", r.cache.controller == 3, tt.wantError == codeNone)
		})
	}
}

// newCacheWith returns a broker and its cache, in which broker 2 is the controller, brokers 1 and 2 are
// alive, and the given partitions exist.
func newCacheWith(t *testing.T, leaders ...partitionLeader) (*Replicas, *metadataCache) {
	r := newReplicas(t, 1)
	handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: 2, live: []int32{1, 2}, leaders: leaders}))
	return r, r.cache
}

func TestMetadataCacheAppliesUpdatesIncrementally(t *testing.T) {
	u0 := model.TP("u", 0)
	r, cache := newCacheWith(t,
		partitionLeader{tp: tp0, id: topicID, leader: 1},
		partitionLeader{tp: tp1, id: topicID, leader: 2},
		partitionLeader{tp: u0, id: otherTopicID, leader: 1},
	)
	update := func(entry partitionLeader) {
		handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: 2, leaders: []partitionLeader{entry}}))
	}

	// A request without partitions replaces only the controller and the live brokers.
	handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: -7, live: []int32{3}}))
	checkEqual(t, "controller for a negative ID", cache.controller, noController)
	checkEqual(t, "broker 1 is alive", cache.isAlive(1), false)
	checkEqual(t, "broker 3 is alive", cache.isAlive(3), true)
	mustEqual(t, "partitions of t", len(cache.find("t").allPartitions()), 2)

	// LeaderDuringDelete removes a partition.
	update(partitionLeader{tp: tp0, id: topicID, leader: model.LeaderDuringDelete})
	checkEqual(t, "partitions of t after deleting t-0", len(cache.find("t").allPartitions()), 1)
	checkEqual(t, "ID of t after deleting t-0", cache.find("t").id, topicID)

	// A topic goes away with its last partition.
	update(partitionLeader{tp: tp1, id: topicID, leader: model.LeaderDuringDelete})
	checkEqual(t, "t exists after deleting t-1", cache.hasTopic("t"), false)
	checkEqual(t, "ID of t after deleting t-1", cache.find("t").topicID(), model.Uuid{})
	checkEqual(t, "u exists", cache.hasTopic("u"), true)

	// An update without a topic ID removes the cached one.
	update(partitionLeader{tp: u0, leader: 1})
	checkEqual(t, "ID of u", cache.find("u").id, model.Uuid{})
}

func TestMetadataResponseInEveryVersion(t *testing.T) {
	// Broker 3 is dead. It is a replica of both partitions, and the leader of t-1.
	_, cache := newCacheWith(t,
		partitionLeader{tp: tp0, id: topicID, leader: 1},
		partitionLeader{tp: tp1, id: topicID, leader: 3},
	)
	for version := int16(0); version <= 12; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			req := &kmsg.MetadataRequest{Version: version}
			if version == 0 {
				req.Topics = []kmsg.MetadataRequestTopic{} // version 0 asks for all topics with an empty list
			}
			req = roundTrip(t, req).(*kmsg.MetadataRequest)

			frame := appendResponse(nil, cache.metadataResponse(req, "cid", "PLAINTEXT"), 1)
			parsed, err := parseResponse(withoutLength(frame), req, 1)
			must(t, err)
			resp := parsed.(*kmsg.MetadataResponse)

			mustEqual(t, "number of brokers", len(resp.Brokers), 2)
			checkEqual(t, "port of broker 2", resp.Brokers[1].Port, 9002)
			mustEqual(t, "number of topics", len(resp.Topics), 1)
			topic := resp.Topics[0]
			checkEqual(t, "topic", *topic.Topic, "t")
			if version >= 1 {
				checkEqual(t, "controller", resp.ControllerID, 2)
			}
			if version >= 2 {
				checkEqual(t, "cluster ID", *resp.ClusterID, "cid")
			}
			if version >= 10 {
				checkEqual(t, "topic ID", topic.TopicID, topicID)
			}

			// Version 0 omits a dead replica and reports an error.
			wantError := codeNone
			wantReplicas := []int32{1, 2, 3}
			if version == 0 {
				wantError = codeReplicaNotAvailable
				wantReplicas = []int32{1, 2}
			}
			checkEqual(t, "error of t-0", topic.Partitions[0].ErrorCode, wantError)
			checkEqual(t, "replicas of t-0", topic.Partitions[0].Replicas, wantReplicas)
			checkEqual(t, "leader of t-0", topic.Partitions[0].Leader, 1)
			checkEqual(t, "error of t-1", topic.Partitions[1].ErrorCode, codeLeaderNotAvailable)
			checkEqual(t, "leader of t-1", topic.Partitions[1].Leader, model.NoLeader)
		})
	}
}

func TestMetadataResponseForSelectedTopics(t *testing.T) {
	_, cache := newCacheWith(t, partitionLeader{tp: tp0, id: topicID, leader: 1})
	tests := []struct {
		name       string
		version    int16
		topics     []kmsg.MetadataRequestTopic
		wantErrors []int16
	}{
		{
			name:       "by name",
			version:    9,
			topics:     []kmsg.MetadataRequestTopic{{Topic: new("t")}, {Topic: new("no")}, {Topic: new("bad/name")}},
			wantErrors: []int16{codeNone, codeUnknownTopicOrPartition, codeInvalidTopic},
		},
		{
			name:       "by ID",
			version:    12,
			topics:     []kmsg.MetadataRequestTopic{{TopicID: topicID}, {TopicID: otherTopicID}},
			wantErrors: []int16{codeNone, codeUnknownTopicID},
		},
		{name: "empty list", version: 9, topics: []kmsg.MetadataRequestTopic{}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			req := &kmsg.MetadataRequest{Version: tt.version, Topics: tt.topics}

			resp := cache.metadataResponse(req, "", "PLAINTEXT").(*kmsg.MetadataResponse)

			var got []int16
			for _, topic := range resp.Topics {
				got = append(got, topic.ErrorCode)
			}
			checkEqual(t, "errors of the topics", got, tt.wantErrors)
		})
	}
}

func TestMetadataResponseForListenerThatBrokersLack(t *testing.T) {
	_, cache := newCacheWith(t, partitionLeader{tp: tp0, id: topicID, leader: 1})
	wantErrorByVersion := map[int16]int16{5: codeLeaderNotAvailable, 6: codeListenerNotFound}
	for version, wantError := range wantErrorByVersion {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			req := &kmsg.MetadataRequest{Version: version}

			resp := cache.metadataResponse(req, "", "CLIENT").(*kmsg.MetadataResponse)

			checkEqual(t, "error of t-0", resp.Topics[0].Partitions[0].ErrorCode, wantError)
			checkEqual(t, "number of brokers", len(resp.Brokers), 0)
		})
	}
}
