package znode

import (
	"encoding/json"
	"os"
	"strconv"
	"testing"
)

// The recorded znodes were written by real Kafka clusters (2.4.1, 2.8.2, 3.4.1 and 3.9.2). Decoding
// and encoding them must reproduce their exact bytes.
func TestRecordedZnodes(t *testing.T) {
	text, err := os.ReadFile("testdata/recorded_znodes.json")
	if err != nil {
		t.Fatal(err)
	}
	var znodes []struct{ Release, Path, Data string }
	if err := json.Unmarshal(text, &znodes); err != nil {
		t.Fatal(err)
	}

	recorded := map[Kind]bool{}
	for _, znode := range znodes {
		kind := ParsePath(znode.Path).Kind
		recorded[kind] = true

		got, err := reencode(kind, znode.Path, []byte(znode.Data))
		if err != nil {
			t.Errorf("Kafka %s: %v", znode.Release, err)
		} else if string(got) != znode.Data {
			t.Errorf("Kafka %s, %s:\n got %s\nwant %s", znode.Release, znode.Path, got, znode.Data)
		}
	}

	wantKinds := []Kind{
		ControllerKind, ControllerEpochKind, BrokerKind, TopicKind, PartitionStateKind,
		ConfigEntityKind, ClusterIDKind, FeatureKind, ProducerIDBlockKind,
	}
	for _, kind := range wantKinds {
		if !recorded[kind] {
			t.Errorf("the recording has no znode of kind %v", kind)
		}
	}
}

// reencode decodes a znode and encodes it again in the same format version.
func reencode(kind Kind, path string, data []byte) ([]byte, error) {
	switch kind {
	case ControllerKind:
		reg, err := DecodeControllerRegistration(path, data)
		millis, _ := strconv.ParseInt(reg.Timestamp, 10, 64)
		return EncodeController(reg.Version, reg.Broker, millis, reg.KRaftEpoch), err
	case ControllerEpochKind:
		epoch, err := DecodeControllerEpoch(path, data)
		return EncodeControllerEpoch(epoch), err
	case BrokerKind:
		reg, err := DecodeBroker(path, data)
		millis, _ := strconv.ParseInt(reg.Timestamp, 10, 64)
		return EncodeBroker(&reg.Broker, reg.Version, reg.JMXPort, millis), err
	case TopicKind:
		topic, _, err := DecodeTopic(path, data)
		if topic.Version == 2 {
			return EncodeTopicV2(topic), err
		}
		return EncodeTopic(topic), err
	case PartitionStateKind:
		state, _, err := DecodePartitionState(path, data)
		return EncodePartitionState(state), err
	case ConfigEntityKind:
		config, err := DecodeConfig(path, data)
		return EncodeConfig(config), err
	case ClusterIDKind:
		id, err := DecodeClusterID(path, data)
		return EncodeClusterID(id), err
	case FeatureKind:
		features, err := DecodeFeatures(path, data)
		return EncodeFeatures(features), err
	case ProducerIDBlockKind:
		block, err := DecodeProducerIDBlock(path, data)
		return EncodeProducerIDBlock(block), err
	}
	return nil, &DecodeError{Path: path, Reason: "no codec for a " + kind.String()}
}
