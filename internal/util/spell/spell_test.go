package spell

import (
	"slices"
	"testing"
)

func TestNearFindsOrdinarySlips(t *testing.T) {
	topics := []string{"payments", "orders", "orders-eu", "borders"}
	tests := map[string][]string{
		"paymnts":   {"payments"},
		"paymnets":  {"payments"},
		"ORDERS":    {"orders", "borders", "orders-eu"},
		"inventory": nil,
	}
	for typed, want := range tests {
		if got := Near(typed, topics); !slices.Equal(got, want) {
			t.Errorf("Near(%q) = %q, want %q", typed, got, want)
		}
	}
}

func TestMeantChoosesOnlyACloseName(t *testing.T) {
	settings := []string{"min.insync.replicas", "broker.id"}
	tests := map[string]string{
		"min.insync.replica":  "min.insync.replicas",
		"MIN_INSYNC_REPLICAS": "min.insync.replicas",
		"broker.rack":         "",
	}
	for typed, want := range tests {
		if got := Meant(typed, settings); got != want {
			t.Errorf("Meant(%q) = %q, want %q", typed, got, want)
		}
	}
}
