package wire

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// These tests replay request frames that Kafka 3.9.2's own classes encoded (see golden_test.go),
// and check that the server's responses equal Kafka's byte for byte. The values here mirror those
// in testdata/KafkaFrames.java.

// The server must translate each request for the controller, and the controller's reply back.
func TestControllerAPIsMatchKafka(t *testing.T) {
	apis := []struct {
		name       string
		maxVersion int16
		// exchange returns the request that the controller must get, and its reply.
		exchange func(version int16) (model.Request, model.Response)
	}{
		{"CreateTopics", 7, goldenCreateTopics},
		{"DeleteTopics", 6, goldenDeleteTopics},
		{"CreatePartitions", 3, goldenCreatePartitions},
		{"AlterPartition", 3, goldenAlterPartition},
		{"ControlledShutdown", 3, goldenControlledShutdown},
		{"AllocateProducerIds", 0, goldenAllocateProducerIDs},
		{"ElectLeaders", 2, goldenElectLeaders},
		{"AlterPartitionReassignments", 0, goldenAlterReassignments},
		{"ListPartitionReassignments", 0, goldenListReassignments},
		{"UpdateFeatures", 1, goldenUpdateFeatures},
	}
	golden := loadGoldenFrames(t)
	server := startServer(t)
	client := server.connect(t)
	clientAddress := client.conn.LocalAddr().String()

	var previousID uint64
	for _, api := range apis {
		for version := range api.maxVersion + 1 {
			name := fmt.Sprintf("%s/%d", api.name, version)
			wantRequest, controllerResponse := api.exchange(version)
			wantFrom := "admin-1@" + clientAddress
			if name == "ControlledShutdown/0" { // its header has no client ID
				wantFrom = clientAddress
			}

			client.writeFrame(golden.request(t, name))
			asked := server.nextRequest(t)
			checkEqual(t, name+" request", asked.Request, wantRequest)
			checkEqual(t, name+" request name", asked.Request.RequestName(), api.name)
			checkEqual(t, name+" sender", asked.From, wantFrom)
			if asked.ID <= previousID {
				t.Errorf("%s: got request ID %d, want more than %d", name, asked.ID, previousID)
			}
			previousID = asked.ID

			server.Reply(&model.Reply{RequestID: asked.ID, Name: api.name, Response: controllerResponse})
			if got, want := client.readFrame(), golden.response(t, name); !slices.Equal(got, want) {
				t.Errorf("%s response:\n got %x\nwant %x", name, got, want)
			}
		}
	}
}

func TestMetadataAndDescribeClusterMatchKafka(t *testing.T) {
	golden := loadGoldenFrames(t)
	client := startServer(t).connect(t)

	maxVersions := map[string]int{"Metadata": 12, "DescribeCluster": 1}
	for api, maxVersion := range maxVersions {
		for version := range maxVersion + 1 {
			name := fmt.Sprintf("%s/%d", api, version)
			client.writeFrame(golden.request(t, name))
			if got, want := client.readFrame(), golden.response(t, name); !slices.Equal(got, want) {
				t.Errorf("%s response:\n got %x\nwant %x", name, got, want)
			}
		}
	}
}

func goldenCreateTopics(version int16) (model.Request, model.Response) {
	request := &model.CreateTopics{
		Mutation:     model.Mutation{TimeoutMillis: 1500, Strict: version >= 6},
		ValidateOnly: version >= 1,
		Topics: []model.NewTopic{
			{Topic: "a", Partitions: 2, ReplicationFactor: 3, Config: map[string]string{"retention.ms": "5"}},
			{Topic: "b", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {2, 1}}, NullConfig: true},
		},
	}
	return request, &model.CreateTopicsResponse{
		ThrottleMillis: 9,
		Topics: []model.CreatedTopic{
			{Topic: "a", ID: topicIDA, Partitions: 2, ReplicationFactor: 3},
			{Topic: "b", Error: model.ErrTopicAlreadyExists, Message: "it exists", Partitions: 1, ReplicationFactor: 2},
		},
	}
}

func goldenDeleteTopics(version int16) (model.Request, model.Response) {
	existing := model.TopicOrID{Topic: "a"}
	missing := model.TopicOrID{Topic: "b"}
	missingError := model.ErrUnknownTopicOrPartition
	if version >= 6 {
		missing = model.TopicOrID{ID: topicIDB}
		missingError = model.ErrUnknownTopicID
	}

	request := &model.DeleteTopics{
		Mutation: model.Mutation{TimeoutMillis: 1500, Strict: version >= 5},
		Version:  version,
		Topics:   []model.TopicOrID{existing, missing},
	}
	return request, &model.DeleteTopicsResponse{
		ThrottleMillis: 9,
		Topics: []model.DeletedTopic{
			{TopicOrID: existing},
			{TopicOrID: missing, Error: missingError, Message: "there is none"},
		},
	}
}

func goldenCreatePartitions(version int16) (model.Request, model.Response) {
	request := &model.CreatePartitions{
		Mutation:     model.Mutation{TimeoutMillis: 1500, Strict: version >= 3},
		ValidateOnly: true,
		Topics: []model.GrownTopic{
			{Topic: "a", Count: 4},
			{Topic: "b", Count: 2, Assignment: [][]int32{{2, 1}}},
		},
	}
	failed := model.TopicResult{Topic: "b", Error: model.ErrInvalidPartitions, Message: "too few"}
	return request, &model.CreatePartitionsResponse{
		ThrottleMillis: 9,
		Topics:         []model.TopicResult{{Topic: "a"}, failed, failed},
	}
}

func goldenAlterPartition(version int16) (model.Request, model.Response) {
	entry := model.AlterPartitionEntry{
		TopicPartition: model.TP("a", 1),
		ISR:            []int32{2, 1},
		LeaderEpoch:    3,
		PartitionEpoch: 5,
	}
	if version >= 1 {
		entry.Recovery = model.Recovering
	}
	if version >= 2 { // the topic's ID replaces its name
		entry.Topic = ""
		entry.TopicID = topicIDA
	}
	request := &model.AlterPartition{
		Version:     version,
		BrokerID:    2,
		BrokerEpoch: 72,
		Partitions:  []model.AlterPartitionEntry{entry},
	}

	updated := newLeadership(model.LeaderAndIsr{Leader: 2, LeaderEpoch: 3, ISR: []int32{2, 1}, PartitionEpoch: 6})
	return request, &model.AlterPartitionResponse{Partitions: []model.AlterPartitionResult{
		{TopicPartition: model.TP("a", 1), TopicID: topicIDA, Leadership: updated},
		{TopicPartition: model.TP("a", 4), TopicID: topicIDA, Error: model.ErrFencedLeaderEpoch},
	}}
}

func goldenControlledShutdown(version int16) (model.Request, model.Response) {
	request := &model.ControlledShutdown{BrokerID: 2, BrokerEpoch: -1}
	if version >= 2 {
		request.BrokerEpoch = 72
	}
	return request, &model.ControlledShutdownResponse{Remaining: []model.TopicPartition{model.TP("a", 1)}}
}

func goldenAllocateProducerIDs(int16) (model.Request, model.Response) {
	request := &model.AllocateProducerIDs{BrokerID: 2, BrokerEpoch: 72}
	return request, &model.AllocateProducerIDsResponse{Start: 4000, Len: 1000}
}

func goldenElectLeaders(version int16) (model.Request, model.Response) {
	request := &model.ElectLeaders{
		Partitions: []model.TopicPartition{model.TP("a", 0), model.TP("a", 1), model.TP("b", 7)},
	}
	if version >= 1 {
		request.Type = model.UncleanElection
	}
	return request, &model.ElectLeadersResponse{Results: []model.ElectionResult{
		{TopicPartition: model.TP("a", 0), Leader: 1},
		{TopicPartition: model.TP("a", 1), Error: model.ErrElectionNotNeeded, Why: "not needed"},
		{TopicPartition: model.TP("b", 7), Error: model.ErrEligibleLeadersNotAvailable, Why: "nobody"},
	}}
}

func goldenAlterReassignments(int16) (model.Request, model.Response) {
	request := &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{
		{TopicPartition: model.TP("a", 0), Target: []int32{3, 1}},
		{TopicPartition: model.TP("a", 1), Cancel: true},
	}}
	return request, &model.AlterPartitionReassignmentsResponse{Partitions: []model.PartitionError{
		{TopicPartition: model.TP("a", 0)},
		{TopicPartition: model.TP("a", 1), Error: model.ErrNoReassignmentInProgress},
	}}
}

func goldenListReassignments(int16) (model.Request, model.Response) {
	request := &model.ListPartitionReassignments{Partitions: []model.TopicPartition{model.TP("a", 0), model.TP("a", 1)}}
	return request, &model.ListPartitionReassignmentsResponse{Partitions: []model.Reassignment{{
		TopicPartition:    model.TP("a", 0),
		ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{2}},
	}}}
}

func goldenUpdateFeatures(version int16) (model.Request, model.Response) {
	downgrade := model.SafeDowngrade
	if version >= 1 {
		downgrade = model.UnsafeDowngrade
	}
	request := &model.UpdateFeatures{Updates: []model.FeatureUpdate{
		{Feature: "f", MaxLevel: 2, Type: model.Upgrade},
		{Feature: "g", Type: downgrade},
	}}
	return request, &model.UpdateFeaturesResponse{Features: []model.FeatureResult{
		{Feature: "f"},
		{Feature: "g", Error: model.ErrInvalidRequest, Message: "not finalized"},
	}}
}
