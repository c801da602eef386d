package model

// These tests feed unusual data to the decoder of /admin/reassign_partitions, which must accept and reject
// the same data as Kafka. Each expectation was observed in a run of Kafka 3.9.1. A case wants either an
// error or a summary of the value, as built by the function passed to checkDecoder (znode_decode_test.go).

import (
	"fmt"
	"testing"
)

// Kafka binds this znode to a class with Jackson, which converts many values to the field's type.
func TestDecodeReassignPartitionsMatchesKafka(t *testing.T) {
	entry := func(fields string) string { return `{"version":1,"partitions":[{` + fields + `}]}` }
	tests := []decodeCase{
		// Values that are converted.
		{
			name: "quoted number with blanks",
			data: entry(`"topic":"t","partition":"  7 ","replicas":[1]`),
			want: "topic=t partition=7 replicas=[1]",
		},
		{name: "fraction is truncated", data: entry(`"topic":"t","partition":1.9,"replicas":[1]`), want: "topic=t partition=1 replicas=[1]"},
		{name: "null partition is 0", data: entry(`"topic":"t","partition":null,"replicas":[1]`), want: "topic=t partition=0 replicas=[1]"},
		{name: "empty string is 0", data: entry(`"topic":"t","partition":"","replicas":[1]`), want: "topic=t partition=0 replicas=[1]"},
		{name: "missing partition is 0", data: entry(`"topic":"t","replicas":[]`), want: "topic=t partition=0 replicas=[]"},
		{
			name: "number as topic, and null replica is 0",
			data: entry(`"topic":7,"partition":1,"replicas":[null]`),
			want: "topic=7 partition=1 replicas=[0]",
		},

		// Entries that Jackson can't bind. The controller logs a warning, and ignores the znode.
		{
			name:        "boolean partition",
			data:        entry(`"topic":"t","partition":true,"replicas":[1]`),
			wantErr:     WrongType,
			wantIgnored: true,
		},
		{
			name:        "partition exceeds an int",
			data:        entry(`"topic":"t","partition":3000000000,"replicas":[1]`),
			wantErr:     OutOfRange,
			wantIgnored: true,
		},
		{
			name:        "letter as partition",
			data:        entry(`"topic":"t","partition":"x","replicas":[1]`),
			wantErr:     NotANumber,
			wantIgnored: true,
		},
		{
			name:        "valid duplicate doesn't make up for a bad field",
			data:        entry(`"topic":"t","partition":"x","partition":1,"replicas":[1]`),
			wantErr:     NotANumber,
			wantIgnored: true,
		},
		{
			name:        "unknown field",
			data:        entry(`"topic":"t","partition":1,"replicas":[1],"log_dirs":["any"]`),
			wantErr:     UnknownField,
			wantIgnored: true,
		},
		{
			name:        "replicas are not a list",
			data:        entry(`"topic":"t","partition":1,"replicas":1`),
			wantErr:     WrongType,
			wantIgnored: true,
		},

		// Entries that Jackson binds, although they are flawed.
		{
			name: "quoted replica makes the entry unusable",
			data: entry(`"topic":"t","partition":1,"replicas":["1"]`),
			want: "topic=t partition=1 replicas=[0] unusable: wrong_type",
		},
		{
			name:    "missing replicas fail later, in the controller",
			data:    entry(`"topic":"t","partition":1`),
			wantErr: MissingField,
		},
		{name: "missing topic", data: entry(`"partition":1,"replicas":[1]`), want: "topic= partition=1 replicas=[1]"},
		{name: "null topic", data: entry(`"topic":null,"partition":1,"replicas":[1]`), want: "topic= partition=1 replicas=[1]"},

		// Malformed documents. Jackson accepts a null, so the error arises later and isn't ignored.
		{name: "null entry", data: `{"partitions":[null]}`, wantErr: WrongType},
		{
			name:        "unknown top-level field",
			data:        `{"partitions":[],"x":1}`,
			wantErr:     UnknownField,
			wantIgnored: true,
		},
		{name: "null list", data: `{"partitions":null}`, wantErr: MissingField},
		{name: "array as root", data: `[]`, wantErr: NotObject, wantIgnored: true},
		{name: "null as root", data: `null`, wantErr: NotObject},
		{
			name:        "truncated",
			data:        `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2,3]}`,
			wantErr:     NotJSON,
			wantIgnored: true,
		},
	}

	checkDecoder(t, tests, func(data []byte) (string, error) {
		entries, err := DecodeReassignPartitions(anyPath, data)
		var summary string
		for _, e := range entries {
			summary += fmt.Sprintf("topic=%s partition=%d replicas=%v", e.Topic, e.Partition, e.Replicas)
			if e.Unusable != nil {
				summary += " unusable: " + string(e.Unusable.Category)
			}
		}
		return summary, err
	})
}
