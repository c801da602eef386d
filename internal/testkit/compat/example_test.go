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

const moduleRoot = "../../.."

// The example program in docs/compatibility.md must print what its comment says. It runs in a module
// of its own, which proves that it needs no internal package.
func TestDocumentedExampleRunsOutsideModule(t *testing.T) {
	root, err := filepath.Abs(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}

	// The page has a block of lines for go.mod, and then the program, whose comment gives its output.
	page := mustReadFile(t, filepath.Join(root, "docs", "compatibility.md"))
	match := regexp.MustCompile("(?s)```text\n(require .*?)```.*?```go\n(.*?// (.*?\n).*?)```").FindStringSubmatch(page)
	if match == nil {
		t.Fatal("docs/compatibility.md has no example")
	}
	goModLines, program, wantOutput := match[1], match[2], match[3]

	// Start from kstate's own go.mod and go.sum, so that the go command needs no network.
	goMod := mustReadFile(t, filepath.Join(root, "go.mod"))
	goMod = strings.Replace(goMod, "module kstate", "module example", 1)
	goMod += strings.Replace(goModLines, "../kstate", strconv.Quote(root), 1)
	files := map[string]string{
		"go.mod":  goMod,
		"go.sum":  mustReadFile(t, filepath.Join(root, "go.sum")),
		"main.go": program,
	}
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	cmd := exec.CommandContext(t.Context(), "go", "run", "-mod=readonly", ".")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=off")
	output, err := cmd.CombinedOutput()

	if err != nil {
		t.Fatalf("go run: %v\n%s", err, output)
	}
	if !strings.HasSuffix(string(output), wantOutput) {
		t.Errorf("the example printed %q, want %q", output, wantOutput)
	}
}

func mustReadFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
