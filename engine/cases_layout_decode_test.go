package engine_test

import (
	"encoding/json"
	"errors"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file checks that package znode decodes znodes exactly as Kafka does. cases_layout_test.go loads the cases.

// A decodeCase names a type of znode, and gives the outcome of decoding some data:
//
//	"znode": "controller_epoch", "path": "/controller_epoch", "payload": "0", "expect": {"value": {"epoch": 0}}
type decodeCase struct {
	Znode   string  `json:"znode"`
	Path    string  `json:"path"`
	Payload *string `json:"payload"` // nil if the znode has no data
	Reader  string  `json:"reader"`  // selects the decoder, if the znode has two

	// A case expects one of three outcomes.
	Expect struct {
		Value  json.RawMessage      `json:"value"`  // see cases_layout_values_test.go
		Absent bool                 `json:"absent"` // the decoder finds no value, but doesn't fail
		Error  znode.DecodeCategory `json:"error"`
	} `json:"expect"`

	// ControllerReadsAs is {} if the controller ignores the error, and uses an empty value instead.
	ControllerReadsAs json.RawMessage `json:"controller_reads_as"`
}

func (c *decodeCase) check(t *testing.T) {
	var data []byte
	if c.Payload != nil {
		data = []byte(*c.Payload)
	}

	result := c.decode(t, data)

	switch {
	case c.Expect.Error != "":
		c.checkError(t, result.err)
	case result.err != nil:
		t.Errorf("decoding failed: %v", result.err)
	case c.Expect.Absent:
		wantEqual(t, "the decoder found no value", result.absent, true)
	default:
		wantEqual(t, "the decoder found no value", result.absent, false)
		result.checkValue()
	}
	if c.Znode == "controller" && c.Reader != "registration" {
		checkControllerDecodersAgree(t, c.Path, data)
	}
}

func (c *decodeCase) checkError(t *testing.T, err error) {
	var decodeErr *znode.DecodeError
	if !errors.As(err, &decodeErr) {
		t.Fatalf("got the error %v, want a DecodeError of category %s", err, c.Expect.Error)
	}
	wantEqual(t, "category of the error", decodeErr.Category, c.Expect.Error)
	wantEqual(t, "path of the error", decodeErr.Path, c.Path)
	wantContains(t, "message of the error", decodeErr.Error(), c.Path)
	readsAsEmpty := string(c.ControllerReadsAs) == "{}"
	wantEqual(t, "the controller ignores the error", decodeErr.Ignored, readsAsEmpty)
}

// A decodeResult is the outcome of a decoder.
type decodeResult struct {
	err        error
	absent     bool   // the decoder found no value, which only some decoders can report
	checkValue func() // compares the decoded value with the case's, which must have one
}

// decode passes data to the decoder for the case's type of znode.
func (c *decodeCase) decode(t *testing.T, data []byte) decodeResult {
	switch c.Znode {
	case "controller":
		return c.decodeController(t, data)
	case "controller_epoch":
		epoch, err := znode.DecodeControllerEpoch(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "epoch", epoch, c.want(t).Epoch)
		}}
	case "broker":
		registration, err := znode.DecodeBroker(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			want := c.want(t)
			wantEqual(t, "broker", comparableBroker(registration.Broker), comparableBroker(*want.broker(t)))
			if want.JMXPort != nil {
				wantEqual(t, "JMX port", registration.JMXPort, *want.JMXPort)
			}
		}}
	case "topic":
		topic, _, err := znode.DecodeTopic(c.Path, data) // invalid JSON is a topic without partitions
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "topic", comparableTopic(topic), comparableTopic(c.want(t).topic(t)))
		}}
	case "state":
		state, found, err := znode.DecodePartitionState(c.Path, data)
		state.ISR = engine.NonNil(state.ISR)
		return decodeResult{err: err, absent: !found, checkValue: func() {
			wantEqual(t, "state", state, c.want(t).state())
		}}
	case "isr_change":
		tps, err := znode.DecodeIsrChange(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "partitions", engine.NonNil(tps), partitionNames(t, c.Expect.Value))
		}}
	case "preferred_replica_election":
		tps, err := znode.DecodePreferredReplicaElection(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "partitions", engine.NonNil(tps), partitionNames(t, c.Expect.Value))
		}}
	case "log_dir_event":
		broker, found, err := znode.DecodeLogDirEvent(c.Path, data)
		return decodeResult{err: err, absent: !found, checkValue: func() {
			wantEqual(t, "broker", broker, c.want(t).Broker)
		}}
	case "reassign_partitions":
		list, err := znode.DecodeReassignPartitions(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "reassignments", engine.NonNil(list), reassignments(t, c.Expect.Value))
		}}
	case "config":
		settings, err := znode.DecodeConfig(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "settings", settings, configSettings(t, c.Expect.Value))
		}}
	case "config_change":
		change, found, err := znode.DecodeConfigChange(c.Path, data)
		return decodeResult{err: err, absent: !found, checkValue: func() {
			wantEqual(t, "entity path", change.EntityPath, c.want(t).EntityPath)
		}}
	case "cluster_id":
		id, err := znode.DecodeClusterID(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "cluster ID", id, c.want(t).ID)
		}}
	case "producer_id_block":
		block, err := znode.DecodeProducerIDBlock(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "block", block, c.want(t).producerIDBlock())
			wantEqual(t, "last ID of the block", block.Last(), c.want(t).Last)
		}}
	case "feature":
		features, err := znode.DecodeFeatures(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "features", features, c.want(t).finalized(t))
		}}
	}
	t.Fatalf("no decoder for %q", c.Znode)
	return decodeResult{}
}

// want returns the case's expected value, for the types of znodes whose value is an object with fixed keys.
func (c *decodeCase) want(t *testing.T) *layoutValue { return parseLayoutValue(t, c.Expect.Value) }

// decodeController decodes /controller, which has two decoders: one for the whole registration, and one for the
// broker ID alone.
func (c *decodeCase) decodeController(t *testing.T, data []byte) decodeResult {
	if c.Reader == "registration" {
		registration, err := znode.DecodeControllerRegistration(c.Path, data)
		return decodeResult{err: err, checkValue: func() {
			wantEqual(t, "controller", registration.Broker, c.want(t).BrokerID)
		}}
	}

	id, found, err := znode.DecodeController(c.Path, data)
	return decodeResult{err: err, absent: !found, checkValue: func() {
		wantEqual(t, "controller", id, c.want(t).BrokerID)
	}}
}

// checkControllerDecodersAgree checks that whenever /controller has a broker ID, its registration has the same.
func checkControllerDecodersAgree(t *testing.T, path string, data []byte) {
	id, found, err := znode.DecodeController(path, data)
	if err != nil || !found {
		return
	}
	registration, err := znode.DecodeControllerRegistration(path, data)
	wantEqual(t, "error of DecodeControllerRegistration", err, nil)
	wantEqual(t, "broker in the registration", registration.Broker, id)
}

// comparableBroker removes the differences between nil and empty collections.
func comparableBroker(broker model.Broker) model.Broker {
	broker.Endpoints = engine.NonNil(broker.Endpoints)
	if len(broker.Features) == 0 {
		broker.Features = nil
	}
	return broker
}

// comparableTopic does the same for a topic. It also drops the format version, which Kafka never reads.
func comparableTopic(topic znode.TopicAssignment) znode.TopicAssignment {
	result := znode.TopicAssignment{ID: topic.ID}
	for _, partition := range topic.Partitions {
		partition.Replicas = engine.NonNil(partition.Replicas)
		partition.Adding = engine.NonNil(partition.Adding)
		partition.Removing = engine.NonNil(partition.Removing)
		result.Partitions = append(result.Partitions, partition)
	}
	return result
}
