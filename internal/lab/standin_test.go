package lab

import "testing"

func TestSharedListener(t *testing.T) {
	tests := []struct {
		name      string
		listeners map[int32][]string // by broker
		want      string
	}{
		{
			name: "no brokers",
			want: "PLAINTEXT",
		},
		{
			name:      "all have PLAINTEXT",
			listeners: map[int32][]string{1: {"CLIENT", "PLAINTEXT"}, 2: {"PLAINTEXT"}},
			want:      "PLAINTEXT",
		},
		{
			name:      "first of several in alphabetical order",
			listeners: map[int32][]string{1: {"REPLICATION", "CLIENT"}, 2: {"CLIENT", "REPLICATION"}},
			want:      "CLIENT",
		},
		{
			name:      "one in common",
			listeners: map[int32][]string{1: {"A", "B"}, 2: {"B", "C"}},
			want:      "B",
		},
		{
			name:      "duplicate on one broker is not shared",
			listeners: map[int32][]string{1: {"A", "A"}, 2: {"B"}},
			want:      "PLAINTEXT",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := sharedListener(tt.listeners); got != tt.want {
				t.Errorf("sharedListener(%v): got %s, want %s", tt.listeners, got, tt.want)
			}
		})
	}
}
