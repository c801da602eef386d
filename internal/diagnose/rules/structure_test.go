package rules

// These tests scan the package's source code to enforce rules of its design.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// forEachSourceNode calls visit for every syntax node in the package's non-test files.
func forEachSourceNode(t *testing.T, visit func(fileName string, node ast.Node)) {
	t.Helper()
	fileNames, _ := filepath.Glob("*.go")
	for _, fileName := range fileNames {
		if strings.HasSuffix(fileName, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), fileName, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			visit(fileName, node)
		}
	}
}

// selectedField returns "f" for an expression like x.f, and "" for any other.
func selectedField(expr ast.Expr) string {
	if selector, ok := expr.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	return ""
}

// Two things would let explanations of the same cluster disagree: a verdict that is corrected by a
// later pass, and a rule that checks whether its input came from znodes or from a controller's memory.
func TestVerdictIsSetOnceAndRulesIgnoreInputSource(t *testing.T) {
	assignedIn := map[string][]string{} // file names, by field
	forEachSourceNode(t, func(fileName string, node ast.Node) {
		switch node := node.(type) {
		case *ast.AssignStmt:
			for _, target := range node.Lhs {
				field := selectedField(target)
				assignedIn[field] = append(assignedIn[field], fileName)
			}
		case *ast.BinaryExpr:
			if selectedField(node.X) == "znodes" {
				t.Errorf("%s tests whether there are znodes; ask for the fact that it needs instead", fileName)
			}
		}
	})

	for _, field := range []string{"Found", "Undecided", "Answer"} {
		checkList(t, "assignments to "+field, assignedIn[field], "explain_conclude.go")
	}
}

// WithPrecautions protects the plans that start a broker. It can't see a start that is only mentioned
// in free text.
func TestBrokerStartsAreNotHiddenInFreeText(t *testing.T) {
	const (
		takesFreeText = `(\bbyHand\(|\bwait\(|\badvise\(|Advice: +)\s*(fmt\.Sprintf\(\s*)?`
		mentionsStart = `"[^"]*\b(re)?start (it|them|(\w+ )?brokers?)\b`
	)
	hiddenStart := regexp.MustCompile(takesFreeText + mentionsStart)
	concatenation := regexp.MustCompile(`"\s*\+\s*"`) // joins the parts of a wrapped string literal

	fileNames, _ := filepath.Glob("*.go")
	for _, fileName := range fileNames {
		source, err := os.ReadFile(fileName)
		if err != nil {
			t.Fatal(err)
		}

		unwrapped := concatenation.ReplaceAll(source, nil)
		for _, match := range hiddenStart.FindAll(unwrapped, -1) {
			t.Errorf("%s: use start, restart or startByHand: %s", fileName, match)
		}
	}
}
