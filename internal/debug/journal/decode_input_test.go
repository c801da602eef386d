package journal

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"testing"
)

// The tables in decode_input.go must list every type of input and request in package model. Otherwise a
// recording that contains one could not be read.
func TestEveryInputIsKnown(t *testing.T) {
	tests := []struct {
		file   string // in package model
		method string // the method that identifies the types in that file
		table  map[string]reflect.Type
	}{
		{file: "input.go", method: "String", table: inputTypes},
		{file: "admin_request.go", method: "RequestName", table: requestTypes},
	}
	for _, tt := range tests {
		t.Run(tt.file, func(t *testing.T) {
			inTable := map[string]bool{}
			for _, typ := range tt.table {
				inTable[typ.Name()] = true
			}

			declared := typesWithMethod(t, filepath.Join("..", "..", "..", "model", tt.file), tt.method)

			for _, name := range declared {
				if !inTable[name] {
					t.Errorf("model.%s is not in the tables of decode_input.go: a recording that has it could not be read", name)
				}
			}
			if len(tt.table) != len(declared) {
				t.Errorf("the table has %d types, want the %d in %s", len(tt.table), len(declared), tt.file)
			}
		})
	}
}

// typesWithMethod returns the names of the types for which a Go file declares the method with a pointer receiver.
func typesWithMethod(t *testing.T, path, method string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if !ok || fn.Name.Name != method || fn.Recv == nil {
			continue
		}
		if pointer, ok := fn.Recv.List[0].Type.(*ast.StarExpr); ok {
			names = append(names, pointer.X.(*ast.Ident).Name)
		}
	}
	return names
}
