package state

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func load(text string) (*File, error) { return Load(strings.NewReader(text)) }

func TestLoadReadsWhatTheFormatSays(t *testing.T) {
	f, err := load(`{"what": "ignored", "format": 1, "chroot": "/a/b/", "later": {"x": [1, 2]},
		"config": {"controller_id": 2, "delete_topic_enable": false},
		"znodes": [
			{"path": "/a/b/z", "data": "ü", "version": 3, "czxid": 71, "ephemeral": true, "unknown": 1},
			{"path": "/a/b/c/d", "data_b64": "AP8="},
			{"path": "/a/b/empty", "data": ""},
			{"path": "/other/x", "error": "NoAuth", "acl": [{"scheme": "world", "id": "anyone", "perms": "r"}]}],
		"expect": {"anything": null}}`)
	if err != nil {
		t.Fatal(err)
	}
	config := DefaultConfig()
	config.ControllerID, config.Settings = 2, config.Settings.WithRecorded(treeFileSource, "delete.topic.enable", "false")
	equal(t, "chroot", f.Chroot, "/a/b")
	equal(t, "config is equal", f.Config.Equal(config), true)
	equal(t, "outside the chroot", f.Snapshot().Ignored(), 2)
	var have []string
	for _, z := range f.Znodes {
		have = append(have, fmt.Sprintf("%s %q null=%t eph=%t v%d c%d %s", z.Path, z.Data, z.Data == nil, z.Ephemeral, z.Version, z.Czxid, z.Error))
	}
	equal(t, "znodes", have, []string{
		`/ "" null=true eph=false v0 c0 `,
		`/a "" null=true eph=false v0 c0 `,
		`/a/b "" null=true eph=false v0 c0 `,
		`/a/b/c "" null=true eph=false v0 c0 `,
		`/a/b/c/d "\x00\xff" null=false eph=false v0 c0 `,
		`/a/b/empty "" null=false eph=false v0 c0 `,
		`/a/b/z "ü" null=false eph=true v3 c71 `,
		`/other "" null=true eph=false v0 c0 `,
		`/other/x "" null=true eph=false v0 c0 NoAuth`,
	})
}

func TestLoadSaysWhatIsWrong(t *testing.T) {
	znodes := func(entries string) string { return `{"format": 1, "chroot": "", "znodes": [` + entries + `]}` }
	for _, c := range []struct{ text, want string }{
		{``, "the file is incomplete: it ends before its first znode"},
		{`[1]`, "not a JSON object"},
		{`hello`, "invalid JSON at byte 1"},
		{`{"format": 9, "znodes": []}`, "the file has format 9, but this kstate reads format 1"},
		{`{"format": 3, "broker_answers": {"brokers": {"1": null}}, "znodes": []}`, "field broker_answers: broker 1: field contact is missing"},
		{`{"format": 3, "broker_answers": {"brokers": {"1": {"contact": "answered", "logs": {"t": [{"dir": 1}]}}}}, "znodes": []}`, "a directory that is not listed"},
		{`{"format": "x"}`, `has format "x"`},
		{`{"znodes": []}`, "the field format is missing"},
		{`{"format": 1}`, "the field znodes is missing"},
		{`{"format": 1, "znodes": {}}`, "field znodes must be an array"},
		{`{"format": 1, "znodes": []} {}`, "more text after the end"},
		{`{"format": 1, "chroot": 7, "znodes": []}`, "field chroot: "},
		{`{"format": 1, "chroot": "a", "znodes": []}`, `field chroot "a": it does not begin with a slash`},
		{`{"format": 1, "config": {"delete_topic_enable": "yes"}, "znodes": []}`, "field config: field delete_topic_enable is a JSON string, but must be true or false"},
		{`{"format": 1, "znodes": [{"path": "/a"}, {"path": "/b", "da`, "the file is incomplete: it ends after znode 1, /a"},
		{`{"format": 1, "znodes": [{"path": "/a"}`, "the file is incomplete: it ends after znode 1, /a"},
		{znodes(`{"path": "/a"}, 7`), "znode entry 2: it is a JSON number, but must be an object"},
		{znodes(`{"data": "x"}`), "znode entry 1: field path is missing or empty"},
		{znodes(`{"path": "a"}`), `znode "a" (entry 1): field path: it does not begin with a slash`},
		{znodes(`{"path": "/a/"}`), "ends in a slash"},
		{znodes(`{"path": "/a//b"}`), "it has an empty name"},
		{znodes(`{"path": "/a/../b"}`), `it has the name ".."`},
		{znodes(`{"path": "/a", "data": "x", "data_b64": "eA=="}`), `znode "/a" (entry 1): it has both data and data_b64`},
		{znodes(`{"path": "/a", "data_b64": "*"}`), `znode "/a" (entry 1): field data_b64: illegal base64`},
		{znodes(`{"path": "/a", "version": "x"}`), `znode "/a" (entry 1): field version is a JSON string, but must be a 32-bit integer`},
		{znodes(`{"path": "/a"}, {"path": "/b"}, {"path": "/a"}`), `znode "/a" is in the file twice`},
	} {
		_, err := load(c.text)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\n  said %v\n  want %s", c.text, err, c.want)
		}
	}
}

func TestWriteIsReadBackTheSame(t *testing.T) {
	for _, path := range reportFiles(t) {
		f := loadFile(t, path)
		var b strings.Builder
		if err := Write(&b, f); err != nil {
			t.Fatal(err)
		}
		back, err := load(b.String())
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if !reflect.DeepEqual(back, f) {
			t.Errorf("%s does not come back as it was written", path)
		}
	}
}
