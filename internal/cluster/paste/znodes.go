package paste

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file turns parsed topics and brokers into the znodes that Kafka would have written for them.

// Placeholders for values that the znodes need but no paste shows.
const (
	fakeSession            = 1 // the owner of the ephemeral znodes
	brokerZnodeVersion     = 4
	controllerZnodeVersion = 1
	noJMXPort              = -1
	unnamedListener        = "UNNAMED" // the listener that kcat connected to
)

// write adds the topic's znodes to snap.
func (t *topic) write(snap *state.Snapshot, name string) {
	assignment := znode.TopicAssignment{ID: t.id}
	observers := map[int32][]int32{}
	for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
		p := t.partitions[n]
		assignment.Partitions = append(assignment.Partitions, p.PartitionAssignment)
		if p.observers != nil {
			observers[n] = p.observers
		}
		snap.Znodes.Make(znode.TopicPartitionStatePath(model.TP(name, n))).Data = p.encodeState()
	}

	snap.Znodes.Make(znode.TopicPath(name)).Data = withObservers(znode.EncodeTopic(assignment), observers)
	if t.settings != nil {
		snap.Znodes.Make(znode.TopicConfigPath(name)).Data = znode.EncodeConfig(t.settings)
	}
	if t.deleting {
		snap.Znodes.Make(znode.DeleteTopicPath(name))
	}
}

// encodeState returns the data of p's state znode. A paste shows no epochs.
func (p *partition) encodeState() []byte {
	return znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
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
		node := snap.Znodes.Make(znode.ControllerPath)
		node.Data = znode.EncodeController(controllerZnodeVersion, l.controller, 0, 0)
		node.Owner = fakeSession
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
	node := snap.Znodes.Make(znode.BrokerIDPath(b.ID))
	node.Data = znode.EncodeBroker(b, brokerZnodeVersion, noJMXPort, 0)
	node.Owner = fakeSession
}
