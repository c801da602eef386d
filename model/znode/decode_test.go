package znode

// These tests feed unusual data to the znode decoders, which must accept and reject the same data as
// Kafka. Each expectation was observed in a run of Kafka 3.9.1.

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

type decodeCase struct {
	name        string
	data        string
	want        string         // a summary of the decoded value, or absent
	wantErr     DecodeCategory // set instead of want if decoding fails
	wantIgnored bool           // Kafka's controller only logs the error, and treats the znode as empty
}

// absent is the summary of a znode that Kafka treats as if it didn't exist.
const absent = "absent"

// anyPath ends in a number, because DecodeBroker takes the broker's ID from the path.
const anyPath = "/x/1"

// withFields appends fields to a JSON object. If the object already has such a field, the new one
// overrides it, because the last occurrence wins.
func withFields(object, fields string) string {
	return strings.TrimSuffix(object, "}") + "," + fields + "}"
}

// checkDecoder runs the cases through decode, which returns a summary of the value that it decoded.
func checkDecoder(t *testing.T, tests []decodeCase, decode func(data []byte) (string, error)) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := decode([]byte(tt.data))

			if tt.wantErr == "" {
				if err != nil || got != tt.want {
					t.Errorf("%q: got %q, %v; want %q", tt.data, got, err, tt.want)
				}
				return
			}

			decodeErr, ok := errors.AsType[*DecodeError](err)
			if !ok || decodeErr.Category != tt.wantErr {
				t.Fatalf("%q: got %q, %v; want a %s error", tt.data, got, err, tt.wantErr)
			}
			if decodeErr.Ignored != tt.wantIgnored {
				t.Errorf("%q: got Ignored = %t, want %t", tt.data, decodeErr.Ignored, tt.wantIgnored)
			}
		})
	}
}

func TestDecodePartitionStateMatchesKafka(t *testing.T) {
	const valid = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":6,"isr":[1,2]}`
	tests := []decodeCase{
		{
			name: "recovery state is cut to a byte, so 257 is 1",
			data: withFields(valid, `"leader_recovery_state":257`),
			want: "leader 1 epoch 6 isr [1 2] RECOVERING controller epoch 3",
		},
		{name: "null recovery state", data: withFields(valid, `"leader_recovery_state":null`), wantErr: WrongType},
		{
			name: "version and unknown fields are ignored",
			data: withFields(valid, `"version":"x","more":[{}]`),
			want: "leader 1 epoch 6 isr [1 2] RECOVERED controller epoch 3",
		},
		{
			name: "last duplicate wins",
			data: withFields(valid, `"isr":[7]`),
			want: "leader 1 epoch 6 isr [7] RECOVERED controller epoch 3",
		},
		{name: "fraction in the ISR", data: withFields(valid, `"isr":[1.0]`), wantErr: WrongType},
		{name: "leader exceeds an int", data: withFields(valid, `"leader":2147483648`), wantErr: WrongType},
		{
			name: "negative zero",
			data: withFields(valid, `"leader":-0`),
			want: "leader 0 epoch 6 isr [1 2] RECOVERED controller epoch 3",
		},

		// Kafka treats a znode with a JSON syntax error as absent.
		{name: "leading zero", data: withFields(valid, `"leader":01`), want: absent},
		{name: "binary junk", data: "\x00\x00lost", want: absent},
		{name: "truncated", data: `{"leader":1`, want: absent},
		{
			name:    "invalid encoding is an I/O error in Jackson, not a syntax error",
			data:    "\x00\x00\xff\xfe",
			wantErr: NotJSON,
		},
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
		{
			name: "plus sign, leading zeros and Arabic digit",
			data: `{"partitions":{"0":[1],"+1":[2],"007":[3],"٢":[4]}}`,
			want: "0:[1], 1:[2], 2:[4], 7:[3]",
		},
		{
			name: "last spelling of a number wins",
			data: `{"partitions":{"7":[1],"07":[2]},"adding_replicas":{"7":[9],"07":[8]}}`,
			want: "7:[2] adding [8]",
		},
		{
			name: "adding_replicas must spell the number the same way",
			data: `{"partitions":{"-0":[1]},"adding_replicas":{"0":[1]}}`,
			want: "0:[1]",
		},
		{name: "negative partition", data: `{"partitions":{"-1":[1]}}`, want: "-1:[1]"},

		// adding_replicas is read only for the partitions that exist.
		{
			name: "malformed for an unknown partition",
			data: `{"partitions":{"0":[1]},"adding_replicas":{"5":"x"}}`,
			want: "0:[1]",
		},
		{
			name:    "malformed for an existing partition",
			data:    `{"partitions":{"0":[1]},"adding_replicas":{"0":"x"}}`,
			wantErr: WrongType,
		},

		// Malformed fields.
		{name: "null adding_replicas", data: `{"partitions":{"0":[1]},"adding_replicas":null}`, wantErr: WrongType},
		{name: "null partitions", data: `{"partitions":null}`, wantErr: WrongType},
		{name: "null topic ID", data: `{"partitions":{},"topic_id":null}`, wantErr: WrongType},
		{name: "letter as partition number", data: `{"partitions":{"x":[1]}}`, wantErr: NotANumber},
		{name: "empty partition number", data: `{"partitions":{"":[1]}}`, wantErr: NotANumber},
		{name: "partition number exceeds an int", data: `{"partitions":{"2147483648":[1]}}`, wantErr: OutOfRange},
		{name: "trailing comma is a syntax error", data: `{"partitions":{"0":[1,2],}}`, want: absent},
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
	const valid = `{"version":5,"jmx_port":-1,"endpoints":["A://h:1"],"listener_security_protocol_map":{"A":"SSL"}}`
	tests := []decodeCase{
		{name: "valid", data: valid, want: "A (SSL) host=h port=1"},
		{name: "no endpoints", data: withFields(valid, `"endpoints":[]`), want: ""},

		// Listener names and protocols.
		{
			name: "listener name of an endpoint is converted to upper case",
			data: withFields(valid, `"endpoints":["a://h:1"]`),
			want: "A (SSL) host=h port=1",
		},
		{
			name:    "listener name in the protocol map is not",
			data:    withFields(valid, `"listener_security_protocol_map":{"a":"SSL"}`),
			wantErr: InvalidValue,
		},
		{
			name: "protocol in lower case",
			data: withFields(valid, `"listener_security_protocol_map":{"A":"ssl"}`),
			want: "A (SSL) host=h port=1",
		},
		{
			name:    "unknown protocol of an unused listener",
			data:    withFields(valid, `"listener_security_protocol_map":{"A":"SSL","B":"TLS"}`),
			wantErr: InvalidValue,
		},
		{
			name:    "null protocol map",
			data:    withFields(valid, `"listener_security_protocol_map":null`),
			wantErr: WrongType,
		},

		// Endpoints.
		{
			name: "one string holds a comma-separated list, with blanks, IPv6 and a negative port",
			data: withFields(valid, `"endpoints":[" A://h:1 , ,B://[::2]:-5"],"listener_security_protocol_map":{"A":"SSL","B":"PLAINTEXT"}`),
			want: "A (SSL) host=h port=1, B (PLAINTEXT) host=::2 port=-5",
		},
		{
			name:    "duplicate listener",
			data:    withFields(valid, `"endpoints":["A://h:1","A://i:2"]`),
			wantErr: InvalidValue,
		},
		{name: "no port", data: withFields(valid, `"endpoints":["A://h"]`), wantErr: InvalidValue},
		{
			name:    "port exceeds an int",
			data:    withFields(valid, `"endpoints":["A://h:99999999999"]`),
			wantErr: OutOfRange,
		},
		{name: "empty host", data: withFields(valid, `"endpoints":["A://:9"]`), want: "A (SSL) host= port=9"},

		// Features.
		{
			name: "versions are cut to 16 bits, so 65537 is 1, and unknown fields are ignored",
			data: withFields(valid, `"features":{"f":{"min_version":65537,"max_version":2,"first":3}}`),
			want: "A (SSL) host=h port=1",
		},
		{
			name:    "minimum above maximum",
			data:    withFields(valid, `"features":{"f":{"min_version":3,"max_version":2}}`),
			wantErr: InvalidValue,
		},
		{name: "no maximum", data: withFields(valid, `"features":{"f":{"min_version":1}}`), wantErr: MissingField},
		{
			name:    "quoted version",
			data:    withFields(valid, `"features":{"f":{"min_version":"1","max_version":2}}`),
			wantErr: WrongType,
		},

		// Old formats.
		{name: "version 0", data: `{"version":0,"jmx_port":-1}`, wantErr: UnsupportedVersion},
		{
			name:    "version 1 with a null host",
			data:    `{"version":1,"jmx_port":-1,"host":null,"port":1}`,
			wantErr: WrongType,
		},
		{name: "text instead of JSON", data: `host-1457105355761:host:9092`, wantErr: NotJSON},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		registration, err := DecodeBroker(anyPath, data)
		var endpoints []string
		for _, e := range registration.Endpoints {
			endpoints = append(endpoints, fmt.Sprintf("%s (%s) host=%s port=%d", e.Listener, e.Protocol, e.Host, e.Port))
		}
		return strings.Join(endpoints, ", "), err
	})
}
