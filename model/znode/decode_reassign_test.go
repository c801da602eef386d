package znode

// These tests feed unusual data to the decoder of /admin/reassign_partitions, which must accept and reject
// the same data as Kafka. Each expectation was observed in a run of Kafka 3.9.1. A case wants either an
// error or the result of summarizeReassignment (see checkDecoder in decode_test.go).
//
// Kafka binds this znode to a class with Jackson, which converts many values to the field's type. If
// Jackson fails, the controller logs a warning and ignores the znode. Those cases set wantIgnored.

import (
	"fmt"
	"testing"
)

// reassignmentWith returns the data of a reassignment with one entry, which has the given fields.
func reassignmentWith(fields string) string { return `{"version":1,"partitions":[{` + fields + `}]}` }

// summarizeReassignment decodes a reassignment and returns a summary of its entries.
func summarizeReassignment(data []byte) (string, error) {
	entries, err := DecodeReassignPartitions(anyPath, data)
	var summary string
	for _, e := range entries {
		summary += fmt.Sprintf("topic=%s partition=%d replicas=%v", e.Topic, e.Partition, e.Replicas)
		if e.Unusable != nil {
			summary += " unusable: " + string(e.Unusable.Category)
		}
	}
	return summary, err
}

func TestDecodeReassignPartitionsConvertsValues(t *testing.T) {
	tests := []decodeCase{
		{
			name: "quoted number with blanks",
			data: reassignmentWith(`"topic":"t","partition":"  7 ","replicas":[1]`),
			want: "topic=t partition=7 replicas=[1]",
		},
		{
			name: "fraction is truncated",
			data: reassignmentWith(`"topic":"t","partition":1.9,"replicas":[1]`),
			want: "topic=t partition=1 replicas=[1]",
		},
		{
			name: "null partition is 0",
			data: reassignmentWith(`"topic":"t","partition":null,"replicas":[1]`),
			want: "topic=t partition=0 replicas=[1]",
		},
		{
			name: "empty string is 0",
			data: reassignmentWith(`"topic":"t","partition":"","replicas":[1]`),
			want: "topic=t partition=0 replicas=[1]",
		},
		{
			name: "missing partition is 0",
			data: reassignmentWith(`"topic":"t","replicas":[]`),
			want: "topic=t partition=0 replicas=[]",
		},
		{
			name: "number as topic, and null replica is 0",
			data: reassignmentWith(`"topic":7,"partition":1,"replicas":[null]`),
			want: "topic=7 partition=1 replicas=[0]",
		},
	}
	checkDecoder(t, tests, summarizeReassignment)
}

func TestDecodeReassignPartitionsIgnoresUnbindableEntries(t *testing.T) {
	tests := []decodeCase{
		{
			name:        "boolean partition",
			data:        reassignmentWith(`"topic":"t","partition":true,"replicas":[1]`),
			wantErr:     WrongType,
			wantIgnored: true,
		},
		{
			name:        "partition exceeds an int",
			data:        reassignmentWith(`"topic":"t","partition":3000000000,"replicas":[1]`),
			wantErr:     OutOfRange,
			wantIgnored: true,
		},
		{
			name:        "letter as partition",
			data:        reassignmentWith(`"topic":"t","partition":"x","replicas":[1]`),
			wantErr:     NotANumber,
			wantIgnored: true,
		},
		{
			name:        "valid duplicate doesn't make up for a bad field",
			data:        reassignmentWith(`"topic":"t","partition":"x","partition":1,"replicas":[1]`),
			wantErr:     NotANumber,
			wantIgnored: true,
		},
		{
			name:        "unknown field",
			data:        reassignmentWith(`"topic":"t","partition":1,"replicas":[1],"log_dirs":["any"]`),
			wantErr:     UnknownField,
			wantIgnored: true,
		},
		{
			name:        "replicas are not a list",
			data:        reassignmentWith(`"topic":"t","partition":1,"replicas":1`),
			wantErr:     WrongType,
			wantIgnored: true,
		},
	}
	checkDecoder(t, tests, summarizeReassignment)
}

// Jackson binds these entries, although they are flawed.
func TestDecodeReassignPartitionsWithFlawedEntries(t *testing.T) {
	tests := []decodeCase{
		{
			name: "quoted replica makes the entry unusable",
			data: reassignmentWith(`"topic":"t","partition":1,"replicas":["1"]`),
			want: "topic=t partition=1 replicas=[0] unusable: wrong_type",
		},
		{
			name:    "missing replicas fail later, in the controller",
			data:    reassignmentWith(`"topic":"t","partition":1`),
			wantErr: MissingField,
		},
		{
			name: "missing topic",
			data: reassignmentWith(`"partition":1,"replicas":[1]`),
			want: "topic= partition=1 replicas=[1]",
		},
		{
			name: "null topic",
			data: reassignmentWith(`"topic":null,"partition":1,"replicas":[1]`),
			want: "topic= partition=1 replicas=[1]",
		},
	}
	checkDecoder(t, tests, summarizeReassignment)
}

// Jackson accepts a null, so in those cases the error arises later and isn't ignored.
func TestDecodeReassignPartitionsWithMalformedDocuments(t *testing.T) {
	tests := []decodeCase{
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
	checkDecoder(t, tests, summarizeReassignment)
}
