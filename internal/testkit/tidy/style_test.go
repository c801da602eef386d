package tidy

import (
	"bytes"
	"go/ast"
	"go/format"
	"path"
	"testing"
)

// These limits don't apply to tests and generated files.
const (
	maxFileLines     = 600
	maxFunctionLines = 120
)

func TestFilesAndFunctionsAreShortEnough(t *testing.T) {
	for _, file := range goFiles(t) {
		if file.isTest() || ast.IsGenerated(file.ast) {
			continue
		}

		if lines := bytes.Count(file.text, []byte("\n")); lines > maxFileLines {
			t.Errorf("%s has %d lines, want at most %d: split it by subject", file.path, lines, maxFileLines)
		}
		for _, fn := range file.funcs() {
			lines := fset.Position(fn.End()).Line - fset.Position(fn.Pos()).Line + 1
			if lines > maxFunctionLines {
				t.Errorf("%s: %s has %d lines, want at most %d",
					position(fn.Pos()), fn.Name.Name, lines, maxFunctionLines)
			}
		}
	}
}

func TestEveryPackageHasADocFile(t *testing.T) {
	packages := map[string]bool{}
	documented := map[string]bool{}
	for _, file := range goFiles(t) {
		packages[file.pkg()] = true

		packageComment := file.ast.Doc
		if packageComment == nil || file.isTest() {
			continue
		}
		if path.Base(file.path) == "doc.go" {
			documented[file.pkg()] = true
		} else {
			t.Errorf("%s: the package comment belongs in doc.go", position(packageComment.Pos()))
		}
	}

	for pkg := range packages {
		if !documented[pkg] {
			t.Errorf("package %s has no doc.go with a package comment", pkg)
		}
	}
}

func TestFilesAreFormatted(t *testing.T) {
	for _, file := range goFiles(t) {
		formatted, err := format.Source(file.text)
		if err != nil {
			t.Errorf("%s: %v", file.path, err)
		} else if !bytes.Equal(file.text, formatted) {
			t.Errorf("%s is not formatted: run gofmt", file.path)
		}
	}
}
