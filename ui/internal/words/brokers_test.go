package words

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

func TestLastSeen(t *testing.T) {
	departure := finding.Departure{At: time.Date(2024, 5, 1, 6, 37, 22, 0, time.UTC)}
	departure.Broker.Endpoints = []model.Endpoint{{Listener: "SSL", Host: "kafka3", Port: 9093}}

	if got, want := LastSeen(departure, true), "last seen at 06:37:22 on SSL://kafka3:9093"; got != want {
		t.Errorf("broker that kstate saw go down: got %q, want %q", got, want)
	}
	if got := LastSeen(finding.Departure{}, false); got != "" {
		t.Errorf("broker that kstate never saw: got %q, want no text", got)
	}
}

func TestAskedAgoMentionsOnlyOldResponses(t *testing.T) {
	const nowMillis = 60_000
	tests := []struct {
		name   string
		asking *frame.Asking
		want   string
	}{
		{"no broker polling", nil, ""},
		{"not queried yet", &frame.Asking{}, ""},
		{"recent responses", &frame.Asking{At: nowMillis - 5_000}, ""},
		{"old responses", &frame.Asking{At: nowMillis - 30_000}, " (queried 30s ago)"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := AskedAgo(&frame.Frame{Now: nowMillis, Asking: tt.asking}); got != tt.want {
				t.Errorf("AskedAgo() = %q, want %q", got, tt.want)
			}
		})
	}
}
