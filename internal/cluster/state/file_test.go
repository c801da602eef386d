package state

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestLoadReadsKnownFieldsAndIgnoresOthers(t *testing.T) {
	file := mustLoad(t, `{"what": "ignored", "format": 1, "chroot": "/a/b/", "later": {"x": [1, 2]},
		"config": {"controller_id": 2, "delete_topic_enable": false},
		"znodes": [
			{"path": "/a/b/z", "data": "ü", "version": 3, "czxid": 71, "ephemeral": true, "unknown": 1},
			{"path": "/a/b/c/d", "data_b64": "AP8="},
			{"path": "/a/b/empty", "data": ""},
			{"path": "/other/x", "error": "NoAuth", "acl": [{"scheme": "world", "id": "anyone", "perms": "r"}]}],
		"expect": {"anything": null}}`)

	checkEqual(t, "chroot", file.Chroot, "/a/b")
	checkEqual(t, "znodes outside the chroot", file.Snapshot().Ignored(), 2)

	wantConfig := DefaultConfig()
	wantConfig.ControllerID = 2
	wantConfig.Settings = wantConfig.Settings.WithRecorded(treeFileSource, "delete.topic.enable", "false")
	if !file.Config.Equal(wantConfig) {
		t.Errorf("config: got %+v, want %+v", file.Config, wantConfig)
	}

	// Load sorts the znodes and adds their missing ancestors. It keeps empty data distinct from none.
	wantZnodes := []Znode{
		{Path: "/"},
		{Path: "/a"},
		{Path: "/a/b"},
		{Path: "/a/b/c"},
		{Path: "/a/b/c/d", Data: []byte{0x00, 0xff}},
		{Path: "/a/b/empty", Data: []byte{}},
		{Path: "/a/b/z", Data: []byte("ü"), Ephemeral: true, Version: 3, Czxid: 71},
		{Path: "/other"},
		{Path: "/other/x", Error: "NoAuth"},
	}
	checkEqual(t, "znodes", describeZnodes(file.Znodes), describeZnodes(wantZnodes))
}

func describeZnodes(znodes []Znode) (lines []string) {
	for _, z := range znodes {
		lines = append(lines, fmt.Sprintf("%s data=%q null=%t ephemeral=%t version=%d czxid=%d error=%s",
			z.Path, z.Data, z.Data == nil, z.Ephemeral, z.Version, z.Czxid, z.Error))
	}
	return lines
}

func checkLoadFails(t *testing.T, text, wantErr string) {
	t.Helper()
	if _, err := Load(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), wantErr) {
		t.Errorf("Load(%s): got error %v, want one containing %q", text, err, wantErr)
	}
}

func TestLoadExplainsInvalidFile(t *testing.T) {
	tests := []struct{ text, wantErr string }{
		// The file is not a single JSON object.
		{`[1]`, "not a JSON object"},
		{`hello`, "invalid JSON at byte 1"},
		{`{"format": 1, "znodes": []} {}`, "more text after the end"},

		// The file is cut off.
		{``, "the file is incomplete: it ends before its first znode"},
		{`{"format": 1, "znodes": [{"path": "/a"}`, "the file is incomplete: it ends after znode 1, /a"},
		{`{"format": 1, "znodes": [{"path": "/a"}, {"path": "/b", "da`, "the file is incomplete: it ends after znode 1, /a"},

		// A field is missing or invalid.
		{`{"znodes": []}`, "the field format is missing"},
		{`{"format": "x"}`, `has format "x"`},
		{`{"format": 9, "znodes": []}`, "the file has format 9, but this kstate reads format 1"},
		{`{"format": 1}`, "the field znodes is missing"},
		{`{"format": 1, "znodes": {}}`, "field znodes must be an array"},
		{`{"format": 1, "chroot": 7, "znodes": []}`, "field chroot: "},
		{`{"format": 1, "chroot": "a", "znodes": []}`, `field chroot "a": it does not begin with a slash`},
		{
			`{"format": 1, "config": {"delete_topic_enable": "yes"}, "znodes": []}`,
			"field config: field delete_topic_enable is a JSON string, but must be true or false",
		},
		{
			`{"format": 3, "broker_answers": {"brokers": {"1": null}}, "znodes": []}`,
			"field broker_answers: broker 1: field contact is missing",
		},
		{
			`{"format": 3, "broker_answers": {"brokers": {"1": {"contact": "answered", "logs": {"t": [{"dir": 1}]}}}}, "znodes": []}`,
			"a directory that is not listed",
		},
	}
	for _, tt := range tests {
		checkLoadFails(t, tt.text, tt.wantErr)
	}
}

func TestLoadExplainsInvalidZnode(t *testing.T) {
	tests := []struct{ entries, wantErr string }{
		{`{"path": "/a"}, 7`, "znode entry 2: it is a JSON number, but must be an object"},
		{`{"path": "/a"}, {"path": "/b"}, {"path": "/a"}`, `znode "/a" is in the file twice`},

		// The path is invalid.
		{`{"data": "x"}`, "znode entry 1: field path is missing or empty"},
		{`{"path": "a"}`, `znode "a" (entry 1): field path: it does not begin with a slash`},
		{`{"path": "/a/"}`, "ends in a slash"},
		{`{"path": "/a//b"}`, "it has an empty name"},
		{`{"path": "/a/../b"}`, `it has the name ".."`},

		// Another field is invalid.
		{`{"path": "/a", "data": "x", "data_b64": "eA=="}`, `znode "/a" (entry 1): it has both data and data_b64`},
		{`{"path": "/a", "data_b64": "*"}`, `znode "/a" (entry 1): field data_b64: illegal base64`},
		{
			`{"path": "/a", "version": "x"}`,
			`znode "/a" (entry 1): field version is a JSON string, but must be a 32-bit integer`,
		},
	}
	for _, tt := range tests {
		checkLoadFails(t, `{"format": 1, "chroot": "", "znodes": [`+tt.entries+`]}`, tt.wantErr)
	}
}

func TestWriteAndLoadRoundTrip(t *testing.T) {
	for _, path := range reportFiles(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			want := mustLoadFile(t, path)

			got := mustLoad(t, mustWrite(t, want))

			if !reflect.DeepEqual(got, want) {
				t.Error("the file differs after Write and Load")
			}
		})
	}
}
