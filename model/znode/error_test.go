package znode

import (
	"strings"
	"testing"
)

func TestDecodeErrorText(t *testing.T) {
	tests := []struct {
		name string
		err  error
		want string
	}{
		{
			name: "null data",
			err:  errorOf(DecodeTopic("/brokers/topics/t", nil)),
			want: `znode /brokers/topics/t: has no data (null) (null_payload)`,
		},
		{
			name: "empty data",
			err:  errorOf(DecodePartitionState("/s", []byte{})),
			want: `znode /s: payload is "": the payload is nothing, not an object (not_object)`,
		},
		{
			name: "array",
			err:  errorOf(DecodePartitionState("/s", []byte(` [1] `))),
			want: `znode /s: payload is [1]: the payload is an array, not an object (not_object)`,
		},
		{
			name: "not JSON",
			err:  errorOf(DecodeBroker("/brokers/ids/7", []byte("creator\x00:host"))),
			want: `znode /brokers/ids/7: payload is "creator\x00:host": byte 0: expected a value, found 'c' (not_json)`,
		},
		{
			name: "trailing comma",
			err:  WhyNotJSON("/t", []byte(`{"a":1,}`)),
			want: `znode /t: payload is {"a":1,}: byte 7: expected a field name, found '}' (not_json)`,
		},
		{
			name: "missing field",
			err:  errorOf(DecodeBroker("/brokers/ids/7", []byte(`{}`))),
			want: `znode /brokers/ids/7: field version is missing (missing_field)`,
		},
		{
			name: "nested field of the wrong type",
			err:  errorOf(DecodeTopic("/brokers/topics/t", []byte(`{"partitions":{"0":["1"]}}`))),
			want: `znode /brokers/topics/t: field partitions.0[0] is "1": it is a string, not an int (wrong_type)`,
		},
		{
			name: "control character is escaped",
			err:  errorOf(DecodeConfig("/c", []byte(`{"config":{"a\u0007":1}}`))),
			want: `znode /c: field config.a\a is 1: it is an int, not a string (wrong_type)`,
		},
		{
			name: "long payload is truncated",
			err:  errorOf(DecodeControllerEpoch("/e", []byte(strings.Repeat("é", 100)))),
			want: `znode /e: payload is "` + strings.Repeat("é", 38) + `…": the epoch is not a decimal number of 32 bits (not_a_number)`,
		},
	}
	for _, tt := range tests {
		if tt.err == nil || tt.err.Error() != tt.want {
			t.Errorf("%s:\n got %v\nwant %s", tt.name, tt.err, tt.want)
		}
	}
}

func TestWhyNotJSONAcceptsValidJSON(t *testing.T) {
	if err := WhyNotJSON("/t", []byte(`{}`)); err != nil {
		t.Errorf("got %v, want nil", err)
	}
}

// errorOf returns the error that ends a decoder's results, or nil.
func errorOf(results ...any) error {
	err, _ := results[len(results)-1].(error)
	return err
}
