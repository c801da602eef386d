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

var update = flag.Bool("update", false, "write mirrors.txt")

func TestMirrors(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	source := regexp.MustCompile(`Kafka:\s+(\w*[A-Z][\w.]*\w)`)
	want := "# Generated from the comments: go test ./engine -run TestMirrors -update\n"
	for _, name := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range f.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Recv == nil || strings.HasSuffix(name, "_test.go") { // only methods take steps
				continue
			}
			if m := source.FindStringSubmatch(fn.Doc.Text()); m != nil {
				want += fmt.Sprintf("(%s).%s %s\n", types.ExprString(fn.Recv.List[0].Type), fn.Name, m[1])
			}
		}
	}
	if *update {
		if err := os.WriteFile("mirrors.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want != mirrorsText {
		t.Error("mirrors.txt is out of date: run this test with -update")
	}
}
