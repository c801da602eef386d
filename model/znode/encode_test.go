package znode

// These tests cover encodings that the recorded znodes lack. The expected texts are what Kafka 3.9.1 writes.

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestEncodersMatchKafka(t *testing.T) {
	const jmxPort, timestamp = 9, 1
	broker := &model.Broker{
		Rack:     "r",
		Features: map[string]model.VersionRange{"f": {Min: 1, Max: 3}, "b": {Min: 0, Max: 2}},
		Endpoints: []model.Endpoint{
			{Listener: "CLIENT", Protocol: "SSL", Host: "h", Port: 1},
			{Listener: "REPL", Protocol: "PLAINTEXT", Host: "::1", Port: 2},
			{Listener: "A", Protocol: "SASL_SSL", Host: "", Port: 3},
		},
	}
	reassigning := TopicAssignment{Partitions: []PartitionAssignment{
		{0, model.ReplicaAssignment{Replicas: []int32{1, 2}, Adding: []int32{1}}},
	}}

	tests := []struct {
		name string
		got  []byte
		want string
	}{
		{
			name: "broker in version 5",
			got:  EncodeBroker(broker, 5, jmxPort, timestamp),
			want: `{"features":{"b":{"min_version":0,"max_version":2},"f":{"min_version":1,"max_version":3}},` +
				`"listener_security_protocol_map":{"CLIENT":"SSL","REPL":"PLAINTEXT","A":"SASL_SSL"},` +
				`"endpoints":["CLIENT://h:1","REPL://[::1]:2","A://:3"],` +
				`"rack":"r","jmx_port":9,"port":2,"host":"::1","version":5,"timestamp":"1"}`,
		},
		{
			name: "topic without an ID",
			got:  EncodeTopic(reassigning),
			want: `{"partitions":{"0":[1,2]},"adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`,
		},
		{
			name: "topic in version 1",
			got:  EncodeTopicV1(topicOnBroker1(1)),
			want: `{"version":1,"partitions":{"0":[1]}}`,
		},
		{
			name: "config with special characters",
			got:  EncodeConfig(map[string]string{"a": "x\"\\\u0001\u001f\n/é\u007f😀", "\b\t\f\r": ""}),
			want: `{"version":1,"config":{"\b\t\f\r":"","a":"x\"\\\u0001\u001F\n/é` + "\u007f" + `\uD83D\uDE00"}}`,
		},
		{
			name: "producer ID block",
			got:  EncodeProducerIDBlock(ProducerIDBlock{Broker: 3, First: 1000, Size: 1000}),
			want: `{"version":1,"broker":3,"block_start":"1000","block_end":"1999"}`,
		},
		{
			name: "controller in version 1",
			got:  EncodeController(1, 7, 123, -1),
			want: `{"version":1,"brokerid":7,"timestamp":"123"}`,
		},
		{
			name: "preferred replica election",
			got:  EncodePreferredReplicaElection([]model.TopicPartition{model.TP("t", 1)}),
			want: `{"version":1,"partitions":[{"topic":"t","partition":1}]}`,
		},
	}
	for _, tt := range tests {
		if string(tt.got) != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.name, tt.got, tt.want)
		}
	}
}

// Kafka writes a topic's partitions in the order of a hash map, which depends on their number.
func TestEncodeTopicOrdersPartitionsLikeKafka(t *testing.T) {
	wantOrders := map[int32]string{
		12: `"11","0","1","2","3","4","5","6","7","8","9","10"`,
		30: `"22","23","24","25","26","27","28","29","10","11","12","13","14","15","16","17","18","19",` +
			`"0","1","2","3","4","5","6","7","8","9","20","21"`,
	}
	for partitions, order := range wantOrders {
		encoded := string(EncodeTopic(topicOnBroker1(partitions)))

		got := strings.ReplaceAll(encoded, ":[1]", "") // leave out the replicas
		want := `{"partitions":{` + order + `},"adding_replicas":{},"removing_replicas":{},"version":3}`
		if got != want {
			t.Errorf("%d partitions:\n got %s\nwant %s", partitions, got, want)
		}
	}
}

// topicOnBroker1 returns a topic whose partitions each have one replica, on broker 1.
func topicOnBroker1(partitions int32) TopicAssignment {
	var topic TopicAssignment
	for n := range partitions {
		assignment := model.ReplicaAssignment{Replicas: []int32{1}}
		topic.Partitions = append(topic.Partitions, PartitionAssignment{n, assignment})
	}
	return topic
}
