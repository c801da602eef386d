package model

// These tests feed unusual data to the znode decoders, which must accept and reject the same data as
// Kafka. Each expectation was observed in a run of Kafka 3.9.1.
//
// Many cases append a field to a valid object. If the object already has that field, the last
// occurrence wins.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

type decodeCase struct {
	data        string
	want        string         // a summary of the decoded value, or absent
	wantErr     DecodeCategory // set instead of want if decoding fails
	wantIgnored bool           // Kafka's controller only logs the error, and treats the znode as empty
}

// absent is the summary of a znode that Kafka treats as if it didn't exist.
const absent = "absent"

// anyPath ends in a number, because DecodeBroker takes the broker's ID from the path.
const anyPath = "/x/1"

// checkDecoder runs the cases through decode, which returns a summary of the value that it decoded.
func checkDecoder(t *testing.T, tests []decodeCase, decode func(data []byte) (string, error)) {
	t.Helper()
	for _, tt := range tests {
		got, err := decode([]byte(tt.data))

		if tt.wantErr == "" {
			if err != nil || got != tt.want {
				t.Errorf("%q: got %q, %v; want %q", tt.data, got, err, tt.want)
			}
			continue
		}

		decodeErr, ok := errors.AsType[*DecodeError](err)
		if !ok || decodeErr.Category != tt.wantErr {
			t.Errorf("%q: got %q, %v; want a %s error", tt.data, got, err, tt.wantErr)
		} else if decodeErr.Ignored != tt.wantIgnored {
			t.Errorf("%q: got Ignored = %t, want %t", tt.data, decodeErr.Ignored, tt.wantIgnored)
		}
	}
}

func TestDecodePartitionStateMatchesKafka(t *testing.T) {
	const valid = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":6,"isr":[1,2]`
	tests := []decodeCase{
		{
			data: valid + `,"leader_recovery_state":257}`,
			want: "leader 1 epoch 6 isr [1 2] RECOVERING controller epoch 3", // cut to a byte
		},
		{data: valid + `,"leader_recovery_state":null}`, wantErr: WrongType},
		{data: valid + `,"version":"x","more":[{}]}`, want: "leader 1 epoch 6 isr [1 2] RECOVERED controller epoch 3"},
		{data: valid + `,"isr":[7]}`, want: "leader 1 epoch 6 isr [7] RECOVERED controller epoch 3"},
		{data: valid + `,"isr":[1.0]}`, wantErr: WrongType},
		{data: valid + `,"leader":2147483648}`, wantErr: WrongType},
		{data: valid + `,"leader":-0}`, want: "leader 0 epoch 6 isr [1 2] RECOVERED controller epoch 3"},

		// Kafka treats a znode with a JSON syntax error as absent.
		{data: valid + `,"leader":01}`, want: absent},
		{data: "\x00\x00lost", want: absent},
		{data: `{"leader":1`, want: absent},
		{data: "\x00\x00\xff\xfe", wantErr: NotJSON}, // an I/O error in Jackson, not a syntax error
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		s, present, err := DecodePartitionState(anyPath, data)
		if !present {
			return absent, err
		}
		const format = "leader %d epoch %d isr %v %v controller epoch %d"
		return fmt.Sprintf(format, s.Leader, s.LeaderEpoch, s.ISR, s.Recovery, s.ControllerEpoch), err
	})
}

func TestDecodeTopicMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		// Partition numbers are parsed as by Java's Integer.parseInt.
		{data: `{"partitions":{"0":[1],"+1":[2],"007":[3],"٢":[4]}}`, want: "0:[1], 1:[2], 2:[4], 7:[3]"},
		{data: `{"partitions":{"7":[1],"07":[2]},"adding_replicas":{"7":[9],"07":[8]}}`, want: "7:[2] adding [8]"},
		{data: `{"partitions":{"-0":[1]},"adding_replicas":{"0":[1]}}`, want: "0:[1]"},
		{data: `{"partitions":{"-1":[1]}}`, want: "-1:[1]"},

		// adding_replicas is read only for the partitions that exist.
		{data: `{"partitions":{"0":[1]},"adding_replicas":{"5":"x"}}`, want: "0:[1]"},
		{data: `{"partitions":{"0":[1]},"adding_replicas":{"0":"x"}}`, wantErr: WrongType},

		// Malformed fields.
		{data: `{"partitions":{"0":[1]},"adding_replicas":null}`, wantErr: WrongType},
		{data: `{"partitions":null}`, wantErr: WrongType},
		{data: `{"partitions":{},"topic_id":null}`, wantErr: WrongType},
		{data: `{"partitions":{"x":[1]}}`, wantErr: NotANumber},
		{data: `{"partitions":{"":[1]}}`, wantErr: NotANumber},
		{data: `{"partitions":{"2147483648":[1]}}`, wantErr: OutOfRange},
		{data: `{"partitions":{"0":[1,2],}}`, want: absent},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		topic, present, err := DecodeTopic(anyPath, data)
		if !present {
			return absent, err
		}
		var summaries []string
		for _, p := range topic.Partitions {
			summary := fmt.Sprintf("%d:%v", p.Partition, p.Replicas)
			if len(p.Adding) > 0 {
				summary += fmt.Sprint(" adding ", p.Adding)
			}
			if len(p.Removing) > 0 {
				summary += fmt.Sprint(" removing ", p.Removing)
			}
			summaries = append(summaries, summary)
		}
		return strings.Join(summaries, ", "), err
	})
}

func TestDecodeBrokerMatchesKafka(t *testing.T) {
	const valid = `{"version":5,"jmx_port":-1,"endpoints":["A://h:1"],"listener_security_protocol_map":{"A":"SSL"}`
	tests := []decodeCase{
		{data: valid + `}`, want: "A SSL h 1"},
		{data: valid + `,"endpoints":[]}`, want: ""},

		// Listener names and protocols.
		{data: valid + `,"endpoints":["a://h:1"]}`, want: "A SSL h 1"},
		{data: valid + `,"listener_security_protocol_map":{"a":"SSL"}}`, wantErr: InvalidValue},
		{data: valid + `,"listener_security_protocol_map":{"A":"ssl"}}`, want: "A SSL h 1"},
		{data: valid + `,"listener_security_protocol_map":{"A":"SSL","B":"TLS"}}`, wantErr: InvalidValue},
		{data: valid + `,"listener_security_protocol_map":null}`, wantErr: WrongType},

		// Endpoints.
		{
			data: valid + `,"endpoints":[" A://h:1 , ,B://[::2]:-5"],"listener_security_protocol_map":{"A":"SSL","B":"PLAINTEXT"}}`,
			want: "A SSL h 1, B PLAINTEXT ::2 -5",
		},
		{data: valid + `,"endpoints":["A://h:1","A://i:2"]}`, wantErr: InvalidValue},
		{data: valid + `,"endpoints":["A://h"]}`, wantErr: InvalidValue},
		{data: valid + `,"endpoints":["A://h:99999999999"]}`, wantErr: OutOfRange},
		{data: valid + `,"endpoints":["A://:9"]}`, want: "A SSL  9"},

		// Features.
		{data: valid + `,"features":{"f":{"min_version":65537,"max_version":2,"first":3}}}`, want: "A SSL h 1"},
		{data: valid + `,"features":{"f":{"min_version":3,"max_version":2}}}`, wantErr: InvalidValue},
		{data: valid + `,"features":{"f":{"min_version":1}}}`, wantErr: MissingField},
		{data: valid + `,"features":{"f":{"min_version":"1","max_version":2}}}`, wantErr: WrongType},

		// Old formats.
		{data: `{"version":0,"jmx_port":-1}`, wantErr: UnsupportedVersion},
		{data: `{"version":1,"jmx_port":-1,"host":null,"port":1}`, wantErr: WrongType},
		{data: `host-1457105355761:host:9092`, wantErr: NotJSON},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		registration, err := DecodeBroker(anyPath, data)
		var endpoints []string
		for _, e := range registration.Endpoints {
			endpoints = append(endpoints, fmt.Sprintf("%s %s %s %d", e.Listener, e.Protocol, e.Host, e.Port))
		}
		return strings.Join(endpoints, ", "), err
	})
}

func TestDecodeControllerEpochMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{data: "+12", want: "12"},
		{data: "0012", want: "12"},
		{data: "12\n", wantErr: NotANumber},
		{data: "1.0", wantErr: NotANumber},
		{data: "٣", want: "3"},
		{data: "1_0", wantErr: NotANumber},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		epoch, err := DecodeControllerEpoch(anyPath, data)
		return fmt.Sprint(epoch), err
	})
}

// Kafka binds this znode to a class with Jackson, which converts many values to the field's type.
func TestDecodeReassignPartitionsMatchesKafka(t *testing.T) {
	entry := func(fields string) string { return `{"version":1,"partitions":[{` + fields + `}]}` }
	tests := []decodeCase{
		// Values that are converted.
		{data: entry(`"topic":"t","partition":"  7 ","replicas":[1]`), want: "t-7 [1]"},
		{data: entry(`"topic":"t","partition":1.9,"replicas":[1]`), want: "t-1 [1]"},
		{data: entry(`"topic":"t","partition":null,"replicas":[1]`), want: "t-0 [1]"},
		{data: entry(`"topic":"t","partition":"","replicas":[1]`), want: "t-0 [1]"},
		{data: entry(`"topic":"t","replicas":[]`), want: "t-0 []"},
		{data: entry(`"topic":7,"partition":1,"replicas":[null]`), want: "7-1 [0]"},

		// Entries that Jackson can't bind.
		{data: entry(`"topic":"t","partition":true,"replicas":[1]`), wantErr: WrongType, wantIgnored: true},
		{data: entry(`"topic":"t","partition":3000000000,"replicas":[1]`), wantErr: OutOfRange, wantIgnored: true},
		{data: entry(`"topic":"t","partition":"x","replicas":[1]`), wantErr: NotANumber, wantIgnored: true},
		{data: entry(`"topic":"t","partition":"x","partition":1,"replicas":[1]`), wantErr: NotANumber, wantIgnored: true},
		{
			data:        entry(`"topic":"t","partition":1,"replicas":[1],"log_dirs":["any"]`),
			wantErr:     UnknownField,
			wantIgnored: true,
		},
		{data: entry(`"topic":"t","partition":1,"replicas":1`), wantErr: WrongType, wantIgnored: true},

		// Entries that Jackson binds, although they are flawed.
		{data: entry(`"topic":"t","partition":1,"replicas":["1"]`), want: "t-1 [0] unusable: wrong_type"},
		{data: entry(`"topic":"t","partition":1`), wantErr: MissingField},
		{data: entry(`"partition":1,"replicas":[1]`), want: "-1 [1]"},
		{data: entry(`"topic":null,"partition":1,"replicas":[1]`), want: "-1 [1]"},

		// Malformed documents.
		{data: `{"partitions":[null]}`, wantErr: WrongType},
		{data: `{"partitions":[],"x":1}`, wantErr: UnknownField, wantIgnored: true},
		{data: `{"partitions":null}`, wantErr: MissingField},
		{data: `[]`, wantErr: NotObject, wantIgnored: true},
		{data: `null`, wantErr: NotObject},
		{
			data:        `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2,3]}`,
			wantErr:     NotJSON,
			wantIgnored: true,
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		entries, err := DecodeReassignPartitions(anyPath, data)
		var summary string
		for _, e := range entries {
			summary += fmt.Sprint(e.TopicPartition, " ", e.Replicas)
			if e.Unusable != nil {
				summary += " unusable: " + string(e.Unusable.Category)
			}
		}
		return summary, err
	})
}

func TestDecodeProducerIDBlockMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{data: `{"broker":1,"block_start":"+5","block_end":"4"}`, want: "broker 1 first 5 size 0"},
		{data: `{"broker":1,"block_start":"0","block_end":"2147483647"}`, wantErr: OutOfRange},
		{data: `{"broker":1,"block_start":"x","block_end":"4"}`, wantErr: NotANumber},
		{data: `{"broker":1,"block_start":"0","block_end":"9223372036854775808"}`, wantErr: OutOfRange},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		block, err := DecodeProducerIDBlock(anyPath, data)
		return fmt.Sprintf("broker %d first %d size %d", block.Broker, block.First, block.Size), err
	})
}

func TestDecodeFeaturesMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{data: `{"version":2,"status":1,"features":{"f":{"max_version_level":65537}}}`, want: "f=1"},
		{data: `{"version":2,"status":2,"features":{}}`, wantErr: InvalidValue},
		{data: `{"version":2,"status":null,"features":{}}`, wantErr: MissingField},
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
	const prefix = `{"version":0,"kraft_controller_id":1,"kraft_controller_epoch":2,`
	tests := []decodeCase{
		{data: `{"version":1}`, wantErr: UnsupportedVersion},
		{
			data: prefix + `"kraft_metadata_offset":12345678901,"kraft_metadata_epoch":4}`,
			want: "controller 1 epoch 2, metadata offset 12345678901 epoch 4",
		},
		{data: prefix + `"kraft_metadata_offset":1.5,"kraft_metadata_epoch":4}`, wantErr: WrongType},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		m, err := DecodeMigration(anyPath, data)
		return fmt.Sprintf("controller %d epoch %d, metadata offset %d epoch %d",
			m.KRaftControllerID, m.KRaftControllerEpoch, m.KRaftMetadataOffset, m.KRaftMetadataEpoch), err
	})
}

func TestDecodeControllerRegistrationMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{data: `{"brokerid":1,"kraftControllerEpoch":null}`, wantErr: WrongType},
		{
			data: `{"brokerid":1,"kraftControllerEpoch":5,"version":2,"timestamp":"9"}`,
			want: "broker 1 kraft epoch 5 (set: true) version 2 timestamp 9",
		},
		{
			data: `{"brokerid":1,"version":[],"timestamp":9}`,
			want: "broker 1 kraft epoch -1 (set: false) version 0 timestamp ",
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		r, err := DecodeControllerRegistration(anyPath, data)
		return fmt.Sprintf("broker %d kraft epoch %d (set: %t) version %d timestamp %s",
			r.Broker, r.KRaftEpoch, r.HasKRaftEpoch, r.Version, r.Timestamp), err
	})
}

func TestDecodeConfigChangeMatchesKafka(t *testing.T) {
	tests := []decodeCase{
		{data: `{"version":1,"entity_type":"topics","entity_name":"t"}`, want: "version 1 topics/t"},
		{data: `{"version":1,"entity_type":"users","entity_name":"t"}`, wantErr: InvalidValue},
		{data: `{"version":2,"entity_path":"users/u/clients/c"}`, want: "version 2 users/u/clients/c"},
		{data: `{"version":2,"entity_path":"/config/topics/t"}`, wantErr: InvalidValue},
		{data: `{"version":2,"entity_path":null}`, wantErr: MissingField},
		{data: `{"version":3}`, wantErr: UnsupportedVersion},
		{data: `topic`, want: absent},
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
		{data: `[]`, want: "map[]"},
		{data: `null`, want: "map[]"},
		{data: `{"config":{"a":"1","a":"2"}}`, want: "map[a:2]"},
		{data: `{"config":{"a":null}}`, wantErr: WrongType},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		config, err := DecodeConfig(anyPath, data)
		return fmt.Sprint(config), err
	})
}
