package rules

// These tests scan the package's source code to enforce rules of its design.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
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

// checkFuncsExist fails if one of the functions is not declared. A test that searches for their calls
// would otherwise pass after a rename, while guarding nothing.
func checkFuncsExist(t *testing.T, names []string) {
	t.Helper()
	declared := map[string]bool{}
	forEachSourceNode(t, func(_ string, node ast.Node) {
		if function, ok := node.(*ast.FuncDecl); ok {
			declared[function.Name.Name] = true
		}
	})

	for _, name := range names {
		if !declared[name] {
			t.Errorf("there is no function %s; if it was renamed, rename it in this test too", name)
		}
	}
}

// isField reports whether expr has the form x.name.
func isField(expr ast.Expr, name string) bool {
	selector, ok := expr.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == name
}

// The verdict of an explanation is in its fields Found, Undecided and Answer. If a later pass corrected
// one of them, explanations of the same cluster could disagree. So a second assignment is forbidden:
//
//	e.Found = true
func TestVerdictIsSetOnce(t *testing.T) {
	assignments := map[string][]string{} // by field, the file of each assignment to it
	forEachSourceNode(t, func(fileName string, node ast.Node) {
		assignment, ok := node.(*ast.AssignStmt)
		if !ok {
			return
		}
		for _, target := range assignment.Lhs {
			if field, ok := target.(*ast.SelectorExpr); ok {
				assignments[field.Sel.Name] = append(assignments[field.Sel.Name], fileName)
			}
		}
	})

	want := []string{"explain_conclude.go"}
	for _, field := range []string{"Found", "Undecided", "Answer"} {
		t.Run(field, func(t *testing.T) {
			if got := assignments[field]; !slices.Equal(got, want) {
				t.Errorf("got assignments to %s in %q, want exactly one, in %q", field, got, want)
			}
		})
	}
}

// A rule must give the same result whether its input came from znodes or from a controller's memory.
// So it may not find out which, by a comparison such as:
//
//	if c.znodes != nil {
func TestRulesIgnoreInputSource(t *testing.T) {
	_ = input{}.znodes // the name below must follow a rename of this field

	forEachSourceNode(t, func(fileName string, node ast.Node) {
		if comparison, ok := node.(*ast.BinaryExpr); ok && isField(comparison.X, "znodes") {
			t.Errorf("%s tests whether there are znodes; ask for the fact that it needs instead", fileName)
		}
	})
}

// WithPrecautions adds safety steps to the plans that start a broker. It can't see a start that is only
// mentioned in free text, so such a step must be built with start, restart or manualStartStep. This is forbidden:
//
//	manualStep("fix the disk, then restart the broker")
func TestBrokerStartsAreNotHiddenInFreeText(t *testing.T) {
	freeTextFuncs := []string{"manualStep", "waitStep", "advise"}
	checkFuncsExist(t, freeTextFuncs)
	_ = Rule{}.ManualRemedy // the pattern below must follow a rename of this field

	takesFreeText := `(\b(` + strings.Join(freeTextFuncs, "|") + `)\(|ManualRemedy: +)\s*`
	const (
		optionalFormat = `(fmt\.Sprintf\(\s*|text\.Pluralf\([^"]*)?`
		mentionsStart  = `"[^"]*\b(re)?start (it|them|(\w+ )?brokers?)\b` // "fix the disk, then restart the broker
	)
	hiddenStart := regexp.MustCompile(takesFreeText + optionalFormat + mentionsStart)
	concatenation := regexp.MustCompile(`"\s*\+\s*"`) // the " + " between two parts of a long string

	fileNames, _ := filepath.Glob("*.go")
	for _, fileName := range fileNames {
		if fileName == "structure_test.go" {
			continue // it has the example above
		}
		source, err := os.ReadFile(fileName)
		if err != nil {
			t.Fatal(err)
		}

		unwrapped := concatenation.ReplaceAll(source, nil)
		for _, match := range hiddenStart.FindAll(unwrapped, -1) {
			t.Errorf("%s starts a broker in free text; use start, restart or manualStartStep: %s", fileName, match)
		}
	}
}
