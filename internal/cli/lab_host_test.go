package cli

import (
	"strings"
	"testing"

	"kstate/zkwatch"
)

func TestLabHintWarnsOfLostDataFirst(t *testing.T) {
	text := labHint(&zkwatch.NoKafkaError{})
	before, _, offered := strings.Cut(text, "kstate lab")
	if !offered || !strings.Contains(before, "lost its data") {
		t.Error(text)
	}
}
