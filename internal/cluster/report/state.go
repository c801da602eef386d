package report

import (
	"bufio"
	"bytes"
	"io"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/internal/util/jsonout"
	"kstate/model"
)

// A State is the cluster summary that `kstate state` prints. It doesn't hold the long partition and
// replica lists, which WriteJSON and WriteText read directly from the cluster.
type State struct {
	Mode       string // observe for a live cluster, tree for a file
	Source     string // the address with the chroot, or the file
	Controller Controller
	Brokers    []Broker
	Counts     Counts
	Health     model.Health
	Deletion   Deletion
	Unreadable []Unreadable

	cluster *state.Cluster
}

// Controller describes the current controller. Fields are null if unknown.
type Controller struct {
	Status model.RoleState `json:"status"`
	ID     *int32          `json:"id"`
	Epoch  *int32          `json:"epoch"`
}

// A Broker describes a broker. Dead brokers are included if they still have partitions.
type Broker struct {
	ID        int32             `json:"id"`
	Epoch     *int64            `json:"epoch"`
	State     model.BrokerState `json:"state"`
	Endpoints []string          `json:"endpoints"`
	Replicas  int               `json:"replicas"`         // assigned to it
	Leads     int               `json:"leads"`            // partitions whose state znode says that it leads
	Answer    *BrokerAnswer     `json:"answer,omitempty"` // if it was asked
}

// Counts holds the number of partitions and replicas in each state.
type Counts struct {
	Partitions PartitionCounts `json:"partitions"`
	Replicas   ReplicaCounts   `json:"replicas"`
}

// PartitionCounts counts the assigned partitions by state.
type PartitionCounts struct {
	Online      int `json:"OnlinePartition"`
	Offline     int `json:"OfflinePartition"`
	New         int `json:"NewPartition"`
	NonExistent int `json:"NonExistentPartition"`
	Unreadable  int `json:"unreadable"`
	Unknown     int `json:"unknown,omitempty"` // only under a KRaft controller
}

// ReplicaCounts counts the replicas of known topics by state.
type ReplicaCounts struct {
	New                int `json:"NewReplica"`
	Online             int `json:"OnlineReplica"`
	Offline            int `json:"OfflineReplica"`
	DeletionStarted    int `json:"ReplicaDeletionStarted"`
	DeletionSuccessful int `json:"ReplicaDeletionSuccessful"`
	DeletionIneligible int `json:"ReplicaDeletionIneligible"`
	NonExistent        int `json:"NonExistentReplica"`
	Unknown            int `json:"unknown,omitempty"` // on brokers of which the source says nothing
}

// Deletion describes the topic deletion queue. Started is always empty, because only a running
// controller tracks which deletions have started.
type Deletion struct {
	Enabled    bool            `json:"enabled"`
	Queued     []string        `json:"queued"`
	Started    []string        `json:"started"`
	Ineligible []string        `json:"ineligible"`
	Topics     []TopicDeletion `json:"topics"`
}

// A TopicDeletion describes a topic that is queued for deletion. Its State is "waiting" if the
// deletion is blocked and "queued" otherwise.
type TopicDeletion struct {
	Topic             string                   `json:"topic"`
	State             string                   `json:"state"`
	IneligibleReasons []model.IneligibleReason `json:"ineligible_reasons"`
	BlockedBy         []string                 `json:"blocked_by"`
	Replicas          map[string]int           `json:"replicas"` // by state, without zeros

	blockers []state.Blocker // BlockedBy has their codes
}

// States of a deletion, as far as a tree shows them.
const (
	DeletionQueued  = "queued"
	DeletionWaiting = "waiting"
)

// Unreadable describes a znode that could not be read or decoded.
type Unreadable struct {
	Path  string `json:"path"`
	Error string `json:"error"`
}

// BuildState returns a summary of s. The caller must not modify s until the State has been written.
func BuildState(s *state.Cluster, mode, source string) *State {
	st := &State{Mode: mode, Source: source, Controller: describeController(s.Role()), Counts: countsOf(s.View()), Health: s.Health(),
		Deletion: deletionOf(s), Brokers: []Broker{}, Unreadable: []Unreadable{}, cluster: s}
	for _, b := range s.Brokers() {
		entry := Broker{ID: b.ID, State: b.State, Endpoints: b.Endpoints, Replicas: b.Replicas, Leads: b.Leads, Answer: describeAnswer(s.Answer(b.ID))}
		if s.IsRegistered(b.ID) && !s.Pasted() {
			entry.Epoch = &b.Epoch
		}
		bad, failed := s.ZnodeError(model.BrokerIDPath(b.ID))
		unparsable := failed && !bad.Refused // its replicas have a state all the same
		if b.State == model.BrokerUnknown && !unparsable {
			st.Counts.Replicas.Unknown += b.Replicas
		}
		if entry.Endpoints == nil {
			entry.Endpoints = []string{}
		}
		st.Brokers = append(st.Brokers, entry)
	}
	for _, t := range s.ZnodeErrors() {
		st.Unreadable = append(st.Unreadable, Unreadable{t.Path, t.Err})
	}
	return st
}

func describeController(c model.ControllerStatus) Controller {
	out := Controller{Status: c.Status}
	if c.Status != model.ControllerAbsent && c.Status != model.ControllerUnparsable && c.Status != model.ControllerUnstable && c.Status != model.ControllerUnknown {
		out.ID = &c.ID
	}
	if c.Epoch >= 0 {
		out.Epoch = &c.Epoch
	}
	return out
}

func countsOf(v *model.View) Counts {
	p, r := &v.PartitionCounts, &v.ReplicaCounts
	unknown := unknownPartitions(v)
	return Counts{
		PartitionCounts{p[model.OnlinePartition], p[model.OfflinePartition], p[model.NewPartition], p[model.NonExistentPartition], p[model.NoPartitionState] - unknown, unknown},
		ReplicaCounts{r[model.NewReplica], r[model.OnlineReplica], r[model.OfflineReplica], r[model.ReplicaDeletionStarted],
			r[model.ReplicaDeletionSuccessful], r[model.ReplicaDeletionIneligible], r[model.NonExistentReplica], 0},
	}
}

func unknownPartitions(v *model.View) (n int) {
	if !v.KRaft {
		return 0
	}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if p.IsUnknown() {
				n++
			}
		}
	}
	return n
}

func deletionOf(s *state.Cluster) Deletion {
	v := s.View()
	enabled, _ := s.DeletionSwitch()
	d := Deletion{Enabled: enabled, Queued: v.TopicsToBeDeleted.Slice(), Started: v.TopicsWithDeletionStarted.Slice(),
		Ineligible: v.TopicsIneligibleForDeletion.Slice(), Topics: []TopicDeletion{}}
	for _, topic := range d.Queued {
		d.Topics = append(d.Topics, topicDeletion(s, topic))
	}
	return d
}

func topicDeletion(s *state.Cluster, topic string) TopicDeletion {
	td := TopicDeletion{Topic: topic, State: DeletionQueued, IneligibleReasons: s.IneligibleReasons(topic),
		BlockedBy: s.BlockedBy(topic), blockers: s.Blockers(topic), Replicas: map[string]int{}}
	if len(td.IneligibleReasons) > 0 {
		td.State = DeletionWaiting
	} else {
		td.IneligibleReasons, td.BlockedBy = []model.IneligibleReason{}, []string{}
	}
	if t := s.View().Topic(topic); t != nil {
		for state, n := range t.ReplicaCounts {
			if n > 0 {
				td.Replicas[model.ReplicaState(state).String()] = n
			}
		}
	}
	return td
}

// WriteJSON writes the state to w as a JSON object, with one line per partition and replica.
func (st *State) WriteJSON(w io.Writer) error {
	o := &jsonStream{w: bufio.NewWriterSize(w, 1<<16)}
	o.raw("{")
	o.field("mode", st.Mode)
	o.raw(", ")
	o.field("source", st.Source)
	for _, f := range []struct {
		name string
		v    any
	}{{"controller", st.Controller}, {"brokers", st.Brokers}, {"counts", st.Counts}, {"health", st.Health}} {
		o.raw(",\n ")
		o.field(f.name, f.v)
	}
	o.arrayField("partitions", func(next func()) { st.partitions(o, next) })
	o.arrayField("replicas", func(next func()) { st.replicas(o, next) })
	o.raw(",\n ")
	o.field("deletion", st.Deletion)
	o.raw(",\n ")
	o.field("unreadable", st.Unreadable)
	if st.cluster.Pasted() {
		o.raw(",\n ")
		o.field("not_known", st.cluster.NotKnown())
	}
	o.raw("}\n")
	return o.flush()
}

func (st *State) partitions(o *jsonStream, next func()) {
	for t := range st.cluster.View().Topics() {
		topic := encodeJSON(t.Name)
		for n, p := range t.Partitions() {
			next()
			o.partition(topic, n, p, st.cluster.Why(model.TP(t.Name, n)), st.cluster.Pasted())
		}
	}
}

// partition writes one element of the "partitions" array. The topic name must already be
// JSON-encoded. Fields that come from the state znode are null if that znode is missing or invalid.
// The epochs and version are also null if the cluster was parsed from pasted output.
func (o *jsonStream) partition(topic []byte, n int32, p *model.Partition, why []string, pasted bool) {
	o.head(topic, n)
	o.raw(", ")
	o.partitionFields(p, why, pasted)
}

// partitionFields writes the remaining fields of a partition's JSON object and the closing brace.
func (o *jsonStream) partitionFields(p *model.Partition, why []string, pasted bool) {
	o.raw(`"state": "` + state.PartitionStateName(p) + `"`)
	l := p.Leadership
	if l == nil {
		o.raw(`, "leader": null, "leader_epoch": null, "isr": null`)
	} else {
		o.int(`, "leader": `, l.Leader)
		if pasted {
			o.raw(`, "leader_epoch": null`)
		} else {
			o.int(`, "leader_epoch": `, l.LeaderEpoch)
		}
		o.ints(`, "isr": `, l.ISR)
	}
	o.ints(`, "replicas": `, p.Assignment.Replicas)
	o.ints(`, "adding": `, p.Assignment.Adding)
	o.ints(`, "removing": `, p.Assignment.Removing)
	if l == nil || pasted {
		o.raw(`, "controller_epoch": null, "version": null`)
	} else {
		o.int(`, "controller_epoch": `, l.ControllerEpoch)
		o.int(`, "version": `, l.PartitionEpoch)
	}
	if len(why) > 0 {
		o.raw(", ")
		o.field("why", why)
	}
	o.raw("}")
}

func (st *State) replicas(o *jsonStream, next func()) {
	evidence := "observed"
	if st.cluster.View().Unlisted {
		evidence = "inferred"
	}
	for t := range st.cluster.View().Topics() {
		topic := encodeJSON(t.Name)
		for n, p := range t.Partitions() {
			for _, r := range p.Replicas {
				next()
				o.head(topic, n)
				o.int(`, "broker": `, r.Broker)
				if r.State == model.NoReplicaState {
					o.raw(`, "state": "` + state.UnknownState + `"}`)
					continue
				}
				o.raw(`, "state": "` + r.State.String() + `", "evidence": "` + evidence + `"}`)
			}
		}
	}
}

func (o *jsonStream) head(topic []byte, n int32) {
	o.raw(`{"topic": `)
	o.rawBytes(topic)
	o.int(`, "partition": `, n)
}

// A jsonStream writes JSON incrementally and remembers its first error.
type jsonStream struct {
	w   *bufio.Writer
	num []byte
	err error
}

func (o *jsonStream) rawBytes(b []byte) {
	if o.err == nil {
		_, o.err = o.w.Write(b)
	}
}

func (o *jsonStream) raw(s string) {
	if o.err == nil {
		_, o.err = o.w.WriteString(s)
	}
}

func (o *jsonStream) int(name string, n int32) {
	o.raw(name)
	o.num = strconv.AppendInt(o.num[:0], int64(n), 10)
	o.rawBytes(o.num)
}

func (o *jsonStream) ints(name string, list []int32) {
	o.raw(name)
	b := append(o.num[:0], '[')
	for i, n := range list {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = strconv.AppendInt(b, int64(n), 10)
	}
	o.num = append(b, ']')
	o.rawBytes(o.num)
}

func (o *jsonStream) field(name string, v any) {
	o.raw(`"` + name + `": `)
	o.rawBytes(encodeJSON(v))
}

// arrayField writes a field whose value is a JSON array. The callback must call next before writing each element.
func (o *jsonStream) arrayField(name string, each func(next func())) {
	o.raw(",\n \"" + name + `": [`)
	first := true
	each(func() {
		if !first {
			o.raw(",")
		}
		first = false
		o.raw("\n  ")
	})
	o.raw("]")
}

func (o *jsonStream) flush() error {
	if o.err == nil {
		o.err = o.w.Flush()
	}
	return o.err
}

// encodeJSON returns v encoded as a single line of JSON. It panics on error, because this package's
// types can always be encoded.
func encodeJSON(v any) []byte {
	var b bytes.Buffer
	if err := jsonout.NewEncoder(&b, jsonout.Compact).Encode(v); err != nil {
		panic("report: a value of its own does not encode: " + err.Error())
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}
