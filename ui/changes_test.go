package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/dump"
)

func textOfLines(lines []line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.Text() + "\n")
	}
	return b.String()
}

func TestOldAndNewContent(t *testing.T) {
	var p dump.Payloads
	got := textOfLines(p.Changed("/x", []byte(`{"leader":1,"isr":[1,2],"gone":1}`), []byte(`{"leader":2,"isr":[1,2]}`)))
	if want := " {\n-  \"leader\": 1,\n+  \"leader\": 2,\n   \"isr\": [1, 2]\n-  \"gone\": 1\n }\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	var r model.Record
	path := model.ConfigEntityPath(model.ConfigTypeBrokers, "1")
	with := func(password string) model.Znode {
		return model.Znode{Path: path, Data: model.EncodeConfig(map[string]string{"ssl.key.password": password})}
	}
	r.Keep(with("before-secret"), with("after-secret"))
	if got := textOfLines(changeLines(r.Changed.Changes, &p)); strings.Contains(got, "-secret") || !strings.Contains(got, "set "+path) {
		t.Errorf("got\n%s", got)
	}
}

// Malformed JSON is shown as it is, without a panic.
func FuzzPayload(f *testing.F) {
	for _, s := range []string{`{"a":[1,{"b":"\\"}]}`, `[`, `"`, `{"a":"\u00`, "\x1b[31m", `[[[[]]]]`, `"\"`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var p dump.Payloads
		p.Lines(data)
	})
}

// Secret settings are not in a record of the log.
func TestSecretsAreNotShown(t *testing.T) {
	path, data := model.TopicConfigPath("orders"), []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2","retention.ms":"1"}}`)
	var texts []string
	var p dump.Payloads
	for _, l := range dump.CallLines(&model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: path, Data: data}, {Kind: model.OpGet, Path: path}}},
		&model.Result{Ops: []model.OpResult{{}, {Data: data}}}, &p) {
		texts = append(texts, l.Text())
	}
	text := strings.Join(texts, "\n")
	if strings.Contains(text, "hunter2") || strings.Count(text, `"***"`) != 2 || strings.Count(text, `"retention.ms": "1"`) != 2 {
		t.Errorf("shown:\n%s", text)
	}
}
