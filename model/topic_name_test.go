package model

import (
	"strings"
	"testing"
)

func TestValidateTopicNameAcceptsLegalNames(t *testing.T) {
	longest := strings.Repeat("x", 249)
	for _, name := range []string{"a", "orders", "A.b_c-9", "...", "__consumer_offsets", "logs-2024-1", "123", longest} {
		if err := ValidateTopicName(name); err != nil {
			t.Errorf("ValidateTopicName(%q) = %v, want nil", name, err)
		}
	}
}

// The error says what is wrong, and stays short even if the name is long.
func TestValidateTopicNameRejectsIllegalNames(t *testing.T) {
	tests := []struct{ name, wantErr string }{
		{"", "empty"},
		{".", `"."`},
		{"..", `".."`},
		{"bad name", "' '"},
		{"a/b", "'/'"},
		{"a%2Fb", "'%'"},
		{"é", "'é'"},
		{"\x00", `'\x00'`},
		{"a\xff", "\ufffd"},
		{strings.Repeat("x", 250), "250 characters"},
	}
	for _, tt := range tests {
		err := ValidateTopicName(tt.name)
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("ValidateTopicName(%q) = %v, want an error that contains %s", tt.name, err, tt.wantErr)
		} else if size := len(err.Error()); size > 250 {
			t.Errorf("ValidateTopicName(%q): the error has %d bytes, want at most 250", tt.name, size)
		}
	}
}

// Kafka's metric names don't distinguish "." from "_".
func TestTopicNameCollisions(t *testing.T) {
	tests := []struct {
		a, b string
		want bool
	}{
		{"orders.eu", "orders_eu", true},
		{"a", "a", true},
		{"a.b_c", "a_b.c", true},
		{"a.b", "a-b", false},
		{"a.", "a", false},
	}
	for _, tt := range tests {
		if got := TopicNamesCollide(tt.a, tt.b); got != tt.want {
			t.Errorf("TopicNamesCollide(%q, %q) = %t, want %t", tt.a, tt.b, got, tt.want)
		}
	}

	for name, want := range map[string]bool{"a.b": true, "a_b": true, "a-b": false} {
		if got := TopicNameMayCollide(name); got != want {
			t.Errorf("TopicNameMayCollide(%q) = %t, want %t", name, got, want)
		}
	}
}

func TestIsInternalTopic(t *testing.T) {
	for name, want := range map[string]bool{"__consumer_offsets": true, "__transaction_state": true, "__x": false} {
		if got := IsInternalTopic(name); got != want {
			t.Errorf("IsInternalTopic(%q) = %t, want %t", name, got, want)
		}
	}
}
