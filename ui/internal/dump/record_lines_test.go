package dump

import (
	"strings"
	"testing"

	"kstate/model"
)

// Secret settings are not in a record of the log.
func TestSecretsAreNotShown(t *testing.T) {
	path := model.TopicConfigPath("orders")
	data := []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2","retention.ms":"1"}}`)
	var texts []string
	var p Payloads
	for _, l := range CallLines(&model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: path, Data: data}, {Kind: model.OpGet, Path: path}}},
		&model.Result{Ops: []model.OpResult{{}, {Data: data}}}, &p) {
		texts = append(texts, l.Text())
	}
	text := strings.Join(texts, "\n")
	if strings.Contains(text, "hunter2") || strings.Count(text, `"***"`) != 2 || strings.Count(text, `"retention.ms": "1"`) != 2 {
		t.Errorf("shown:\n%s", text)
	}
}
