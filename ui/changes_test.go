package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/dump"
)

func TestZnodeDiffMarksChangedFields(t *testing.T) {
	before := []byte(`{"leader":1,"isr":[1,2],"gone":1}`)
	after := []byte(`{"leader":2,"isr":[1,2]}`)
	const want = ` {
-  "leader": 1,
+  "leader": 2,
   "isr": [1, 2]
-  "gone": 1
 }
`
	var payloads dump.Payloads
	got := znodeDiffText(payloads.Changed("/brokers/topics/t/partitions/0/state", before, after))

	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestZnodeDiffHidesPasswords(t *testing.T) {
	path := znode.ConfigEntityPath(znode.ConfigTypeBrokers, "1")
	configWith := func(password string) model.Znode {
		return model.Znode{Path: path, Data: znode.EncodeConfig(map[string]string{"ssl.key.password": password})}
	}
	var record history.Record
	record.Keep(configWith("before-secret"), configWith("after-secret"))

	got := znodeDiffText(changeLines(record.Changed.Changes, &dump.Payloads{}))

	checkContains(t, "the diff", got, "set "+path)
	checkOmits(t, "the diff", got, "-secret")
}

// znodeDiffText returns the lines of a diff without their styles.
func znodeDiffText(diff []line) string {
	var b strings.Builder
	for _, l := range diff {
		b.WriteString(l.Text() + "\n")
	}
	return b.String()
}
