package whatif

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Takeover is what happens when a controller takes over the tree. Memory is nil if Starts
// is false.
type Takeover struct {
	Starts bool `json:"starts"`
	// CrashLoop is set if no controller starts. It is true if one broker after the other
	// is elected and fails, and false if none is elected.
	CrashLoop  *bool  `json:"crash_loop,omitempty"`
	ErrorClass string `json:"error_class,omitempty"` // name of Kafka's exception
	Error      string `json:"error,omitempty"`
	// Assumed is what the outcome rests on, and kstate was not told.
	Assumed []string `json:"assumed,omitempty"`
	*Memory
	Requests []Request `json:"requests,omitempty"` // sent to the brokers, in order
	Steps    []*After  `json:"steps,omitempty"`
}

// Memory is what a controller remembers, and what it has changed in ZooKeeper.
type Memory struct {
	Epoch                 int32                              `json:"epoch"`
	LiveBrokers           []int32                            `json:"live_brokers"`
	ShuttingDown          []int32                            `json:"shutting_down"`
	OfflineDirs           map[string][]string                `json:"offline_dirs"` // by broker
	TopicsToBeDeleted     []string                           `json:"topics_to_be_deleted"`
	TopicsDeletionStarted []string                           `json:"topics_deletion_started"`
	TopicsIneligible      []string                           `json:"topics_ineligible"`
	Reassigning           []string                           `json:"reassigning"`
	OfflinePartitionCount int                                `json:"offline_partition_count"`
	PreferredImbalance    int                                `json:"preferred_imbalance_count"`
	Partitions            map[string]Partition               `json:"partitions"`
	Replicas              map[string]map[string]ReplicaState `json:"replicas"` // by partition, then by broker
	Znodes                Znodes                             `json:"znodes"`
}

// ReplicaState is Kafka's name of a replica's state.
type ReplicaState = string

// Partition is one partition in memory. Leader and ISR are null if its leadership is not
// known.
type Partition struct {
	State         string  `json:"state"`
	Leader        *int32  `json:"leader"`
	ISR           []int32 `json:"isr"`
	LeaderEpoch   *int32  `json:"leader_epoch,omitempty"`
	RecoveryState int8    `json:"leader_recovery_state,omitempty"`
	Replicas      []int32 `json:"replicas"`
	Adding        []int32 `json:"adding,omitempty"`
	Removing      []int32 `json:"removing,omitempty"`
}

// Znodes are the differences from the loaded tree. Paths have no chroot. The znodes of
// the controller and of brokers are left out, and changed state znodes too, since
// Partitions shows them. A topic id that the controller has drawn is "*".
type Znodes struct {
	Created []string                   `json:"created,omitempty"`
	Deleted []string                   `json:"deleted,omitempty"`
	Changed map[string]json.RawMessage `json:"changed,omitempty"`
}

// Request is one request from the controller to a broker.
type Request struct {
	Broker     int32    `json:"broker"`
	Request    string   `json:"request"`
	Partitions []string `json:"partitions"`
}

// controllerMoved is the exception of a process that finds another controller.
const controllerMoved = "ControllerMovedException"

// TakeOver is Start, and tells what the controller then remembers, and what it has sent.
func (c *Copy) TakeOver() (*Takeover, error) {
	c.keepsRequests = true
	out, err := c.Start()
	if err != nil {
		return nil, err
	}
	if out.Requests = c.requests(); out.Starts {
		out.Memory = c.memory()
	}
	return out, nil
}

// Start lets the controller get elected and take over the tree. It tells only whether that works, or why not.
func (c *Copy) Start() (*Takeover, error) {
	c.world.Push(&model.Started{Session: c.world.Session})
	if err := c.run(); err != nil {
		return nil, err
	}
	out := &Takeover{Starts: c.engine.IsActive() && c.engine.TakeoverError() == nil}
	if out.Starts {
		return out, nil
	}
	err := c.engine.TakeoverError()
	class := engine.ExceptionClass(err)
	loop := err != nil && class != controllerMoved && c.elected
	out.CrashLoop = &loop
	if !loop { // it was not elected, and waits
		err = c.failed
		class = engine.ExceptionClass(err)
	}
	if err != nil {
		out.ErrorClass, out.Error = class, err.Error()
	}
	return out, nil
}

// requests are those that were sent since the last call.
func (c *Copy) requests() []Request {
	var out []Request
	metadata := map[uint64][]string{} // by round: all brokers get the same
	for _, s := range c.world.Sent {
		r := Request{Broker: s.Broker, Request: s.Request.Kind().String()}
		switch q := s.Request.(type) {
		case *model.LeaderAndIsrRequest:
			r.Partitions = namesOf(q.Entries, func(e *model.LeaderAndIsrEntry) model.TopicPartition { return e.TopicPartition })
		case *model.UpdateMetadataRequest:
			if metadata[q.Round] == nil {
				metadata[q.Round] = namesOf(q.Entries, func(e *model.UpdateMetadataEntry) model.TopicPartition { return e.TopicPartition })
			}
			r.Partitions = metadata[q.Round]
		case *model.StopReplicaRequest:
			r.Partitions = namesOf(q.Entries, func(e *model.StopReplicaEntry) model.TopicPartition { return e.TopicPartition })
		}
		out = append(out, r)
	}
	c.world.Sent = nil
	return out
}

func namesOf[E any](entries []E, partition func(*E) model.TopicPartition) []string {
	names := make([]string, len(entries))
	for i := range entries {
		names[i] = partition(&entries[i]).String()
	}
	return names
}

func list(ids []int32) []int32 { return append([]int32{}, ids...) }

func (c *Copy) memory() *Memory {
	v := c.engine.View()
	m := &Memory{Epoch: v.Epoch, LiveBrokers: list(v.Live()), ShuttingDown: list(v.ShuttingDown()), OfflineDirs: map[string][]string{},
		TopicsToBeDeleted: v.TopicsToBeDeleted.Slice(), TopicsDeletionStarted: v.TopicsWithDeletionStarted.Slice(),
		TopicsIneligible: v.TopicsIneligibleForDeletion.Slice(), Reassigning: []string{},
		OfflinePartitionCount: v.OfflinePartitionCount, PreferredImbalance: v.PreferredReplicaImbalanceCount,
		Partitions: make(map[string]Partition, v.PartitionCount()), Replicas: make(map[string]map[string]ReplicaState, v.PartitionCount()),
		Znodes: c.differences()}
	for t := range v.Entries() {
		for n, p := range t.Entries() {
			name := model.TP(t.Name, n).String()
			if p.Reassigning {
				m.Reassigning = append(m.Reassigning, name)
			}
			for _, r := range p.Replicas {
				if r.OfflineDir {
					id := strconv.Itoa(int(r.Broker))
					m.OfflineDirs[id] = append(m.OfflineDirs[id], name)
				}
			}
			if p.Assignment != nil {
				m.Partitions[name] = partitionInMemory(p)
				m.Replicas[name] = replicas(p)
			}
		}
	}
	return m
}

func partitionInMemory(p *model.Partition) Partition {
	out := Partition{State: p.State.String(), Replicas: list(p.Assignment.Replicas), Adding: p.Assignment.Adding, Removing: p.Assignment.Removing}
	if l := p.Leadership; l != nil {
		out.Leader, out.ISR, out.RecoveryState = &l.Leader, list(l.ISR), int8(l.Recovery)
		if p.State != model.NonExistentPartition || l.Leader != model.NoLeader { // otherwise the epoch depends on an order that Kafka does not specify
			out.LeaderEpoch = &l.LeaderEpoch
		}
	}
	return out
}

func replicas(p *model.Partition) map[string]ReplicaState {
	out := map[string]ReplicaState{}
	for _, r := range p.Replicas {
		if r.State != model.NoReplicaState {
			out[strconv.Itoa(int(r.Broker))] = r.State.String()
		}
	}
	return out
}

// passedOver tells whether a znode belongs to the controller or to a broker.
func passedOver(path string) bool {
	switch path {
	case model.ControllerPath, model.ControllerEpochPath, model.FeaturePath:
		return true
	}
	return path == model.BrokerIDsPath || strings.HasPrefix(path, model.BrokerIDsPath+"/")
}

// differences compares the copy with the cluster that it was made of.
func (c *Copy) differences() Znodes {
	var z Znodes
	znodes.Diff(&c.origin.Znodes, new(c.store.Znodes()), func(now model.Znode) {
		switch was := c.origin.Znodes.Find(now.Path); {
		case passedOver(now.Path):
		case now.Missing:
			z.Deleted = append(z.Deleted, now.Path)
		case was == nil:
			z.Created = append(z.Created, now.Path)
		case bytes.Equal(was.Data, now.Data) || model.ParsePath(now.Path).Kind == model.PartitionStateZnode:
		default:
			if z.Changed == nil {
				z.Changed = map[string]json.RawMessage{}
			}
			z.Changed[now.Path] = c.shown(now.Data)
		}
	})
	slices.Sort(z.Created)
	slices.Sort(z.Deleted)
	return z
}

// shown is data as JSON, or as a JSON string if it is not valid JSON. A topic id that the
// controller has drawn becomes "*".
func (c *Copy) shown(data []byte) json.RawMessage {
	if topic, ok, err := model.DecodeTopic("", data); ok && err == nil && c.drawn[topic.ID] {
		data = bytes.Replace(data, []byte(`"`+topic.ID.String()+`"`), []byte(`"*"`), 1)
	}
	if json.Valid(data) {
		return slices.Clone(data)
	}
	text, _ := json.Marshal(string(data)) // a string always encodes
	return text
}
