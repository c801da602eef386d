package engine_test

import (
	"encoding/json"
	"errors"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// This file checks that package model decodes znodes exactly as Kafka does. cases_layout_test.go loads the cases.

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
		Error  model.DecodeCategory `json:"error"`
	} `json:"expect"`

	// ControllerReadsAs is {} if the controller ignores the error, and uses an empty value instead.
	ControllerReadsAs json.RawMessage `json:"controller_reads_as"`
}

// alwaysFound is for decoders that return either a value or an error.
const alwaysFound = true

func (c *decodeCase) check(t *testing.T) {
	var data []byte
	if c.Payload != nil {
		data = []byte(*c.Payload)
	}

	got, found, err := c.decode(t, data)

	switch {
	case c.Expect.Error != "":
		c.checkError(t, err)
	case err != nil:
		t.Errorf("decoding failed: %v", err)
	case c.Expect.Absent:
		wantEqual(t, "the decoder found a value", found, false)
	default:
		wantEqual(t, "the decoder found a value", found, true)
		wantEqual(t, "decoded value", got, c.wantValue(t))
	}
}

func (c *decodeCase) checkError(t *testing.T, err error) {
	var decodeErr *model.DecodeError
	if !errors.As(err, &decodeErr) {
		t.Fatalf("got the error %v, want a DecodeError of category %s", err, c.Expect.Error)
	}
	wantEqual(t, "category of the error", decodeErr.Category, c.Expect.Error)
	wantEqual(t, "path of the error", decodeErr.Path, c.Path)
	wantContains(t, "message of the error", decodeErr.Error(), c.Path)
	wantEqual(t, "the controller ignores the error", decodeErr.Ignored, string(c.ControllerReadsAs) == "{}")
}

// decode passes data to the decoder for the case's type of znode. It returns the value in the same form as
// wantValue, in which lists are never nil.
func (c *decodeCase) decode(t *testing.T, data []byte) (value any, found bool, err error) {
	switch c.Znode {
	case "controller":
		return c.decodeController(t, data)
	case "controller_epoch":
		epoch, err := model.DecodeControllerEpoch(c.Path, data)
		return epoch, alwaysFound, err
	case "broker":
		registration, err := model.DecodeBroker(c.Path, data)
		c.checkJMXPort(t, registration.JMXPort)
		return comparableBroker(registration.Broker), alwaysFound, err
	case "topic":
		topic, _, err := model.DecodeTopic(c.Path, data) // invalid JSON is a topic without partitions
		return comparableTopic(topic), alwaysFound, err
	case "state":
		state, found, err := model.DecodePartitionState(c.Path, data)
		state.ISR = engine.NonNil(state.ISR)
		return state, found, err
	case "isr_change":
		tps, err := model.DecodeIsrChange(c.Path, data)
		return engine.NonNil(tps), alwaysFound, err
	case "preferred_replica_election":
		tps, err := model.DecodePreferredReplicaElection(c.Path, data)
		return engine.NonNil(tps), alwaysFound, err
	case "log_dir_event":
		return model.DecodeLogDirEvent(c.Path, data)
	case "reassign_partitions":
		list, err := model.DecodeReassignPartitions(c.Path, data)
		return engine.NonNil(list), alwaysFound, err
	case "config":
		settings, err := model.DecodeConfig(c.Path, data)
		return settings, alwaysFound, err
	case "config_change":
		change, found, err := model.DecodeConfigChange(c.Path, data)
		return change.EntityPath, found, err
	case "cluster_id":
		id, err := model.DecodeClusterID(c.Path, data)
		return id, alwaysFound, err
	case "producer_id_block":
		block, err := model.DecodeProducerIDBlock(c.Path, data)
		return blockWithLastID{block, block.Last()}, alwaysFound, err
	case "feature":
		features, err := model.DecodeFeatures(c.Path, data)
		return features, alwaysFound, err
	}
	t.Fatalf("no decoder for %q", c.Znode)
	return nil, false, nil
}

// wantValue converts the case's expected value to the types of package model.
func (c *decodeCase) wantValue(t *testing.T) any {
	// These values are lists, or objects with arbitrary keys.
	switch c.Znode {
	case "isr_change", "preferred_replica_election":
		return partitionNames(t, c.Expect.Value)
	case "reassign_partitions":
		return reassignments(t, c.Expect.Value)
	case "config":
		return configSettings(t, c.Expect.Value)
	}

	value := parseLayoutValue(t, c.Expect.Value)
	switch c.Znode {
	case "controller":
		return value.BrokerID
	case "controller_epoch":
		return value.Epoch
	case "broker":
		return comparableBroker(*value.broker(t))
	case "topic":
		return comparableTopic(value.topic(t))
	case "state":
		return value.state()
	case "log_dir_event":
		return value.Broker
	case "config_change":
		return value.EntityPath
	case "cluster_id":
		return value.ID
	case "producer_id_block":
		return blockWithLastID{value.producerIDBlock(), value.Last}
	case "feature":
		return value.finalized(t)
	}
	t.Fatalf("no values for %q", c.Znode)
	return nil
}

// decodeController returns the broker ID in /controller. That znode has two decoders: one for the ID alone, and
// one for the whole registration. Whenever the first finds an ID, the second must agree.
func (c *decodeCase) decodeController(t *testing.T, data []byte) (id int32, found bool, err error) {
	registration, registrationErr := model.DecodeControllerRegistration(c.Path, data)
	if c.Reader == "registration" {
		return registration.Broker, alwaysFound, registrationErr
	}

	id, found, err = model.DecodeController(c.Path, data)
	if err == nil && found {
		wantEqual(t, "error of DecodeControllerRegistration", registrationErr, nil)
		wantEqual(t, "broker in the registration", registration.Broker, id)
	}
	return id, found, err
}

// checkJMXPort checks a broker's JMX port, if the case gives one.
func (c *decodeCase) checkJMXPort(t *testing.T, got int32) {
	if c.Expect.Value == nil {
		return
	}
	if want := parseLayoutValue(t, c.Expect.Value).JMXPort; want != nil {
		wantEqual(t, "JMX port", got, *want)
	}
}

type blockWithLastID struct {
	block model.ProducerIDBlock
	last  int64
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
func comparableTopic(topic model.TopicAssignment) model.TopicAssignment {
	result := model.TopicAssignment{ID: topic.ID}
	for _, partition := range topic.Partitions {
		partition.Replicas = engine.NonNil(partition.Replicas)
		partition.Adding = engine.NonNil(partition.Adding)
		partition.Removing = engine.NonNil(partition.Removing)
		result.Partitions = append(result.Partitions, partition)
	}
	return result
}
