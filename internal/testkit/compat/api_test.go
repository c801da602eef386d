package compat

import (
	"flag"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// These tests protect programs that import kstate's public packages. An apiDescriber (see
// describe_test.go) turns a package's API into lines, and no line that is listed in testdata may
// disappear.

var update = flag.Bool("update", false, "add what is new to the lists of promises")

const moduleRoot = "../../.."

var publicPackages = []string{"model", "engine", "zkwatch", "ui"}

func TestPromisedGoNames(t *testing.T) {
	packages := newImporter(t)

	// Describe all packages before checking any, because one may use another's aliases.
	describer := newAPIDescriber()
	api := map[string][]string{}
	for _, name := range publicPackages {
		pkg, err := packages.Import("kstate/" + name)
		if err != nil {
			t.Fatal(err)
		}
		api[name] = describer.describe(pkg)
	}

	for _, name := range publicPackages {
		list := List{Path: "testdata/" + name + ".txt", Update: *update, Equivalents: describer.equivalents}
		if err := list.Check(api[name]); err != nil {
			t.Error(err)
		}
	}
}

// newImporter compiles the public packages and returns an importer for the compiler's export data.
func newImporter(t *testing.T) types.Importer {
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, name := range publicPackages {
		args = append(args, "kstate/"+name)
		dependOnSources(t, filepath.Join(moduleRoot, name))
	}
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	exportFiles := map[string]string{} // by import path
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exportFiles[path] = file
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exportFiles[path])
	})
}

// dependOnSources makes go test discard its cached result when a Go file in dir changes. The cache
// tracks only the files that the test process itself has looked at.
func dependOnSources(t *testing.T, dir string) {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, file := range files {
		if _, err := os.Stat(file); err != nil {
			t.Fatal(err)
		}
	}
}

// The check must reject changes that can break a program, and accept those that can't.
func TestAPICheckDetectsBreakingChanges(t *testing.T) {
	const released = `package p
		const C = 1
		type T struct{ A int; b int }
		func (t *T) M(n int) {}
		type I interface{ M(int) }
		func F(t T) {}`

	const breaking, compatible = true, false
	tests := []struct {
		name         string
		replacements []string // pairs of old and new text
		wantBreak    bool
	}{
		{"function is removed", []string{"func F", "func f"}, breaking},
		{"parameter is added", []string{"F(t T)", "F(t T, n int)"}, breaking},
		{"constant changes its value", []string{"C = 1", "C = 2"}, breaking},
		{"field changes its type", []string{"A int", "A int64"}, breaking},
		{"struct stops being comparable", []string{"b int", "b []int"}, breaking},
		{"interface gains a method", []string{"M(int) }", "M(int); N() }"}, breaking},
		{"type is renamed", []string{"type T", "type U", "*T", "*U", "t T", "t U"}, breaking},

		{"type is renamed behind an alias", []string{"type T", "type T = U\ntype U", "*T", "*U", "t T", "t U"}, compatible},
		{"field is added", []string{"A int", "A, B int"}, compatible},
		{"parameter is renamed", []string{"n int", "count int"}, compatible},
		{"pointer receiver becomes a value receiver", []string{"t *T", "t T"}, compatible},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			listPath := filepath.Join(t.TempDir(), "list")
			if err := checkAndUpdate(t, released, listPath); err != nil {
				t.Fatal(err)
			}
			changed := strings.NewReplacer(tt.replacements...).Replace(released)

			// Check twice, because updating the list must not hide a break.
			for attempt := 1; attempt <= 2; attempt++ {
				err := checkAndUpdate(t, changed, listPath)
				if gotBreak := err != nil; gotBreak != tt.wantBreak {
					t.Errorf("check %d: got error %v, want a break: %v", attempt, err, tt.wantBreak)
				}
			}
		})
	}
}

// checkAndUpdate checks the API of a one-file package against a list, and adds new lines to the list.
func checkAndUpdate(t *testing.T, source, listPath string) error {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "p.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := new(types.Config).Check("p", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}

	describer := newAPIDescriber()
	list := List{Path: listPath, Update: true, Equivalents: describer.equivalents}
	return list.Check(describer.describe(pkg))
}
