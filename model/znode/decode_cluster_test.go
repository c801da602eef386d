package znode

// These tests feed unusual data to the decoders of cluster-wide znodes and configs, which must accept and reject
// the same data as Kafka. Each expectation was observed in a run of Kafka 3.9.1. A case wants either an
// error or a summary of the value, as built by the function passed to checkDecoder (decode_test.go).

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

func TestDecodeControllerEpochMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{name: "plus sign", data: "+12", want: "12"},
		{name: "leading zeros", data: "0012", want: "12"},
		{name: "trailing newline", data: "12\n", wantErr: NotANumber},
		{name: "fraction", data: "1.0", wantErr: NotANumber},
		{name: "Arabic digit", data: "٣", want: "3"},
		{name: "underscore", data: "1_0", wantErr: NotANumber},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		epoch, err := DecodeControllerEpoch(anyPath, data)
		return fmt.Sprint(epoch), err
	})
}

func TestDecodeProducerIDBlockMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{
			name: "end just before start is an empty block",
			data: `{"broker":1,"block_start":"+5","block_end":"4"}`,
			want: "broker 1 first 5 size 0",
		},
		{
			name:    "size exceeds an int",
			data:    `{"broker":1,"block_start":"0","block_end":"2147483647"}`,
			wantErr: OutOfRange,
		},
		{name: "letter as start", data: `{"broker":1,"block_start":"x","block_end":"4"}`, wantErr: NotANumber},
		{
			name:    "end exceeds a long",
			data:    `{"broker":1,"block_start":"0","block_end":"9223372036854775808"}`,
			wantErr: OutOfRange,
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		block, err := DecodeProducerIDBlock(anyPath, data)
		return fmt.Sprintf("broker %d first %d size %d", block.Broker, block.First, block.Size), err
	})
}

func TestDecodeFeaturesMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{
			name: "level is cut to 16 bits, so 65537 is 1",
			data: `{"version":2,"status":1,"features":{"f":{"max_version_level":65537}}}`,
			want: "f=1",
		},
		{name: "unknown status", data: `{"version":2,"status":2,"features":{}}`, wantErr: InvalidValue},
		{name: "null status", data: `{"version":2,"status":null,"features":{}}`, wantErr: MissingField},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		finalized, err := DecodeFeatures(anyPath, data)
		var summary string
		for _, name := range slices.Sorted(maps.Keys(finalized.Features)) {
			summary += fmt.Sprintf("%s=%d", name, finalized.Features[name])
		}
		return summary, err
	})
}

func TestDecodeMigrationMatchesKafka(t *testing.T) {
	const base = `{"version":0,"kraft_controller_id":1,"kraft_controller_epoch":2}`
	tests := []decodeCase{
		{name: "version 1", data: `{"version":1}`, wantErr: UnsupportedVersion},
		{
			name: "offset may exceed an int",
			data: withFields(base, `"kraft_metadata_offset":12345678901,"kraft_metadata_epoch":4`),
			want: "controller 1 epoch 2, metadata offset 12345678901 epoch 4",
		},
		{
			name:    "fraction as offset",
			data:    withFields(base, `"kraft_metadata_offset":1.5,"kraft_metadata_epoch":4`),
			wantErr: WrongType,
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		m, err := DecodeMigration(anyPath, data)
		return fmt.Sprintf("controller %d epoch %d, metadata offset %d epoch %d",
			m.KRaftControllerID, m.KRaftControllerEpoch, m.KRaftMetadataOffset, m.KRaftMetadataEpoch), err
	})
}

func TestDecodeControllerRegistrationMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{name: "null KRaft epoch", data: `{"brokerid":1,"kraftControllerEpoch":null}`, wantErr: WrongType},
		{
			name: "all fields",
			data: `{"brokerid":1,"kraftControllerEpoch":5,"version":2,"timestamp":"9"}`,
			want: `broker 1 kraft epoch 5 (set: true) version 2 timestamp "9"`,
		},
		{
			name: "version and timestamp of the wrong type are ignored",
			data: `{"brokerid":1,"version":[],"timestamp":9}`,
			want: `broker 1 kraft epoch -1 (set: false) version 0 timestamp ""`,
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		r, err := DecodeControllerRegistration(anyPath, data)
		return fmt.Sprintf("broker %d kraft epoch %d (set: %t) version %d timestamp %q",
			r.Broker, r.KRaftEpoch, r.HasKRaftEpoch, r.Version, r.Timestamp), err
	})
}

func TestDecodeConfigChangeMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{
			name: "version 1",
			data: `{"version":1,"entity_type":"topics","entity_name":"t"}`,
			want: "version 1 topics/t",
		},
		{
			name:    "version 1 doesn't know users",
			data:    `{"version":1,"entity_type":"users","entity_name":"t"}`,
			wantErr: InvalidValue,
		},
		{
			name: "version 2",
			data: `{"version":2,"entity_path":"users/u/clients/c"}`,
			want: "version 2 users/u/clients/c",
		},
		{name: "absolute path", data: `{"version":2,"entity_path":"/config/topics/t"}`, wantErr: InvalidValue},
		{name: "null path", data: `{"version":2,"entity_path":null}`, wantErr: MissingField},
		{name: "version 3", data: `{"version":3}`, wantErr: UnsupportedVersion},
		{name: "not JSON", data: `topic`, want: absent},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		change, present, err := DecodeConfigChange(anyPath, data)
		if !present {
			return absent, err
		}
		return fmt.Sprintf("version %d %s", change.Version, change.EntityPath), err
	})
}

func TestDecodeConfigMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{name: "array is an empty config", data: `[]`, want: "map[]"},
		{name: "null is an empty config", data: `null`, want: "map[]"},
		{name: "last duplicate wins", data: `{"config":{"a":"1","a":"2"}}`, want: "map[a:2]"},
		{name: "null value", data: `{"config":{"a":null}}`, wantErr: WrongType},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		config, err := DecodeConfig(anyPath, data)
		return fmt.Sprint(config), err
	})
}
