package znode

// These property tests encode random znodes and decode them again.
//
// The most common znodes have two decoders. A scanner, such as scanTopic, quickly reads the JSON
// that Kafka itself writes, and gives up on other text. A general decoder, such as decodeTopicSlow,
// handles the rest.

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/model"
)

func TestZnodeRoundTrips(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		state := drawStateZnode(t)
		gotState, present, err := DecodePartitionState("/s", EncodePartitionState(state))
		checkDecoded(t, "state", gotState, state, err)
		checkPresent(t, "state", present)

		topic := drawTopicZnode(t)
		gotTopic, present, err := DecodeTopic("/t", EncodeTopic(topic))
		checkDecoded(t, "topic", gotTopic, topic, err)
		checkPresent(t, "topic", present)

		partitions := rapid.SliceOfNDistinct(rapid.Custom(drawAnyPartition), 1, 5, rapid.ID).Draw(t, "list")
		gotPartitions, err := DecodeIsrChange("/i", EncodeIsrChange(partitions))
		checkDecoded(t, "ISR change", gotPartitions, partitions, err)

		var moves []PartitionReassignment
		for _, tp := range partitions {
			moves = append(moves, PartitionReassignment{TopicPartition: tp, Replicas: drawAnyBrokers(t, "target")})
		}
		gotMoves, err := DecodeReassignPartitions("/r", EncodeReassignPartitions(moves))
		checkDecoded(t, "reassignment", gotMoves, moves, err)

		config := rapid.MapOf(rapid.String(), rapid.String()).Draw(t, "config")
		gotConfig, err := DecodeConfig("/c", EncodeConfig(config))
		checkDecoded(t, "config", gotConfig, config, err)

		block := drawProducerIDBlock(t)
		gotBlock, err := DecodeProducerIDBlock("/p", EncodeProducerIDBlock(block))
		checkDecoded(t, "producer ID block", gotBlock, block, err)

		migration := drawMigration(t)
		gotMigration, err := DecodeMigration("/m", migrationJSON(migration))
		checkDecoded(t, "migration", gotMigration, migration, err)

		features := drawFeatures(t)
		gotFeatures, err := DecodeFeatures("/f", EncodeFeatures(features))
		checkDecoded(t, "features", gotFeatures, features, err)
	})
}

func TestBrokerRoundTrip(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		want := drawBrokerRegistration(t)
		want.Timestamp = "17"

		data := EncodeBroker(&want.Broker, want.Version, want.JMXPort, 17)
		got, err := DecodeBroker(BrokerIDPath(want.ID), data)

		checkDecoded(t, "broker", got, want, err)
	})
}

// drawReassignments returns a few reassignments, which may name a partition twice.
func drawReassignments(t *rapid.T) (list []PartitionReassignment) {
	for range rapid.IntRange(1, 3).Draw(t, "entries") {
		tp := model.TP(rapid.StringMatching(`[ab]`).Draw(t, "topic"), rapid.Int32Range(0, 1).Draw(t, "partition"))
		replicas := rapid.SliceOfN(rapid.Int32Range(-1, 12), 0, 3).Draw(t, "replicas")
		list = append(list, PartitionReassignment{TopicPartition: tp, Replicas: replicas})
	}
	return list
}

// If a scanner accepts a slightly corrupted text, the general decoder must read the same value.
func TestScannersAgreeWithGeneralDecoders(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		data := corrupt(t, EncodePartitionState(drawStateZnode(t)))
		var state model.LeaderIsrAndControllerEpoch
		if scanPartitionState(data, &state) {
			want, present, err := decodePartitionStateSlow("/s", data)
			checkPresent(t, string(data), present)
			checkDecoded(t, string(data), state, want, err)
		}

		data = corrupt(t, EncodeTopic(drawTopicZnode(t)))
		var topic TopicAssignment
		if scanTopic(data, &topic) {
			want, present, err := decodeTopicSlow("/t", data)
			checkPresent(t, string(data), present)
			checkDecoded(t, string(data), topic, want, err)
		}

		data = corrupt(t, EncodeReassignPartitions(drawReassignments(t)))
		if list, ok := scanReassignPartitions(data); ok {
			want, err := decodeReassignPartitionsSlow("/r", data)
			checkDecoded(t, string(data), list, want, err)
		}

		words := rapid.StringMatching(`[a-c.,:{} ]{0,3}`)
		data = corrupt(t, EncodeConfig(rapid.MapOfN(words, words, 0, 3).Draw(t, "settings")))
		config := map[string]string{}
		if scanConfig(data, config) {
			if _, err := readJSON("/c", data); err != nil {
				t.Fatalf("%q: scanned as %v, but it isn't JSON: %v", data, config, err)
			}
			want, err := decodeConfigSlow("/c", data)
			checkDecoded(t, string(data), config, want, err)
		}
	})
}

// A scanner that gave up on Kafka's own text would give correct results, but slowly.
func TestScannersAcceptKafkaFormatting(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		data := EncodePartitionState(drawStateZnode(t))
		if !scanPartitionState(data, new(model.LeaderIsrAndControllerEpoch)) {
			t.Fatalf("scanPartitionState gave up on %s", data)
		}

		data = EncodeReassignPartitions(drawReassignments(t))
		if _, ok := scanReassignPartitions(data); !ok {
			t.Fatalf("scanReassignPartitions gave up on %s", data)
		}

		data = EncodeConfig(map[string]string{"retention.ms": "1", "cleanup.policy": "compact,delete"})
		if !scanConfig(data, nil) {
			t.Fatalf("scanConfig gave up on %s", data)
		}

		topic := drawTopicZnode(t)
		for _, data := range [][]byte{EncodeTopic(topic), EncodeTopicV1(topic), EncodeTopicV2(topic)} {
			if !scanTopic(data, &topic) {
				t.Fatalf("scanTopic gave up on %s", data)
			}
		}
	})
}

func checkDecoded[T any](t *rapid.T, what string, got, want T, err error) {
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}

func checkPresent(t *rapid.T, what string, present bool) {
	if !present {
		t.Fatalf("%s: decoded as absent, want present", what)
	}
}

// drawAnyBrokers returns up to six broker IDs. Like the decoders, it returns nil for an empty list.
func drawAnyBrokers(t *rapid.T, label string) []int32 {
	ids := rapid.SliceOfN(rapid.Int32(), 0, 6).Draw(t, label)
	if len(ids) == 0 {
		return nil
	}
	return ids
}

func drawAnyPartition(t *rapid.T) model.TopicPartition {
	return model.TP(rapid.String().Draw(t, "topic"), rapid.Int32().Draw(t, "partition"))
}

func drawStateZnode(t *rapid.T) model.LeaderIsrAndControllerEpoch {
	return model.LeaderIsrAndControllerEpoch{
		ControllerEpoch: rapid.Int32().Draw(t, "controller epoch"),
		LeaderAndIsr: model.LeaderAndIsr{
			Leader:      rapid.Int32().Draw(t, "leader"),
			LeaderEpoch: rapid.Int32().Draw(t, "leader epoch"),
			ISR:         drawAnyBrokers(t, "isr"),
			Recovery:    model.RecoveryState(rapid.IntRange(0, 1).Draw(t, "recovery")),
		},
	}
}

func drawTopicZnode(t *rapid.T) TopicAssignment {
	topic := TopicAssignment{Version: 3, Partitions: []PartitionAssignment{}}
	copy(topic.ID[:], rapid.SliceOfN(rapid.Byte(), 0, 16).Draw(t, "id"))

	numbers := rapid.OneOf(rapid.Int32(), rapid.Int32Range(0, 99))
	for _, n := range rapid.SliceOfDistinct(numbers, rapid.ID).Draw(t, "partitions") {
		assignment := model.ReplicaAssignment{
			Replicas: drawAnyBrokers(t, "replicas"),
			Adding:   drawAnyBrokers(t, "adding"),
			Removing: drawAnyBrokers(t, "removing"),
		}
		topic.Partitions = append(topic.Partitions, PartitionAssignment{n, assignment})
	}
	slices.SortFunc(topic.Partitions, func(a, b PartitionAssignment) int { return cmp.Compare(a.Partition, b.Partition) })
	return topic
}

func drawProducerIDBlock(t *rapid.T) ProducerIDBlock {
	return ProducerIDBlock{
		Broker: rapid.Int32().Draw(t, "broker"),
		First:  rapid.Int64Range(0, 1<<60).Draw(t, "first"),
		Size:   rapid.Int32Range(0, 1<<30).Draw(t, "size"),
	}
}

func drawMigration(t *rapid.T) MigrationState {
	return MigrationState{
		KRaftControllerID:    rapid.Int32().Draw(t, "id"),
		KRaftControllerEpoch: rapid.Int32().Draw(t, "epoch"),
		KRaftMetadataOffset:  rapid.Int64().Draw(t, "offset"),
		KRaftMetadataEpoch:   rapid.Int32().Draw(t, "metadata epoch"),
	}
}

// migrationJSON returns the data of /migration, as a KRaft controller would write it.
func migrationJSON(m MigrationState) []byte {
	const format = `{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":%d,"kraft_metadata_epoch":%d,"kraft_controller_epoch":%d}`
	return fmt.Appendf(nil, format, m.KRaftMetadataOffset, m.KRaftControllerID, m.KRaftMetadataEpoch, m.KRaftControllerEpoch)
}

func drawFeatures(t *rapid.T) FinalizedFeatures {
	return FinalizedFeatures{
		Version:  rapid.Int32Range(1, 2).Draw(t, "version"),
		Status:   FeatureStatus(rapid.IntRange(0, 1).Draw(t, "status")),
		Features: rapid.MapOf(rapid.String(), rapid.Int16Range(1, 9)).Draw(t, "levels"),
	}
}

// drawBrokerRegistration returns a registration with only the fields that its version can store.
func drawBrokerRegistration(t *rapid.T) BrokerRegistration {
	var reg BrokerRegistration
	reg.Version = rapid.Int32Range(2, 5).Draw(t, "version")
	reg.JMXPort = rapid.Int32().Draw(t, "jmx")
	reg.ID = rapid.Int32().Draw(t, "id")

	// Before version 4, a listener's name is its security protocol.
	hasListenerNames := reg.Version >= 4
	listeners := rapid.SliceOfNDistinct(rapid.StringMatching(`[A-Z][A-Z_0-9]{0,8}`), 0, 6, rapid.ID).Draw(t, "listeners")
	if !hasListenerNames {
		protocols := rapid.Permutation(securityProtocols).Draw(t, "protocols")
		listeners = protocols[:rapid.IntRange(0, 4).Draw(t, "count")]
	}
	for _, listener := range listeners {
		endpoint := model.Endpoint{
			Listener: listener,
			Protocol: rapid.SampledFrom(securityProtocols).Draw(t, "protocol"),
			Host:     rapid.StringMatching(`([a-z0-9.-]{1,12}|[0-9a-f:]{2,9}:1)?`).Draw(t, "host"), // a name, IPv6 or empty
			Port:     rapid.Int32().Draw(t, "port"),
		}
		if !hasListenerNames {
			endpoint.Protocol = listener
		}
		reg.Endpoints = append(reg.Endpoints, endpoint)
	}

	if reg.Version >= 3 {
		reg.Rack = rapid.String().Draw(t, "rack")
	}
	if reg.Version >= 5 && rapid.Bool().Draw(t, "features") {
		name := rapid.String().Draw(t, "feature")
		reg.Features = map[string]model.VersionRange{name: {Min: 1, Max: rapid.Int16Range(1, 30).Draw(t, "max")}}
	}
	return reg
}

// corrupt makes up to three edits to data. Each replaces up to three bytes with a fragment of JSON.
func corrupt(t *rapid.T, data []byte) []byte {
	fragments := []string{
		`,`, `:`, `{`, `}`, `[`, `]`, `"`, `0`, `-`, `1`, `99999999999`, `2147483648`, ` `, `null`,
		`"isr"`, `"version":7`, `"07":[1]`, `"x":1`, `"-0":[5]`, `\u0030`, "é", "\x00",
	}
	for range rapid.IntRange(0, 3).Draw(t, "changes") {
		start := rapid.IntRange(0, len(data)).Draw(t, "at")
		end := min(len(data), start+rapid.IntRange(0, 3).Draw(t, "cut"))
		fragment := rapid.SampledFrom(fragments).Draw(t, "piece")
		data = slices.Concat(data[:start], []byte(fragment), data[end:])
	}
	return data
}
