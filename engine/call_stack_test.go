package engine

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write methods.txt")

// TestMethods checks that methods.txt is up to date, or rewrites it with -update. The file lists the Kafka
// methods on which a user can set a breakpoint. These are the methods that a comment in this package
// cites as "Kafka: Class.method", provided that the Go method can take a step.
func TestMethods(t *testing.T) {
	citation := regexp.MustCompile(`Kafka:\s+(\w*[A-Z][\w.]*\w)`)
	functions, info := engineFunctions(t)
	takesSteps := stepTakers(functions, info)

	want := "# Generated from the comments: go test ./engine -run TestMethods -update\n"
	for _, fn := range functions {
		match := citation.FindStringSubmatch(fn.Doc.Text())
		if match == nil || fn.Recv == nil || !takesSteps[fn] {
			continue
		}

		kafkaName := match[1]
		goName := fmt.Sprintf("(%s).%s", types.ExprString(fn.Recv.List[0].Type), fn.Name)
		if goName == conventionalGoName(kafkaName) {
			want += kafkaName + "\n"
		} else {
			want += kafkaName + " " + goName + "\n"
		}
	}

	if *update {
		if err := os.WriteFile("methods.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if methodsText != want {
		t.Error("methods.txt is out of date: run this test with -update")
	}
}

// engineFunctions parses the package's source files. It returns their functions, and what each identifier
// refers to.
func engineFunctions(t *testing.T) ([]*ast.FuncDecl, *types.Info) {
	fset := token.NewFileSet()
	var files []*ast.File
	var functions []*ast.FuncDecl

	names, _ := filepath.Glob("*.go")
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(fset, name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok {
				functions = append(functions, fn)
			}
		}
	}

	// Ignore type errors. The imports aren't loaded, but only the package's own names matter.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	checker := types.Config{Error: func(error) {}}
	_, _ = checker.Check("engine", fset, files, info)
	return functions, info
}

// stepTakers returns the functions that can reach stepper.step. No other function is ever on the stack
// of a step, so a breakpoint on it would never be hit.
func stepTakers(functions []*ast.FuncDecl, info *types.Info) map[*ast.FuncDecl]bool {
	// Find the callers of each function, keyed by the position of its name.
	callers := map[token.Pos][]*ast.FuncDecl{}
	for _, fn := range functions {
		ast.Inspect(fn.Body, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && info.Uses[name] != nil {
				callee := info.Uses[name].Pos()
				callers[callee] = append(callers[callee], fn)
			}
			return !startsAdminRequest(node) // the work passed to startAdminRequest runs on a stack of its own
		})
	}

	// Walk up from step through its callers.
	var queue []*ast.FuncDecl
	for _, fn := range functions {
		if fn.Name.Name == "step" {
			queue = append(queue, fn)
		}
	}
	takers := map[*ast.FuncDecl]bool{}
	for len(queue) > 0 {
		fn := queue[0]
		queue = queue[1:]
		if !takers[fn] {
			takers[fn] = true
			queue = append(queue, callers[fn.Name.Pos()]...)
		}
	}
	return takers
}

func startsAdminRequest(node ast.Node) bool {
	call, ok := node.(*ast.CallExpr)
	return ok && strings.HasSuffix(types.ExprString(call.Fun), ".startAdminRequest")
}
