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

func fileWith(t *testing.T, text string) File {
	path := filepath.Join(t.TempDir(), "contexts.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return File(path)
}

func TestStoredContexts(t *testing.T) {
	stored, err := os.ReadFile("testdata/version1.json")
	if err != nil {
		t.Fatal(err)
	}
	want := Set{
		"prod": {ClusterID: "MkU3OEVBNTcwNTJENDM2Qg", ReadOnly: true, Flags: map[string]Values{"ask-brokers": {"true"},
			"zookeeper": {"zk1:2181,zk2:2181/kafka"}, "zookeeper-timeout": {"5000"}, "zookeeper-tls-server-name": {"zk-a", "zk-b"}}},
		"test": {Flags: map[string]Values{"zookeeper": {"localhost:2181"}}},
	}
	for name, text := range map[string]string{
		"as written":    string(stored),
		"from Notepad":  "\ufeff" + strings.ReplaceAll(string(stored), "\n", "\r\n"),
		"with a number": strings.Replace(string(stored), `"5000"`, "5000", 1),
	} {
		if got, err := fileWith(t, text).Read(); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
	if written, err := encode(want); err != nil || string(written) != string(stored) {
		t.Errorf("%v\n%s", err, written)
	}
}

func add(name string) func(Set) error {
	return func(s Set) error {
		s[name] = Context{Flags: map[string]Values{"zookeeper": {"zk:2181"}}}
		return nil
	}
}

func TestABadFileIsRefusedAndKept(t *testing.T) {
	const head = `{"version": 1, "contexts": `
	for text, want := range map[string]string{
		head + "{\n\"a\": {},\n}}":             "line 3 is not valid JSON",
		head + `{"a": {`:                       "line 1 is not valid JSON",
		head + `{}} {}`:                        "line 1 is not valid JSON",
		`{"version": 2, "clusters": []}`:       `"version" is 2, but this kstate reads version 1`,
		`[]`:                                   "must be an object",
		"ab\x00c":                              "not a text file",
		head + `{"a": {"readonly": true}}}`:    `unknown field "readonly"`,
		head + `{"a": {"read_only": "hush"}}}`: "read_only must be true or false",
		head + `{"a": {"read_only": true, "READ_ONLY": false}}}`: `"READ_ONLY" appears twice`,
		head + "{\"a\": {},\n\"a\": {}}}":                        `line 2: "a" appears twice`,
		head + `{"a b": {}}}`:                                    "is not a name",
		head + `{"a": {"flags": {"x": {"y": "hush"}}}}}`:         "the value of a flag must be",
	} {
		f := fileWith(t, text)
		if err := f.Update(add("new")); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
		left, _ := os.ReadDir(filepath.Dir(string(f)))
		if after, _ := os.ReadFile(string(f)); string(after) != text || len(left) != 1 {
			t.Errorf("%s: afterwards %q and %v", text, after, left)
		}
	}
}

func TestUpdatesAtOnceLoseNothing(t *testing.T) {
	f := File(filepath.Join(t.TempDir(), "kstate", "contexts.json"))
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			if err := f.Update(add("c" + strconv.Itoa(i))); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if err := f.Update(add("C0")); err == nil {
		t.Error("a file was written that cannot be read")
	}
	if s, err := f.Read(); err != nil || len(s) != 4 {
		t.Errorf("%v, %v", s.Names(), err)
	}
	if info, err := os.Stat(string(f)); err != nil || !system.IsPrivate(info.Mode()) {
		t.Errorf("%v, %v", info, err)
	}
}

func TestALinkStaysALink(t *testing.T) {
	target, link := File(filepath.Join(t.TempDir(), "a")), File(filepath.Join(t.TempDir(), "b"))
	system.Symlink(t, string(target), string(link))
	for _, err := range []error{target.Update(add("one")), link.Update(add("two"))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if s, err := target.Read(); err != nil || len(s) != 2 {
		t.Errorf("%v, %v", s.Names(), err)
	}
}
