package drill

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/model/znode"
)

// noBroker is the ID of a missing leader or controller.
const noBroker int32 = -1

// A zkState is the state of a cluster according to ZooKeeper.
type zkState struct {
	controller int32
	live       []int32                      // the registered brokers
	deleting   []string                     // the topics with a pending deletion request
	configs    map[string]map[string]string // by topic

	// These omit the topics in deleting.
	topics     []string
	partitions map[model.TopicPartition]partitionState
}

type partitionState struct {
	replicas []int32
	leader   int32
	isr      []int32 // sorted; nil if the partition has no state znode yet
}

func (p partitionState) isInSync(id int32) bool { return slices.Contains(p.isr, id) }

func (s zkState) equal(other zkState) bool { return reflect.DeepEqual(s, other) }

func (s zkState) isLive(id int32) bool { return slices.Contains(s.live, id) }

// onlyLive returns the registered brokers among ids, in the same order.
func (s zkState) onlyLive(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return !s.isLive(id) })
}

func sorted(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }

// sortedPartitions returns the keys of m in sorted order.
func sortedPartitions[V any](m map[model.TopicPartition]V) []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(m), model.TopicPartition.Compare)
}

// anyVersion makes a ZooKeeper write unconditional.
const anyVersion = -1

// A zkClient reads and writes a cluster's znodes over a connection of its own, independently of
// kstate. The paths that its methods take are relative to the chroot.
type zkClient struct {
	conn   *zk.Conn
	chroot string
}

// read returns the cluster's current state.
func (c zkClient) read() (zkState, error) {
	snapshot, err := realkafka.Snapshot(c.conn, c.chroot)
	if err != nil {
		return zkState{}, err
	}

	state := zkState{
		controller: noBroker,
		deleting:   snapshot.DeleteTopics,
		configs:    snapshot.ConfigTopics,
		partitions: map[model.TopicPartition]partitionState{},
	}
	if snapshot.Controller != nil {
		state.controller = *snapshot.Controller
	}
	for _, name := range snapshot.Brokers {
		id, _ := znode.ParseID(name)
		state.live = append(state.live, id)
	}

	for _, topic := range slices.Sorted(maps.Keys(snapshot.Topics)) {
		if slices.Contains(state.deleting, topic) {
			continue
		}
		state.topics = append(state.topics, topic)
		for partition, replicas := range snapshot.Topics[topic].Partitions {
			p := partitionState{replicas: replicas, leader: noBroker}
			if stored, found := snapshot.Partitions[topic+"-"+partition]; found && stored.Error == "" {
				p.leader = stored.Leader
				p.isr = sorted(stored.ISR)
			}
			number, _ := znode.ParseID(partition)
			state.partitions[model.TP(topic, number)] = p
		}
	}
	return state, nil
}

// write sets a znode's data, and creates the znode if necessary.
func (c zkClient) write(path string, data []byte) error {
	_, err := c.conn.Set(c.chroot+path, data, anyVersion)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = c.conn.Create(c.chroot+path, data, 0, zk.WorldACL(zk.PermAll))
	}
	return err
}

// changeConfig lets change edit the dynamic config of a topic or broker. If the result differs, it
// stores it and notifies the brokers. Kafka: AdminZkClient.changeEntityConfig.
func (c zkClient) changeConfig(entityType, name string, change func(config map[string]string)) error {
	path := znode.ConfigEntityPath(entityType, name)
	before, err := c.readConfig(path)
	if err != nil {
		return err
	}

	after := map[string]string{}
	maps.Copy(after, before)
	change(after)
	if maps.Equal(after, before) {
		return nil
	}

	if err := c.write(path, znode.EncodeConfig(after)); err != nil {
		return err
	}
	notification := znode.EncodeConfigChange(entityType + "/" + name)
	_, err = c.conn.Create(c.chroot+znode.ConfigChangePath(""), notification, zk.FlagSequence, zk.WorldACL(zk.PermAll))
	return err
}

// readConfig returns the contents of a config znode, or nil if the znode doesn't exist.
func (c zkClient) readConfig(path string) (map[string]string, error) {
	data, _, err := c.conn.Get(c.chroot + path)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return znode.DecodeConfig(path, data)
}

// remove deletes a znode and its descendants, like deleteall in zookeeper-shell.sh.
func (c zkClient) remove(path string) error {
	children, _, err := c.conn.Children(c.chroot + path)
	if err != nil {
		return err
	}
	for _, name := range children {
		if err := c.remove(path + "/" + name); err != nil {
			return err
		}
	}
	return c.conn.Delete(c.chroot+path, anyVersion)
}
