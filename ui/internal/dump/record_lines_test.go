package dump

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

func TestCallLinesMaskSecrets(t *testing.T) {
	// The config appears twice: as the data of a write, and as the result of a read.
	path := znode.TopicConfigPath("orders")
	config := []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2","retention.ms":"1"}}`)
	call := &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: path, Data: config}, {Kind: model.OpGet, Path: path}}}
	result := &model.Result{Ops: []model.OpResult{{}, {Data: config}}}

	text := joinLines(CallLines(call, result, &Payloads{}))

	wantCounts := map[string]int{
		"hunter2":             0,
		`"***"`:               2,
		`"retention.ms": "1"`: 2,
	}
	for part, want := range wantCounts {
		if got := strings.Count(text, part); got != want {
			t.Errorf("%s appears %d times, want %d, in:\n%s", part, got, want, text)
		}
	}
}
