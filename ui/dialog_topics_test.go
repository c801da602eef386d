package ui

import (
	"maps"
	"testing"
)

func TestASettingMayBeAList(t *testing.T) {
	want := map[string]string{"cleanup.policy": "compact,delete", "retention.ms": "5"}
	for _, text := range []string{"cleanup.policy=compact,delete,retention.ms=5", "retention.ms=5, cleanup.policy=[compact, delete]"} {
		if got, err := configPairs(text); err != nil || !maps.Equal(got, want) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}
