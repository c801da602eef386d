package realkafka

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/go-zookeeper/zk"
)

// Snapshot reads the part of a Step that is in ZooKeeper. The name, the times and the
// transitions stay empty. A znode that is missing or does not contain JSON counts as
// absent, as in the recordings. Other errors are returned.
func Snapshot(conn *zk.Conn, chroot string) (Step, error) {
	r := reader{conn: conn, chroot: chroot}
	s := Step{
		Topics:       map[string]Topic{},
		Partitions:   map[string]Partition{},
		ConfigTopics: map[string]map[string]string{},
	}

	s.Brokers = r.list("/brokers/ids")
	s.DeleteTopics = r.list("/admin/delete_topics")
	r.decode("/admin/reassign_partitions", &s.Reassign)
	r.decode("/admin/preferred_replica_election", &s.Preferred)

	r.decode("/controller_epoch", &s.ControllerEpoch)
	var controller struct {
		ID *int32 `json:"brokerid"`
	}
	r.decode("/controller", &controller)
	s.Controller = controller.ID

	for _, name := range r.list("/brokers/topics") {
		var topic Topic
		r.decode("/brokers/topics/"+name, &topic)
		s.Topics[name] = topic
		r.readPartitions(name, s.Partitions)
	}

	for _, topic := range r.list("/config/topics") {
		var c struct {
			Config map[string]string `json:"config"`
		}
		r.decode("/config/topics/"+topic, &c)
		s.ConfigTopics[topic] = c.Config
	}
	return s, r.err
}

// ReadTree reads all znodes under the chroot, by path without the chroot. The tree can
// change meanwhile: a znode that is deleted before it is read is left out.
func ReadTree(conn *zk.Conn, chroot string) (map[string]Znode, error) {
	r := reader{conn: conn, chroot: chroot}
	tree := map[string]Znode{}
	r.readTree("", tree)
	return tree, r.err
}

// A reader reads znodes below a chroot. It keeps the first error other than a missing znode, and
// finds nothing from then on.
type reader struct {
	conn   *zk.Conn
	chroot string
	err    error
}

func (r *reader) get(path string) (data []byte, stat *zk.Stat, found bool) {
	if r.err != nil {
		return nil, nil, false
	}
	data, stat, err := r.conn.Get(r.chroot + path)
	if ignoreNoNode(err) != nil {
		r.err = fmt.Errorf("read %s%s: %w", r.chroot, path, err)
	}
	return data, stat, err == nil
}

// list returns the children sorted by name, or nil if the znode does not exist.
func (r *reader) list(path string) []string {
	if r.err != nil {
		return nil
	}
	names, _, err := r.conn.Children(r.chroot + path)
	if ignoreNoNode(err) != nil {
		r.err = fmt.Errorf("list %s%s: %w", r.chroot, path, err)
	}
	if err != nil {
		return nil
	}
	slices.Sort(names)
	return append([]string{}, names...) // not nil, even without children
}

// decode reads a znode's JSON into v. If the znode is missing or its JSON does not fit, v
// does not change.
func (r *reader) decode(path string, v any) {
	if data, _, ok := r.get(path); ok {
		_ = json.Unmarshal(data, v)
	}
}

// readPartitions adds the state of each of a topic's partitions to into.
func (r *reader) readPartitions(topic string, into map[string]Partition) {
	parent := "/brokers/topics/" + topic + "/partitions"
	for _, number := range r.list(parent) {
		if _, err := strconv.Atoi(number); err == nil {
			into[topic+"-"+number] = r.readState(parent + "/" + number + "/state")
		}
	}
}

func (r *reader) readState(path string) Partition {
	data, stat, found := r.get(path)
	if !found {
		return Partition{Error: "NoNodeError"}
	}
	var partition Partition
	if err := json.Unmarshal(data, &partition); err != nil {
		return Partition{Error: err.Error()}
	}
	partition.ZKVersion = stat.Version
	return partition
}

// readTree adds the znode at path and its descendants to into. The chroot's own path is "".
func (r *reader) readTree(path string, into map[string]Znode) {
	data, stat, found := r.get(path)
	if !found {
		return
	}
	into[cmp.Or(path, "/")] = Znode{
		Data:      string(data),
		Ephemeral: stat.EphemeralOwner != 0,
		Version:   stat.Version,
		CZxid:     stat.Czxid,
	}
	for _, child := range r.list(path) {
		r.readTree(path+"/"+child, into)
	}
}
