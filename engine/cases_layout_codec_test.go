package engine_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// This file checks that package model encodes and decodes znodes exactly as Kafka does. Each
// layoutCase (see cases_layout_test.go) names a type of znode, and pairs a "payload", which is the
// znode's data, with a "value", which describes its meaning (see cases_layout_values_test.go).

// The encoders get this time. The cases have "<ms>" in its place.
const layoutTimestamp = 1700000000000

var timestampField = regexp.MustCompile(`"timestamp":"\d+"`)

func checkLayoutEncode(t *testing.T, c layoutCase) {
	payload := string(encodeLayout(t, c))

	got := timestampField.ReplaceAllString(payload, `"timestamp":"<ms>"`)
	if got != *c.Payload {
		t.Errorf("got the payload\n%s\nwant\n%s", got, *c.Payload)
	}
}

// encodeLayout passes the case's value to the encoder for its type of znode.
func encodeLayout(t *testing.T, c layoutCase) []byte {
	value := parseLayoutValue(t, c.Znode, c.Value)
	switch c.Znode {
	case "controller":
		const version = 2
		kraftEpoch := int32(-1)
		if value.KRaftEpoch != nil {
			kraftEpoch = *value.KRaftEpoch
		}
		return model.EncodeController(version, value.BrokerID, layoutTimestamp, kraftEpoch)
	case "controller_epoch":
		return model.EncodeControllerEpoch(value.Epoch)
	case "broker":
		return encodeLayoutBroker(t, value)
	case "topic":
		return model.EncodeTopic(value.topic(t))
	case "state":
		return model.EncodePartitionState(value.state())
	case "isr_change":
		return model.EncodeIsrChange(partitionNames(t, c.Value))
	case "preferred_replica_election":
		return model.EncodePreferredReplicaElection(partitionNames(t, c.Value))
	case "log_dir_event":
		return model.EncodeLogDirEvent(value.Broker)
	case "reassign_partitions":
		return model.EncodeReassignPartitions(reassignments(t, c.Value))
	case "config":
		return model.EncodeConfig(configSettings(t, c.Value))
	case "config_change":
		return model.EncodeConfigChange(value.EntityPath)
	case "cluster_id":
		return model.EncodeClusterID(value.ID)
	case "producer_id_block":
		size := cmp.Or(value.Size, int32(value.Last-value.First+1))
		return model.EncodeProducerIDBlock(model.ProducerIDBlock{Broker: value.Broker, First: value.First, Size: size})
	case "feature":
		return model.EncodeFeatures(value.finalized(t))
	case "acl_change":
		// The pattern type also determines where the notification goes.
		pattern := cmp.Or(value.Pattern, model.LiteralPattern)
		path := strings.Replace(model.ACLChangePath(pattern, ""), "acl_changes_", "acl_changes_<seq>", 1)
		wantEqual(t, "path of the notification", path, c.Path)
		return model.EncodeACLChange(pattern, value.Type, value.Name)
	}
	t.Fatalf("no encoder for %q", c.Znode)
	return nil
}

func encodeLayoutBroker(t *testing.T, value layoutValue) []byte {
	broker := value.broker(t)
	payload := model.EncodeBroker(broker, value.Version, *value.JMXPort, layoutTimestamp)

	// Like a real broker, EncodeBroker takes "host" and "port" from the PLAINTEXT endpoint. A case may
	// set them without such an endpoint, so patch them in.
	hasPlaintext := slices.ContainsFunc(broker.Endpoints, func(e model.Endpoint) bool { return e.Protocol == "PLAINTEXT" })
	if value.Host != "" && !hasPlaintext {
		address := fmt.Appendf(nil, `"port":%d,"host":%q`, value.Port, value.Host)
		payload = bytes.Replace(payload, []byte(`"port":-1,"host":null`), address, 1)
	}
	return payload
}

func checkLayoutDecode(t *testing.T, c layoutCase) {
	result := decodeLayout(t, c)

	if c.Expect.Error != "" {
		checkDecodeError(t, c, result.err)
		return
	}
	if result.err != nil {
		t.Fatalf("decoding failed: %v", result.err)
	}
	if result.absent != c.Expect.Absent {
		t.Fatalf("the value is absent: got %v, want %v", result.absent, c.Expect.Absent)
	}
	if !result.absent {
		wantEqual(t, "decoded value", result.got, result.want)
	}
}

func checkDecodeError(t *testing.T, c layoutCase, err error) {
	var decodeErr *model.DecodeError
	if !errors.As(err, &decodeErr) {
		t.Fatalf("got the error %v, want a DecodeError of category %s", err, c.Expect.Error)
	}
	wantEqual(t, "category of the error", decodeErr.Category, c.Expect.Error)
	wantEqual(t, "path of the error", decodeErr.Path, c.Path)
	wantContains(t, "message of the error", decodeErr.Error(), c.Path)
	wantEqual(t, "the controller ignores the error", decodeErr.Ignored, string(c.ControllerReadsAs) == "{}")
}

// A decodeResult is what a decoder returned, next to the case's expected value in the same form.
type decodeResult struct {
	got, want any
	absent    bool // the decoder found no value
	err       error
}

// decodeLayout passes the case's payload to the decoder for its type of znode. Where nil and empty
// lists mean the same, it makes both sides non-nil or formats them as text.
func decodeLayout(t *testing.T, c layoutCase) decodeResult {
	var data []byte
	if c.Payload != nil {
		data = []byte(*c.Payload)
	}
	rawWant := c.Expect.Value
	if rawWant == nil {
		rawWant = json.RawMessage("null")
	}
	want := parseLayoutValue(t, c.Znode, rawWant)

	switch c.Znode {
	case "controller":
		return decodeLayoutController(t, c, data, want.BrokerID)

	case "controller_epoch":
		epoch, err := model.DecodeControllerEpoch(c.Path, data)
		return decodeResult{got: epoch, want: want.Epoch, err: err}

	case "broker":
		registration, err := model.DecodeBroker(c.Path, data)
		if want.JMXPort == nil { // the case accepts any port
			want.JMXPort = &registration.JMXPort
		}
		got := fmt.Sprint(registration.Broker, registration.JMXPort)
		return decodeResult{got: got, want: fmt.Sprint(*want.broker(t), *want.JMXPort), err: err}

	case "topic":
		topic, _, err := model.DecodeTopic(c.Path, data) // invalid JSON is a topic without partitions
		topic.Version = 0
		return decodeResult{got: fmt.Sprint(topic), want: fmt.Sprint(want.topic(t)), err: err}

	case "state":
		state, present, err := model.DecodePartitionState(c.Path, data)
		state.ISR = engine.NonNil(state.ISR)
		return decodeResult{got: state, want: want.state(), absent: !present, err: err}

	case "isr_change":
		tps, err := model.DecodeIsrChange(c.Path, data)
		return decodeResult{got: emptyIfNil(tps), want: partitionNames(t, rawWant), err: err}

	case "preferred_replica_election":
		tps, err := model.DecodePreferredReplicaElection(c.Path, data)
		return decodeResult{got: emptyIfNil(tps), want: partitionNames(t, rawWant), err: err}

	case "log_dir_event":
		broker, present, err := model.DecodeLogDirEvent(c.Path, data)
		return decodeResult{got: broker, want: want.Broker, absent: !present, err: err}

	case "reassign_partitions":
		list, err := model.DecodeReassignPartitions(c.Path, data)
		return decodeResult{got: emptyIfNil(list), want: reassignments(t, rawWant), err: err}

	case "config":
		settings, err := model.DecodeConfig(c.Path, data)
		return decodeResult{got: settings, want: configSettings(t, rawWant), err: err}

	case "config_change":
		change, present, err := model.DecodeConfigChange(c.Path, data)
		return decodeResult{got: change.EntityPath, want: want.EntityPath, absent: !present, err: err}

	case "cluster_id":
		id, err := model.DecodeClusterID(c.Path, data)
		return decodeResult{got: id, want: want.ID, err: err}

	case "producer_id_block":
		block, err := model.DecodeProducerIDBlock(c.Path, data)
		wantBlock := model.ProducerIDBlock{Broker: want.Broker, First: want.First, Size: want.Size}
		return decodeResult{got: fmt.Sprint(block, block.Last()), want: fmt.Sprint(wantBlock, want.Last), err: err}

	case "feature":
		features, err := model.DecodeFeatures(c.Path, data)
		return decodeResult{got: features, want: want.finalized(t), err: err}
	}
	t.Fatalf("no decoder for %q", c.Znode)
	return decodeResult{}
}

// decodeLayoutController decodes /controller, which has two decoders: one for the broker ID alone and
// one for the whole registration. Whenever the first finds an ID, the second must agree.
func decodeLayoutController(t *testing.T, c layoutCase, data []byte, wantID int32) decodeResult {
	registration, registrationErr := model.DecodeControllerRegistration(c.Path, data)
	if c.Reader == "registration" {
		return decodeResult{err: registrationErr}
	}

	id, present, err := model.DecodeController(c.Path, data)
	if err == nil && present {
		wantEqual(t, "error of DecodeControllerRegistration", registrationErr, nil)
		wantEqual(t, "broker in the registration", registration.Broker, id)
	}
	return decodeResult{got: id, want: wantID, absent: !present, err: err}
}

func emptyIfNil[T any](list []T) []T { return append([]T{}, list...) }
