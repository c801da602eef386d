package drill

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// zkClient reads and writes ZooKeeper with a client that is not kstate's.
type zkClient struct {
	conn   *zk.Conn
	chroot string
}

// zkState is what ZooKeeper shows. Its topics and partitions leave out what is being deleted.
type zkState struct {
	controller       int32
	live             []int32
	topics, deleting []string
	partitions       map[model.TopicPartition]partitionState
	configs          map[string]map[string]string // by topic
}

type partitionState struct {
	replicas []int32
	leader   int32
	isr      []int32 // sorted
}

const noBroker int32 = -1

func (t zkState) equal(other zkState) bool { return reflect.DeepEqual(t, other) }

func sorted(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }

func sortedPartitions[V any](m map[model.TopicPartition]V) []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(m), model.TopicPartition.Compare)
}

func (z zkClient) read() (zkState, error) {
	s, err := realkafka.Snapshot(z.conn, z.chroot)
	t := zkState{controller: noBroker, deleting: s.DeleteTopics, partitions: map[model.TopicPartition]partitionState{}, configs: s.ConfigTopics}
	if s.Controller != nil {
		t.controller = *s.Controller
	}
	for _, name := range s.Brokers {
		id, _ := model.ParseID(name)
		t.live = append(t.live, id)
	}
	for _, topic := range slices.Sorted(maps.Keys(s.Topics)) {
		if slices.Contains(t.deleting, topic) {
			continue
		}
		t.topics = append(t.topics, topic)
		for name, replicas := range s.Topics[topic].Partitions {
			p := partitionState{replicas: replicas, leader: noBroker}
			if state, found := s.Partitions[topic+"-"+name]; found && state.Error == "" {
				p.leader, p.isr = state.Leader, sorted(state.ISR)
			}
			number, _ := model.ParseID(name)
			t.partitions[model.TP(topic, number)] = p
		}
	}
	return t, err
}

// write sets a znode, or creates it.
func (z zkClient) write(path string, data []byte) error {
	_, err := z.conn.Set(z.chroot+path, data, -1)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = z.conn.Create(z.chroot+path, data, 0, zk.WorldACL(zk.PermAll))
	}
	return err
}

// changeConfig also announces the change. Kafka: AdminZkClient.changeEntityConfig.
func (z zkClient) changeConfig(kind, name string, change func(map[string]string)) error {
	path := model.ConfigEntityPath(kind, name)
	var before map[string]string
	data, _, err := z.conn.Get(z.chroot + path)
	if err == nil {
		before, err = model.DecodeConfig(path, data)
	}
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	settings := map[string]string{}
	maps.Copy(settings, before)
	if change(settings); maps.Equal(settings, before) {
		return nil
	}
	if err := z.write(path, model.EncodeConfig(settings)); err != nil {
		return err
	}
	_, err = z.conn.Create(z.chroot+model.ConfigChangePath(""), model.EncodeConfigChange(kind+"/"+name), zk.FlagSequence, zk.WorldACL(zk.PermAll))
	return err
}

// remove deletes a znode and all below it, as zookeeper-shell's deleteall does.
func (z zkClient) remove(path string) error {
	children, _, err := z.conn.Children(z.chroot + path)
	if err != nil {
		return err
	}
	for _, name := range children {
		if err := z.remove(path + "/" + name); err != nil {
			return err
		}
	}
	return z.conn.Delete(z.chroot+path, -1)
}
