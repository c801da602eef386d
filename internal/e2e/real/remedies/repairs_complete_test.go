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

// unstagedRepairs are the remedies without a row in repairs, each with its reason.
var unstagedRepairs = map[string]string{
	"abandonMoves":               "only for Kafka before 2.4, which the table's clusters are not",
	"allowUncleanOnce":           "only for Kafka before 2.4; TestRealRemediesBefore24 follows it",
	"putBestFirst":               "only for Kafka before 2.4; TestRealRemediesBefore24 follows it",
	"raiseFlag":                  "only LinkedIn's Kafka reads that znode",
	"disableUncleanWhereEnabled": "it only asks to check the brokers; its edit is that of disableUncleanOnAll",
}

// editingActions are the names in package rules by which a remedy edits a znode, a setting or an ACL.
var editingActions = []string{"write", "writeWithGaps", "rewrite", "remove", "removeItsZnode", "alterConfig", "configure", "configureAll", "unconfigure", "setACL"}

// editFinder collects the functions, and the kinds of rules, that use one of the editingActions.
type editFinder struct {
	within string
	found  map[string]bool
}

func (v editFinder) Visit(node ast.Node) ast.Visitor {
	used := ""
	switch n := node.(type) {
	case *ast.FuncDecl:
		v.within = n.Name.Name
	case *ast.ValueSpec:
		if v.within == "" {
			v.within = n.Names[0].Name
		}
	case *ast.CompositeLit:
		if kind := kindOfRule(n); kind != "" {
			v.within = kind
		}
	case *ast.SelectorExpr:
		used = n.Sel.Name
	case *ast.Ident:
		if n.Name == "removeItsZnode" { // the others are methods
			used = n.Name
		}
	}
	if slices.Contains(editingActions, used) && !slices.Contains(editingActions, v.within) {
		v.found[v.within] = true
	}
	return v
}

// kindOfRule is empty unless the literal is an element of a list, and begins with a kind.
func kindOfRule(literal *ast.CompositeLit) string {
	if literal.Type != nil || len(literal.Elts) == 0 {
		return ""
	}
	if field, ok := literal.Elts[0].(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Kind" {
		return types.ExprString(field.Value)
	}
	return ""
}

// It reads the source, because no set of test clusters is known to raise every remedy.
func TestEveryRemedyThatEditsHasARow(t *testing.T) {
	edits := map[string]bool{}
	files, _ := filepath.Glob(clitest.ProjectRoot + "internal/diagnose/rules/*.go")
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Walk(editFinder{found: edits}, file)
	}
	covered := slices.Collect(maps.Keys(unstagedRepairs))
	for _, row := range repairs {
		covered = append(covered, strings.Fields(row.covers)...)
	}
	for name := range edits {
		if !slices.Contains(covered, name) {
			t.Errorf("%s edits the cluster: add a row to repairs, or a reason to unstagedRepairs", name)
		}
	}
	for _, name := range covered {
		if !edits[name] {
			t.Errorf("%s is listed, but is no remedy that edits the cluster", name)
		}
	}
}
