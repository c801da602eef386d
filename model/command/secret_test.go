package command

import (
	"strings"
	"testing"

	"kstate/model/znode"
)

func TestTextDoesNotQuoteSecrets(t *testing.T) {
	command := WriteZnode{Path: "/config/brokers/1", Data: []byte(`{"version":1,"config":{"my.passphrase":"4711"}}`)}

	if got := Text(command); strings.Contains(got, "4711") {
		t.Errorf("got %q, want a text without the passphrase", got)
	}
}

func TestMaskedPayload(t *testing.T) {
	tests := []struct{ name, path, data, want string }{
		{
			name: "broker's password",
			path: "/config/brokers/1",
			data: `{"version":1,"config":{"ssl.keystore.password":"hunter2","log.cleaner.threads":"2"}}`,
			want: `{"version":1,"config":{"log.cleaner.threads":"2","ssl.keystore.password":"***"}}`,
		},
		{
			name: "user's credential",
			path: "/config/users/u",
			data: `{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`,
			want: `{"version":1,"config":{"SCRAM-SHA-256":"***"}}`,
		},
		{
			name: "credential of a user's client",
			path: "/config/users/u/clients/c",
			data: `{"version":1,"config":{"SCRAM-SHA-512":"hunter2"}}`,
			want: `{"version":1,"config":{"SCRAM-SHA-512":"***"}}`,
		},
		{
			name: "config without secrets is not re-encoded",
			path: "/config/topics/t",
			data: `{"config":{"retention.ms":"1"},"version":1}`,
			want: `{"config":{"retention.ms":"1"},"version":1}`,
		},
		{
			name: "truncated config with a secret",
			path: "/config/topics/t",
			data: `{"version":1,"config":{"a.password":"hunter2"`,
			want: "***, 45 bytes that cannot be read as settings and may hold a secret",
		},
		{
			name: "truncated config without secrets",
			path: "/config/topics/t",
			data: `{"version":1,"config":{"a":"b"`,
			want: `{"version":1,"config":{"a":"b"`,
		},
		{
			name: "topic named password",
			path: "/brokers/topics/password",
			data: `{"partitions":{}}`,
			want: `{"partitions":{}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := *MaskedPayload(tt.path, []byte(tt.data)); got != tt.want {
				t.Errorf("MaskedPayload(%s, %s):\n got %s\nwant %s", tt.path, tt.data, got, tt.want)
			}
		})
	}

	if got := MaskedPayload("/config/topics/t", nil); got != nil {
		t.Errorf("null data: got %q, want nil", *got)
	}
}

// Other applications keep znodes too. Their data is masked, however harmless it looks.
func TestMaskedDataOfUnknownZnodes(t *testing.T) {
	tests := []struct {
		path, data string
		wantMasked bool
	}{
		{path: "/app/login", data: "PassWd=x", wantMasked: true},
		{path: "/app/tokens/a", data: "x", wantMasked: true},
		{path: "/config/cluster-links/a", data: `{"version":1,"config":{"api.key":"x"}}`, wantMasked: true},
		{path: "/app/db", data: `{"user":"bob","pw":"x"}`, wantMasked: true},
		{path: znode.TopicDeletionFlagPath, data: "true"},
		{path: "/config/topics/passes", data: `{"version":1,"config":{"bypass":"x"}}`},
	}
	for _, tt := range tests {
		got := string(MaskedData(tt.path, []byte(tt.data)))
		if masked := got != tt.data; masked != tt.wantMasked {
			t.Errorf("MaskedData(%s, %s) = %s, want masked = %t", tt.path, tt.data, got, tt.wantMasked)
		}
	}
}
