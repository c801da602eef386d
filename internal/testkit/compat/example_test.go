package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// The manual's program prints what its comment says, in a module of its own, which can't import internal packages.
func TestTheExampleRunsOutsideTheModule(t *testing.T) {
	clone, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(clone, "docs", "compatibility.md"))
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```text\n(require .*?)```.*?```go\n(.*?// (.*?\n).*?)```").FindStringSubmatch(string(page))
	if blocks == nil {
		t.Fatal("the page has no example")
	}
	sums, err := os.ReadFile(filepath.Join(clone, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	// With kstate's own list of modules, the go command needs nothing that go.sum lacks, and so no network.
	own, err := os.ReadFile(filepath.Join(clone, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	module := strings.Replace(string(own), "module kstate", "module example", 1)
	module += strings.Replace(blocks[1], "../kstate", strconv.Quote(clone), 1)
	run := exec.CommandContext(t.Context(), "go", "run", "-mod=readonly", ".")
	run.Dir = t.TempDir()
	run.Env = append(os.Environ(), "GOWORK=off")
	for name, text := range map[string]string{"go.mod": module, "go.sum": string(sums), "main.go": blocks[2]} {
		if err := os.WriteFile(filepath.Join(run.Dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := run.CombinedOutput(); err != nil || !strings.HasSuffix(string(out), blocks[3]) {
		t.Errorf("%v: it prints %s, want %s", err, out, blocks[3])
	}
}
