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
