package rules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// A pass that corrects a verdict, or a rule that asks where its input came from, is how answers come to disagree.
func TestOnePlaceConcludesAndOneKnowsTheSource(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	writes := map[string][]string{}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.AssignStmt:
				for _, target := range n.Lhs {
					writes[fieldName(target)] = append(writes[fieldName(target)], name)
				}
			case *ast.BinaryExpr:
				if fieldName(n.X) == "znodes" {
					t.Errorf("%s tests whether there are znodes: ask for a fact", name)
				}
			}
		}
	}
	for _, field := range []string{"Found", "Undecided", "Answer"} {
		if !slices.Equal(writes[field], []string{"explain_conclude.go"}) {
			t.Errorf("%s is set in %v", field, writes[field])
		}
	}
}

func fieldName(x ast.Expr) string {
	if selector, ok := x.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	return ""
}

func hasError(e *model.Explanation) bool {
	return slices.ContainsFunc(e.Problems, func(f model.Finding) bool { return f.Severity == model.SeverityError })
}
