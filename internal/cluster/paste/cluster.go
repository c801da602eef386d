package paste

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/model"
)

// A cluster accumulates the topics and brokers parsed from pasted output, whichever tool printed it.
type cluster struct {
	tool   string
	topics map[string]*topic

	brokers     map[int32]string // their addresses; nil if no list has begun
	brokerCount int              // that the list announces
	controller  int32

	changed  []string // the partitions that it shows twice, and how they differ
	skipped  []string // the first few
	nSkipped int
	znodes   int64 // that its topics and partitions make
}

type topic struct {
	id             model.Uuid
	partitionCount int               // of its partitions; 0 if it is not shown
	settings       map[string]string // nil if they are not shown
	lacksSetting   bool              // one of them is left out
	deleting       bool
	partitions     map[int32]partition
}

type partition struct {
	model.PartitionAssignment
	leader         int32
	isr, observers []int32
	lacksReplica   bool
}

// named is how many partitions or lines a note names.
const named = 3

func newCluster() *cluster { return &cluster{topics: map[string]*topic{}, controller: model.NoLeader} }

func (c *cluster) skip(format string, args ...any) {
	if c.nSkipped++; len(c.skipped) < named {
		c.skipped = append(c.skipped, fmt.Sprintf(format, args...))
	}
}

func (c *cluster) skipPartition(line int) {
	c.skip("line %d is cut off, or has no partition that kstate can read", line)
}

// ensureTopic returns the topic with the given name, adding it if necessary. It returns nil if name
// is not a valid znode name or is too long.
func (c *cluster) ensureTopic(name string) *topic {
	if c.topics[name] == nil && name != "" && len(name) <= longestName && !strings.Contains(name, "/") && model.CheckPath(model.TopicPath(name)) == nil {
		c.znodes += 2
		c.topics[strings.Clone(name)] = &topic{partitions: map[int32]partition{}}
	}
	return c.topics[name]
}

// longestName is that of a directory; Kafka allows a little less.
const longestName = 255

// applyState updates p from the partition state shown by "kstate topics describe". The state is "" in the
// output of other tools. It returns false if the state means that the leader and ISR are unknown.
func (p *partition) applyState(word string) bool {
	if word == model.OfflinePartition.String() { // the state znode may name one that is down
		p.leader = model.NoLeader
	}
	return word != state.UnknownState && word != state.UnreadablePartition
}

func (c *cluster) putPartition(name string, p partition) bool {
	if p.Partition < 0 || p.leader < model.NoLeader || c.ensureTopic(name) == nil {
		return false
	}
	t := c.topics[name]
	earlier, shown := t.partitions[p.Partition]
	if !shown {
		c.znodes += 2
	} else if !reflect.DeepEqual(earlier, p) {
		c.changed = append(c.changed, model.TP(name, p.Partition).String()+difference(&earlier, &p))
	}
	if _, listed := c.brokers[p.leader]; shown && p.leader != earlier.leader && p.leader != model.NoLeader && !listed {
		c.brokerCount = 0 // the list of brokers is as outdated as the earlier leader
	}
	t.partitions[p.Partition] = p
	return true
}

func difference(earlier, later *partition) string {
	switch {
	case earlier.leader != later.leader:
		return fmt.Sprintf(" (leader %s, then %s)", model.LeaderName(earlier.leader), model.LeaderName(later.leader))
	case !slices.Equal(earlier.isr, later.isr):
		return fmt.Sprintf(" (ISR %s, then %s)", model.IDsOrNone(earlier.isr), model.IDsOrNone(later.isr))
	}
	return ""
}

func (c *cluster) beginBrokers(n int) {
	c.tool, c.brokers, c.brokerCount, c.controller = kcatTool, map[int32]string{}, n, model.NoLeader
}

// listsBrokers reports whether the paste has a complete list of brokers. A broker that is missing
// from an incomplete list isn't necessarily down.
func (c *cluster) listsBrokers() bool { return c.brokerCount > 0 && len(c.brokers) == c.brokerCount }

func (c *cluster) result() (*Result, error) {
	if err := limit.Znodes.Check(c.znodes); err != nil {
		return nil, err
	}
	snap := state.NewSnapshot("")
	shown := state.Paste{Tool: cmp.Or(c.tool, describeTool), Brokers: c.listsBrokers(), Settings: true, Partitions: true}
	var short []model.TopicPartition
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		t := c.topics[name]
		if onlyMarked := t.deleting && len(t.partitions) == 0; !onlyMarked {
			shown.Settings = shown.Settings && t.settings != nil && !t.lacksSetting
		}
		shown.Partitions = shown.Partitions && t.partitionCount > 0 && t.partitionCount == len(t.partitions)
		for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
			p := t.partitions[n]
			if err := limit.Replicas.Check(int64(max(len(p.Replicas), len(p.isr), len(p.Adding), len(p.Removing), len(p.observers)))); err != nil {
				return nil, fmt.Errorf("partition %s: %w", model.TP(name, n), err)
			}
			if p.lacksReplica && len(model.Without(p.Replicas, p.isr)) == 0 {
				short = append(short, model.TP(name, n))
			}
		}
		t.write(snap, name)
	}
	if snap.Config.Paste = shown; shown.Brokers {
		c.writeBrokers(snap)
	}
	r := &Result{Snapshot: snap}
	if c.changed != nil {
		r.Notes = append(r.Notes, "the paste shows some partitions more than once, "+
			"so kstate uses the last entry: "+model.FirstOf(c.changed, named, ", ")+
			". If they were captured at the same time, one of the queried brokers has stale metadata")
	}
	if short != nil {
		r.Doubts = append(r.Doubts, "the broker says that a replica is not available, and has left it out of the list: "+model.FirstOf(short, named, ", "))
	}
	if c.nSkipped > 0 {
		doubt := "ignored in the pasted output: " + strings.Join(c.skipped, "; ")
		if more := c.nSkipped - len(c.skipped); more > 0 {
			doubt += fmt.Sprintf("; and %d more", more)
		}
		r.Doubts = append(r.Doubts, doubt)
	}
	return r, nil
}

// write adds the topic's znodes to snap.
func (t *topic) write(snap *state.Snapshot, name string) {
	assignment, observers := model.TopicAssignment{ID: t.id}, map[int32][]int32{}
	for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
		p := t.partitions[n]
		if assignment.Partitions = append(assignment.Partitions, p.PartitionAssignment); p.observers != nil {
			observers[n] = p.observers
		}
		snap.Znodes.Make(model.TopicPartitionStatePath(model.TP(name, n))).Data = model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
			LeaderAndIsr: model.LeaderAndIsr{Leader: p.leader, ISR: p.isr, LeaderEpoch: state.NoEpoch}, ControllerEpoch: state.NoEpoch})
	}
	data := model.EncodeTopic(assignment)
	if len(observers) > 0 { // Confluent's field
		list, _ := json.Marshal(observers) // numbers always encode
		data = fmt.Appendf(bytes.TrimSuffix(data, []byte("}")), `,"observers":%s}`, list)
	}
	snap.Znodes.Make(model.TopicPath(name)).Data = data
	if t.settings != nil {
		snap.Znodes.Make(model.TopicConfigPath(name)).Data = model.EncodeConfig(t.settings)
	}
	if t.deleting {
		snap.Znodes.Make(model.DeleteTopicPath(name))
	}
}

// unnamedListener stands for the listener at which kcat has asked.
const unnamedListener = "UNNAMED"

func (c *cluster) writeBrokers(snap *state.Snapshot) {
	for id, address := range c.brokers {
		b := model.Broker{ID: id}
		if i := strings.LastIndexByte(address, ':'); i > 0 {
			host := strings.Trim(address[:i], "[]")
			if port, err := strconv.ParseUint(address[i+1:], 10, 16); err == nil && (net.ParseIP(host) != nil || model.ValidateTopicName(host) == nil) { // host names have the same letters
				b.Endpoints = []model.Endpoint{{Listener: unnamedListener, Protocol: "PLAINTEXT", Host: host, Port: int32(port)}}
			}
		}
		registerBroker(snap, &b)
	}
	if _, listed := c.brokers[c.controller]; listed {
		n := snap.Znodes.Make(model.ControllerPath)
		n.Data, n.Owner = model.EncodeController(1, c.controller, 0, 0), session
	}
}

const (
	session       = 1 // owns the ephemeral znodes
	brokerVersion = 4
)

func registerBroker(snap *state.Snapshot, b *model.Broker) {
	n := snap.Znodes.Make(model.BrokerIDPath(b.ID))
	n.Data, n.Owner = model.EncodeBroker(b, brokerVersion, -1, 0), session
}
