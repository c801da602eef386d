//go:build real

package remedies_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Every remedy that edits a znode, a config or an ACL must be tried on real brokers, by a case in
// repairs (see repairs_test.go). This test finds those remedies in the source of package rules, because
// no set of test clusters is known to trigger them all.

// editingActions are the functions in package rules with which a remedy makes an edit.
var editingActions = []string{
	"writeZnode", "writeZnodeTemplate", "rewriteAssignment", "deleteZnodes", "removeItsZnode",
	"alterConfig", "configure", "configureAll", "unconfigure",
	"setACL", "raiseThrottle", "removeThrottle",
}

// unstagedRepairs gives the reason for each remedy that has no case in repairs.
var unstagedRepairs = map[string]string{
	"abandonMoves":               "only for Kafka before 2.4, and the cases run on later releases",
	"allowUncleanOnce":           "only for Kafka before 2.4; see TestRealLostDiskRemedyBeforeKafka24",
	"putBestFirst":               "only for Kafka before 2.4; see TestRealLostDiskRemedyBeforeKafka24",
	"removeRateLimits":           "only during a migration, or for a \"*\" that another partition's reassignment uses",
	"enableTopicDeletionFlag":    "only LinkedIn's Kafka reads that znode",
	"disableUncleanWhereEnabled": "it only asks to check the brokers, and makes the same edit as disableUncleanOnAll",
}

func TestEveryRemedyThatEditsHasARow(t *testing.T) {
	editing := findEditingRemedies(t)
	listed := slices.Collect(maps.Keys(unstagedRepairs))
	for _, repair := range repairs {
		listed = append(listed, repair.proposedBy...)
	}

	for name := range editing {
		if !slices.Contains(listed, name) {
			t.Errorf("%s edits the cluster: add a row to repairs, or a reason to unstagedRepairs", name)
		}
	}
	for _, name := range listed {
		if !editing[name] {
			t.Errorf("%s is listed, but is not a remedy that edits the cluster", name)
		}
	}
}

// findEditingRemedies returns the names of the functions, variables and rule kinds in package rules
// that use one of the editingActions.
func findEditingRemedies(t *testing.T) map[string]bool {
	finder := editFinder{found: map[string]bool{}, declared: map[string]bool{}}
	paths, _ := filepath.Glob(clitest.ProjectRoot + "internal/diagnose/rules/*.go")
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Walk(finder, file)
	}

	// The remedies that use a renamed action would otherwise escape.
	for _, action := range editingActions {
		if !finder.declared[action] {
			t.Errorf("package rules has no %s; if it was renamed, rename it in editingActions too", action)
		}
	}
	return finder.found
}

// An editFinder is the ast.Visitor of findEditingRemedies. It is passed by value, so a change of
// enclosing applies only to the children of the current node.
type editFinder struct {
	enclosing string // the function, top-level variable or rule kind that contains the node
	found     map[string]bool
	declared  map[string]bool // all functions and top-level variables
}

func (v editFinder) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.FuncDecl:
		v.enclosing = n.Name.Name
		v.declared[v.enclosing] = true
	case *ast.ValueSpec:
		if v.enclosing == "" {
			v.enclosing = n.Names[0].Name
			v.declared[v.enclosing] = true
		}
	case *ast.CompositeLit:
		if kind := kindOfRule(n); kind != "" {
			v.enclosing = kind
		}
	}

	// An action that is built on another action isn't a remedy itself.
	if isEditingAction(node) && !slices.Contains(editingActions, v.enclosing) {
		v.found[v.enclosing] = true
	}
	return v
}

// isEditingAction reports whether node refers to one of the editingActions.
func isEditingAction(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.SelectorExpr:
		return slices.Contains(editingActions, n.Sel.Name)
	case *ast.Ident:
		return n.Name == "removeItsZnode" // the others are methods
	}
	return false
}

// kindOfRule returns "X" for a literal of the form Rule{Kind: X, ...}, and "" for any other literal.
func kindOfRule(literal *ast.CompositeLit) string {
	if literal.Type == nil || types.ExprString(literal.Type) != "Rule" || len(literal.Elts) == 0 {
		return ""
	}
	if field, ok := literal.Elts[0].(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Kind" {
		return types.ExprString(field.Value)
	}
	return ""
}
