package cli

import (
	"encoding/json"
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// troubledPartitions has partitions 0 to 5 of each topic in troubledTree. Further partitions repeat them.
var troubledPartitions = []struct {
	replicas, isr []int32
	leader        int32
}{
	{replicas: []int32{1, 2}, isr: []int32{1, 2}, leader: 2}, // not the preferred leader
	{replicas: []int32{2, 3}, isr: []int32{2, 3}, leader: 2},
	{replicas: []int32{3, 4}, isr: []int32{3}, leader: 3},
	{replicas: []int32{4, 5}, isr: []int32{4}, leader: model.NoLeader},
	{replicas: []int32{5, 6}, isr: []int32{6}, leader: 6},
	{replicas: []int32{6, 1}, isr: []int32{6, 1}, leader: 6},
}

// troubledTree returns the text of a tree file with several problems at once:
//   - Of six brokers on one machine, 4 and 5 are down.
//   - Broker 1 is back in sync, but doesn't lead any partition yet.
//   - The deletion of the topic logs is stuck.
//   - One topic's name contains a right-to-left override.
func troubledTree() string {
	const (
		registration = `{"version":4,"host":"localhost","port":909%d,"jmx_port":-1,"timestamp":"1",` +
			`"endpoints":["PLAINTEXT://localhost:909%[1]d"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`
		partitionState = `{"version":1,"controller_epoch":1,"leader":%d,"leader_epoch":1,"isr":[%s]}`
	)
	var tree rawTree
	tree.addEphemeral("/controller", `{"version":1,"brokerid":2,"timestamp":"1"}`)
	tree.add("/controller_epoch", "1")
	tree.add("/admin/delete_topics/logs", "")
	for _, id := range []int32{1, 2, 3, 6} {
		tree.addEphemeral(znode.BrokerIDPath(id), fmt.Sprintf(registration, id))
	}

	for topic, partitions := range map[string]int32{"events": 72, "logs": 6, "x\u202e": 1} {
		assignment := map[int32][]int32{}
		for n := range partitions {
			partition := troubledPartitions[int(n)%len(troubledPartitions)]
			assignment[n] = partition.replicas
			path := znode.TopicPartitionStatePath(model.TP(topic, n))
			tree.add(path, fmt.Sprintf(partitionState, partition.leader, model.JoinIDs(partition.isr)))
		}
		data, _ := json.Marshal(map[string]any{"version": 1, "partitions": assignment})
		tree.add(znode.TopicPath(topic), string(data))
	}
	return tree.encode()
}
