package engine_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file checks that package znode encodes znodes exactly as Kafka does. cases_layout_test.go loads the cases.

// An encodeCase names a type of znode, and gives its data for a value (see cases_layout_values_test.go):
//
//	"znode": "controller_epoch", "path": "/controller_epoch", "value": {"epoch": 12}, "payload": "12"
type encodeCase struct {
	Znode   string          `json:"znode"`
	Path    string          `json:"path"`
	Value   json.RawMessage `json:"value"`
	Payload string          `json:"payload"`
}

// The encoders get this time. The cases have "<ms>" in its place.
const layoutTimestamp = 1700000000000

var timestampField = regexp.MustCompile(`"timestamp":"\d+"`)

func (c *encodeCase) check(t *testing.T) {
	if c.Znode == "acl_change" {
		c.checkACLChangePath(t)
		return
	}

	got := timestampField.ReplaceAllString(string(c.encode(t)), `"timestamp":"<ms>"`)
	if got != c.Payload {
		t.Errorf("got the payload\n%s\nwant\n%s", got, c.Payload)
	}
}

// checkACLChangePath checks where an ACL change is announced. kstate only watches for these notifications,
// so it has no encoder for them.
func (c *encodeCase) checkACLChangePath(t *testing.T) {
	watched := znode.ACLChangesPath
	if parseLayoutValue(t, c.Value).Pattern == znode.PrefixedPattern {
		watched = znode.ExtendedACLChangesPath
	}
	wantEqual(t, "parent of the notification", watched, znode.ParentPath(c.Path))
}

// encode passes the case's value to the encoder for its type of znode.
func (c *encodeCase) encode(t *testing.T) []byte {
	// These values are lists, or objects with arbitrary keys.
	switch c.Znode {
	case "isr_change":
		return znode.EncodeIsrChange(partitionNames(t, c.Value))
	case "preferred_replica_election":
		return znode.EncodePreferredReplicaElection(partitionNames(t, c.Value))
	case "reassign_partitions":
		return znode.EncodeReassignPartitions(reassignments(t, c.Value))
	case "config":
		return znode.EncodeConfig(configSettings(t, c.Value))
	}

	value := parseLayoutValue(t, c.Value)
	switch c.Znode {
	case "controller":
		return encodeLayoutController(value)
	case "controller_epoch":
		return znode.EncodeControllerEpoch(value.Epoch)
	case "broker":
		return encodeLayoutBroker(t, value)
	case "topic":
		return znode.EncodeTopic(value.topic(t))
	case "state":
		return znode.EncodePartitionState(value.state())
	case "log_dir_event":
		return znode.EncodeLogDirEvent(value.Broker)
	case "config_change":
		return znode.EncodeConfigChange(value.EntityPath)
	case "cluster_id":
		return znode.EncodeClusterID(value.ID)
	case "producer_id_block":
		return znode.EncodeProducerIDBlock(value.producerIDBlock())
	case "feature":
		return znode.EncodeFeatures(value.finalized(t))
	}
	t.Fatalf("no encoder for %q", c.Znode)
	return nil
}

func encodeLayoutController(value *layoutValue) []byte {
	const version, noKRaftEpoch = 2, -1
	if value.KRaftEpoch == nil {
		return znode.EncodeController(version, value.BrokerID, layoutTimestamp, noKRaftEpoch)
	}
	return znode.EncodeController(version, value.BrokerID, layoutTimestamp, *value.KRaftEpoch)
}

func encodeLayoutBroker(t *testing.T, value *layoutValue) []byte {
	broker := value.broker(t)
	payload := znode.EncodeBroker(broker, value.Version, *value.JMXPort, layoutTimestamp)

	// Kafka's encoder takes the top-level "host" and "port" as arguments. EncodeBroker takes them from the
	// PLAINTEXT endpoint, as a real broker does. If a case gives them without such an endpoint, insert them.
	isPlaintext := func(endpoint model.Endpoint) bool { return endpoint.Protocol == "PLAINTEXT" }
	if value.Host != "" && !slices.ContainsFunc(broker.Endpoints, isPlaintext) {
		address := fmt.Appendf(nil, `"port":%d,"host":%q`, value.Port, value.Host)
		payload = bytes.Replace(payload, []byte(`"port":-1,"host":null`), address, 1)
	}
	return payload
}
