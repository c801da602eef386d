package tidy

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// This file reads and parses the repository's files for the other tests.

const module = "kstate"

// root is the directory that contains go.mod, relative to this package.
var root = filepath.Join("..", "..", "..")

var fset = token.NewFileSet()

// A goFile is a parsed Go file of the repository.
type goFile struct {
	path string // relative to root, with slashes
	text []byte
	ast  *ast.File
}

// pkg returns the directory of the file's package, such as "internal/cli".
func (f goFile) pkg() string { return path.Dir(f.path) }

func (f goFile) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

// imports returns the file's import paths, in the order of f.ast.Imports.
func (f goFile) imports() []string {
	var paths []string
	for _, spec := range f.ast.Imports {
		importPath, _ := strconv.Unquote(spec.Path.Value) // can't fail, because the file has been parsed
		paths = append(paths, importPath)
	}
	return paths
}

// funcs returns the file's functions and methods.
func (f goFile) funcs() []*ast.FuncDecl {
	var funcs []*ast.FuncDecl
	for _, decl := range f.ast.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok {
			funcs = append(funcs, fn)
		}
	}
	return funcs
}

// goFiles returns the Go files of all packages, regardless of build tags. It parses them only once.
func goFiles(t *testing.T) []goFile {
	t.Helper()
	files, err := parseTreeOnce()
	if err != nil {
		t.Fatalf("read the Go files of the tree: %v", err)
	}
	return files
}

var parseTreeOnce = sync.OnceValues(parseTree)

func parseTree() ([]goFile, error) {
	var files []goFile
	err := filepath.WalkDir(root, func(filePath string, entry fs.DirEntry, err error) error {
		if err != nil || filePath == root {
			return err
		}

		// Ignore the same names as the go command.
		name := entry.Name()
		isHidden := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
		if entry.IsDir() && (isHidden || name == "testdata" || name == "vendor") {
			return fs.SkipDir
		}
		if entry.IsDir() || isHidden || !strings.HasSuffix(name, ".go") {
			return nil
		}

		file, err := parseFile(filePath)
		if err != nil {
			return err
		}
		files = append(files, file)
		return nil
	})
	return files, err
}

func parseFile(filePath string) (goFile, error) {
	text, err := os.ReadFile(filePath)
	if err != nil {
		return goFile{}, err
	}
	relative, err := filepath.Rel(root, filePath)
	if err != nil {
		return goFile{}, err
	}
	relative = filepath.ToSlash(relative)

	syntax, err := parser.ParseFile(fset, relative, text, parser.ParseComments|parser.SkipObjectResolution)
	return goFile{path: relative, text: text, ast: syntax}, err
}

// position formats pos as path:line.
func position(pos token.Pos) string {
	p := fset.Position(pos)
	return fmt.Sprintf("%s:%d", p.Filename, p.Line)
}

// findCall returns the position of the first call to pkg.name within node, or to name if pkg is empty.
// If there is no such call, the position is invalid.
func findCall(node ast.Node, pkg, name string) token.Pos {
	for n := range ast.Preorder(node) {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			continue
		}
		callee := call.Fun
		if generic, ok := callee.(*ast.IndexExpr); ok {
			callee = generic.X // drop the type argument
		}

		switch callee := callee.(type) {
		case *ast.Ident:
			if pkg == "" && callee.Name == name {
				return callee.Pos()
			}
		case *ast.SelectorExpr:
			if isIdent(callee.X, pkg) && callee.Sel.Name == name {
				return callee.Pos()
			}
		}
	}
	return token.NoPos
}

func isIdent(expr ast.Expr, name string) bool {
	ident, ok := expr.(*ast.Ident)
	return ok && ident.Name == name
}

func mustReadFile(t *testing.T, filePath string) string {
	t.Helper()
	data, err := os.ReadFile(filePath)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// mustGlob returns the files that match a slash-separated pattern, which is relative to root.
func mustGlob(t *testing.T, pattern string) []string {
	t.Helper()
	matches, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return matches
}
