package paste

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/model"
)

// This file turns a parsed cluster into the znodes that Kafka would have written for it.

// Placeholders for values that the znodes need but no paste shows.
const (
	fakeSession            = 1 // the owner of the ephemeral znodes
	brokerZnodeVersion     = 4
	controllerZnodeVersion = 1
	noJMXPort              = -1
	unnamedListener        = "UNNAMED" // the listener that kcat connected to
)

// result returns a snapshot of c, with messages for the user. It fails if c exceeds a size limit.
func (c *cluster) result() (*Result, error) {
	if err := limit.Znodes.Check(c.znodeCount); err != nil {
		return nil, err
	}

	snap := state.NewSnapshot("")
	var truncated []model.TopicPartition
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		t := c.topics[name]
		for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
			p := t.partitions[n]
			if err := p.checkSize(); err != nil {
				return nil, fmt.Errorf("partition %s: %w", model.TP(name, n), err)
			}
			if p.hasTruncatedReplicas() {
				truncated = append(truncated, model.TP(name, n))
			}
		}
		t.write(snap, name)
	}

	if c.brokers.isComplete() {
		c.brokers.write(snap)
	}
	snap.Config.Paste = c.coverage()
	return &Result{Snapshot: snap, Notes: c.notes(), Doubts: c.doubts(truncated)}, nil
}

// checkSize returns an error if any of p's broker lists is too long.
func (p *partition) checkSize() error {
	longest := max(len(p.Replicas), len(p.isr), len(p.Adding), len(p.Removing), len(p.observers))
	return limit.Replicas.Check(int64(longest))
}

// hasTruncatedReplicas reports whether the broker left a replica out of the list. That is the case
// if it calls a replica unavailable, although every listed replica is in sync.
func (p *partition) hasTruncatedReplicas() bool {
	return p.lacksReplica && len(model.Without(p.Replicas, p.isr)) == 0
}

// coverage returns which kinds of information the paste shows completely.
func (c *cluster) coverage() state.Paste {
	shown := state.Paste{
		Tool:       cmp.Or(c.tool, describeTool),
		Brokers:    c.brokers.isComplete(),
		Settings:   true,
		Partitions: true,
	}
	for _, t := range c.topics {
		isOnlyDeletionMark := t.deleting && len(t.partitions) == 0
		if !isOnlyDeletionMark && (t.settings == nil || t.lacksSetting) {
			shown.Settings = false
		}
		if t.partitionCount <= 0 || t.partitionCount != len(t.partitions) {
			shown.Partitions = false
		}
	}
	return shown
}

// notes returns the messages for Result.Notes.
func (c *cluster) notes() []string {
	if c.conflicts == nil {
		return nil
	}
	note := "the paste shows some partitions more than once, " +
		"so kstate uses the last entry: " + model.FirstOf(c.conflicts, maxExamples, ", ") +
		". If they were captured at the same time, one of the queried brokers has stale metadata"
	return []string{note}
}

// doubts returns the messages for Result.Doubts, given the partitions with truncated replica lists.
func (c *cluster) doubts(truncated []model.TopicPartition) []string {
	var doubts []string
	if truncated != nil {
		doubts = append(doubts, "the broker says that a replica is not available, and has left it out of the list: "+
			model.FirstOf(truncated, maxExamples, ", "))
	}

	if c.skippedCount > 0 {
		doubt := "ignored in the pasted output: " + strings.Join(c.skipped, "; ")
		if more := c.skippedCount - len(c.skipped); more > 0 {
			doubt += fmt.Sprintf("; and %d more", more)
		}
		doubts = append(doubts, doubt)
	}
	return doubts
}

// write adds the topic's znodes to snap.
func (t *topic) write(snap *state.Snapshot, name string) {
	assignment := model.TopicAssignment{ID: t.id}
	observers := map[int32][]int32{}
	for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
		p := t.partitions[n]
		assignment.Partitions = append(assignment.Partitions, p.PartitionAssignment)
		if p.observers != nil {
			observers[n] = p.observers
		}
		snap.Znodes.Make(model.TopicPartitionStatePath(model.TP(name, n))).Data = p.encodeState()
	}

	snap.Znodes.Make(model.TopicPath(name)).Data = withObservers(model.EncodeTopic(assignment), observers)
	if t.settings != nil {
		snap.Znodes.Make(model.TopicConfigPath(name)).Data = model.EncodeConfig(t.settings)
	}
	if t.deleting {
		snap.Znodes.Make(model.DeleteTopicPath(name))
	}
}

// encodeState returns the data of p's state znode. A paste shows no epochs.
func (p *partition) encodeState() []byte {
	return model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: p.leader, ISR: p.isr, LeaderEpoch: state.NoEpoch},
		ControllerEpoch: state.NoEpoch,
	})
}

// withObservers adds Confluent's "observers" field to the JSON of a topic znode, if there are any.
func withObservers(topicJSON []byte, observers map[int32][]int32) []byte {
	if len(observers) == 0 {
		return topicJSON
	}
	field, _ := json.Marshal(observers) // Encoding numbers can't fail.
	return fmt.Appendf(bytes.TrimSuffix(topicJSON, []byte("}")), `,"observers":%s}`, field)
}

// write adds the brokers' registrations to snap, and /controller if the controller is one of them.
func (l *brokerList) write(snap *state.Snapshot) {
	for id, address := range l.addresses {
		registerBroker(snap, &model.Broker{ID: id, Endpoints: parseEndpoints(address)})
	}

	if l.has(l.controller) {
		znode := snap.Znodes.Make(model.ControllerPath)
		znode.Data = model.EncodeController(controllerZnodeVersion, l.controller, 0, 0)
		znode.Owner = fakeSession
	}
}

// parseEndpoints returns the one endpoint for an address such as "kafka1:9092" or "[::1]:9092". It
// returns nil if the address is invalid.
func parseEndpoints(address string) []model.Endpoint {
	colon := strings.LastIndexByte(address, ':')
	if colon <= 0 {
		return nil
	}
	port, err := strconv.ParseUint(address[colon+1:], 10, 16)
	if err != nil {
		return nil
	}

	// Host names consist of the same characters as topic names.
	host := strings.Trim(address[:colon], "[]")
	if net.ParseIP(host) == nil && model.ValidateTopicName(host) != nil {
		return nil
	}
	return []model.Endpoint{{Listener: unnamedListener, Protocol: "PLAINTEXT", Host: host, Port: int32(port)}}
}

func registerBroker(snap *state.Snapshot, b *model.Broker) {
	znode := snap.Znodes.Make(model.BrokerIDPath(b.ID))
	znode.Data = model.EncodeBroker(b, brokerZnodeVersion, noJMXPort, 0)
	znode.Owner = fakeSession
}
