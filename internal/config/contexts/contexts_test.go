package contexts

import (
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"

	"kstate/internal/testkit/system"
)

// newFile writes a contexts file in a directory of its own.
func newFile(t *testing.T, text string) File {
	t.Helper()
	path := filepath.Join(t.TempDir(), "contexts.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return File(path)
}

func mustReadText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// addContext updates file with a new context of the given name.
func addContext(file File, name string) error {
	return file.Update(func(set Set) error {
		set[name] = Context{Flags: map[string]Values{"zookeeper": {"zk:2181"}}}
		return nil
	})
}

func checkContextCount(t *testing.T, file File, want int) {
	t.Helper()
	set, err := file.Read()
	if err != nil {
		t.Fatal(err)
	}
	if len(set) != want {
		t.Errorf("got contexts %v, want %d of them", set.Names(), want)
	}
}

// Users keep their contexts across releases, so version 1 of the format must not change.
func TestStoredContexts(t *testing.T) {
	stored := mustReadText(t, "testdata/version1.json")
	want := Set{
		"prod": {
			ClusterID: "MkU3OEVBNTcwNTJENDM2Qg",
			ReadOnly:  true,
			Flags: map[string]Values{
				"ask-brokers":               {"true"},
				"zookeeper":                 {"zk1:2181,zk2:2181/kafka"},
				"zookeeper-timeout":         {"5000"},
				"zookeeper-tls-server-name": {"zk-a", "zk-b"},
			},
		},
		"test": {Flags: map[string]Values{"zookeeper": {"localhost:2181"}}},
	}

	variants := map[string]string{
		"as written":              stored,
		"saved by Notepad":        "\ufeff" + strings.ReplaceAll(stored, "\n", "\r\n"),
		"with an unquoted number": strings.Replace(stored, `"5000"`, "5000", 1),
	}
	for name, text := range variants {
		t.Run(name, func(t *testing.T) {
			got, err := newFile(t, text).Read()
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}

	encoded, err := encode(want)
	if err != nil {
		t.Fatal(err)
	}
	if string(encoded) != stored {
		t.Errorf("encode: got\n%s\nwant\n%s", encoded, stored)
	}
}

func TestUpdateRejectsInvalidFileAndLeavesItAlone(t *testing.T) {
	// Values may be passwords, so errors must not quote them.
	const secret = "hush"
	withContexts := func(contexts string) string { return `{"version": 1, "contexts": ` + contexts + "}" }

	tests := []struct{ name, text, wantErr string }{
		{"trailing comma", withContexts("{\n\"a\": {},\n}"), "line 3 is not valid JSON"},
		{"truncated", `{"version": 1, "contexts": {"a": {`, "line 1 is not valid JSON"},
		{"second document", withContexts(`{}`) + " {}", "line 1 is not valid JSON"},
		{"newer version", `{"version": 2, "clusters": []}`, `"version" is 2, but this kstate reads version 1`},
		{"array", `[]`, "must be an object"},
		{"binary", "ab\x00c", "NUL bytes"},
		{"unknown field", withContexts(`{"a": {"readonly": true}}`), `unknown field "readonly"`},
		{"wrong type", withContexts(`{"a": {"read_only": "hush"}}`), "read_only must be true or false"},
		{"null", withContexts(`{"a": {"flags": null, "read_only": null}}`), `"contexts.a.read_only" cannot be null`},
		{"repeated field", withContexts(`{"a": {"read_only": true, "READ_ONLY": false}}`), `"READ_ONLY" appears twice`},
		{"repeated context", withContexts("{\"a\": {},\n\"a\": {}}"), `line 2: "a" appears twice`},
		{"invalid name", withContexts(`{"a b": {}}`), "is not a name"},
		{"object as a flag's value", withContexts(`{"a": {"flags": {"x": {"y": "hush"}}}}`), "the value of a flag must be"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			file := newFile(t, tt.text)

			err := addContext(file, "new")

			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Fatalf("got error %v, want one containing %q", err, tt.wantErr)
			}
			if strings.Contains(err.Error(), secret) {
				t.Errorf("got error %q, want it not to contain %q", err, secret)
			}
			if got := mustReadText(t, string(file)); got != tt.text {
				t.Errorf("the file now holds %q, want %q", got, tt.text)
			}
			if entries, _ := os.ReadDir(filepath.Dir(string(file))); len(entries) != 1 {
				t.Errorf("the directory now holds %v, want only the file", entries)
			}
		})
	}
}

func TestConcurrentUpdatesLoseNothing(t *testing.T) {
	const updates = 4
	file := File(filepath.Join(t.TempDir(), "kstate", "contexts.json"))

	var wg sync.WaitGroup
	for i := range updates {
		wg.Go(func() {
			if err := addContext(file, "c"+strconv.Itoa(i)); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()

	// Read rejects names that differ only in case, so Update must not write such a file.
	if err := addContext(file, "C0"); err == nil {
		t.Error("adding C0 beside c0 succeeded, want an error")
	}
	checkContextCount(t, file, updates)

	info, err := os.Stat(string(file))
	if err != nil {
		t.Fatal(err)
	}
	if !system.IsPrivate(info.Mode()) {
		t.Errorf("got mode %v, want a file that only its owner can read", info.Mode())
	}
}

func TestUpdateFollowsSymlink(t *testing.T) {
	target := File(filepath.Join(t.TempDir(), "a"))
	link := File(filepath.Join(t.TempDir(), "b"))
	system.Symlink(t, string(target), string(link))

	if err := addContext(target, "one"); err != nil {
		t.Fatal(err)
	}
	if err := addContext(link, "two"); err != nil {
		t.Fatal(err)
	}

	checkContextCount(t, target, 2)
}
