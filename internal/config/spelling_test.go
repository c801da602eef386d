package config

import "testing"

func TestSuggestName(t *testing.T) {
	tests := []struct{ name, want string }{
		// Typos.
		{"min.insync.replica", MinISR},
		{"min.in.sync.replicas", MinISR},
		{"zookeper.connect", ZooKeeperConnect},
		{"ssl.keystore.pasword", "ssl.keystore.password"},
		{"sasl.mechanisms", "sasl.mechanism"},

		// Environment variables in place of settings.
		{"MIN_INSYNC_REPLICAS", MinISR},
		{"KAFKA_MIN_INSYNC_REPLICAS", MinISR},
		{"KAFKA_CFG_MIN_INSYNC_REPLICAS", MinISR},

		// Valid or unrelated names get no suggestion.
		{MinISR, ""},
		{"KAFKA_HEAP_OPTS", ""},
		{"log.dir", ""},
		{"bootstrap.servers", ""},
		{"group.id", ""},
		{"client.id", ""},
		{"confluent.support.metrics.enable", ""},
		{"listener.name.a.ssl.client.auth", ""},
	}
	for _, tt := range tests {
		if got := SuggestName(tt.name); got != tt.want {
			t.Errorf("SuggestName(%q): got %q, want %q", tt.name, got, tt.want)
		}
	}
}
