//go:build real

package remedies_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the methods with which a repairer (see repairer_test.go) fills and reads its topic,
// and damages znodes. Znode paths are relative to the cluster's chroot.

// createTopic creates the repairer's topic and writes its first records. By default, it has one
// partition on brokers 3, 2 and 1, and keeps its records forever.
func (r *repairer) createTopic(assignment [][]int32, config map[string]string) {
	if assignment == nil {
		assignment = [][]int32{{3, 2, 1}}
	}
	if config == nil {
		config = map[string]string{"retention.ms": "-1"}
	}
	r.Cluster.CreateTopic(r.topic, assignment, config)
	r.partitions = int32(len(assignment))
	r.writeRecords()
}

// writeRecords adds records to each partition. They are all older than the default retention, so they
// are deleted if a repair loses the topic's retention.ms. A single newer one would keep their segment.
func (r *repairer) writeRecords() {
	r.T.Helper()
	const recordsPerPartition = 10
	var values []string
	for i := range recordsPerPartition * int(r.partitions) {
		values = append(values, fmt.Sprint(len(r.acked)+i))
	}

	wait.For(r.T, "writes to "+r.topic, func() bool { return r.produceOldRecords(values) == nil })
	r.acked = append(r.acked, values...)
}

func (r *repairer) produceOldRecords(values []string) error {
	const age = 30 * 24 * time.Hour
	client := r.newClient(kgo.DisableIdempotentWrite(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer client.Close()

	var records []*kgo.Record
	for i, value := range values {
		records = append(records, &kgo.Record{
			Topic:     r.topic,
			Partition: int32(i) % r.partitions,
			Key:       []byte(value),
			Value:     []byte(value),
			Timestamp: time.Now().Add(-age),
		})
	}
	ctx, cancel := context.WithTimeout(r.T.Context(), 3*time.Second)
	defer cancel()
	return client.ProduceSync(ctx, records...).FirstErr()
}

// checkRecordsKept fails the test unless every acknowledged record can be read.
func (r *repairer) checkRecordsKept() {
	consumer := r.newClient(kgo.ConsumeTopics(r.topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer consumer.Close()

	sawAll := func(seen map[string]int) bool {
		for _, value := range r.acked {
			if seen[value] == 0 {
				return false
			}
		}
		return true
	}
	realtest.Consume(clitest.TimeoutContext(r.T), r.T, consumer, sawAll)
}

// newClient returns a fresh client, which has no cached topic IDs or leader epochs.
func (r *repairer) newClient(options ...kgo.Opt) *kgo.Client {
	brokers := strings.Split(r.Cluster.Bootstrap(), ",")
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...))...)
	must(r.T, err)
	return client
}

func (r *repairer) readZnode(path string) string {
	r.T.Helper()
	data, _, err := r.Cluster.Conn.Get(r.Cluster.Chroot + path)
	must(r.T, err)
	return string(data)
}

// overwriteZnode sets a znode's data without creating a change notification.
func (r *repairer) overwriteZnode(path, data string) (original string) {
	r.T.Helper()
	original = r.readZnode(path)
	_, err := r.Cluster.Conn.Set(r.Cluster.Chroot+path, []byte(data), -1)
	must(r.T, err)
	return original
}

// recreateZnode atomically deletes and creates a znode, which leaves it persistent and at version 0.
func (r *repairer) recreateZnode(path, data string) {
	deletion := &zk.DeleteRequest{Path: r.Cluster.Chroot + path, Version: -1}
	_, err := r.Cluster.Conn.Multi(deletion, r.createRequest(path, data))
	must(r.T, err)
}

// createRequest returns the operation that creates a znode in a ZooKeeper transaction.
func (r *repairer) createRequest(path, data string) *zk.CreateRequest {
	return &zk.CreateRequest{Path: r.Cluster.Chroot + path, Data: []byte(data), Acl: zk.WorldACL(zk.PermAll)}
}

// overwriteConfig replaces the topic's config with JSON members such as `"segment.ms":"1"`.
func (r *repairer) overwriteConfig(members string) {
	r.overwriteZnode(znode.TopicConfigPath(r.topic), `{"version":1,"config":{`+members+`}}`)
}

// editTopic changes the topic's znode, and returns its original data.
func (r *repairer) editTopic(edit func(*znode.TopicAssignment)) (original string) {
	path := znode.TopicPath(r.topic)
	topic, _, err := znode.DecodeTopic(path, []byte(r.readZnode(path)))
	must(r.T, err)
	edit(&topic)
	return r.overwriteZnode(path, string(znode.EncodeTopic(topic)))
}

// putTopicZnode creates another topic, with one partition, by writing its znode. Unlike the admin API,
// that allows replicas on brokers that don't exist. replicas is a list such as "1,9".
func (r *repairer) putTopicZnode(name, replicas string) {
	r.Cluster.Put(znode.TopicPath(name), `{"version":1,"partitions":{"0":[`+replicas+`]}}`)
	r.AwaitController()
}

func (r *repairer) statePath(partition int32) string {
	return znode.TopicPartitionStatePath(model.TP(r.topic, partition))
}

// encodeState returns the data of a state znode, with the current controller epoch.
func (r *repairer) encodeState(state model.LeaderAndIsr) string {
	return fmt.Sprintf(`{"version":1,"controller_epoch":%s,"leader":%d,"leader_epoch":%d,"isr":[%s]}`,
		r.readZnode(znode.ControllerEpochPath), state.Leader, state.LeaderEpoch, model.JoinIDs(state.ISR))
}

// moveController forces a controller election, and waits until the winner has started.
func (r *repairer) moveController() {
	oldEpoch := r.readZnode(znode.ControllerEpochPath)
	r.RemoveTree(znode.ControllerPath)
	wait.For(r.T, "a new controller epoch", func() bool { return r.readZnode(znode.ControllerEpochPath) != oldEpoch })
	r.AwaitController()
}
