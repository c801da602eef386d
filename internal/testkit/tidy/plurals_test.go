package tidy

import (
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"
	"testing"
)

// go vet checks the plural format of text.Pluralf against the arguments, but not the singular one. This
// test holds the singular to the plural, if both are written out in the call.
func TestSingularFormatsFitTheirArguments(t *testing.T) {
	checked := 0
	for _, file := range goFiles(t) {
		for node := range ast.Preorder(file.ast) {
			call, ok := node.(*ast.CallExpr)
			if !ok || types.ExprString(call.Fun) != "text.Pluralf" || call.Ellipsis.IsValid() {
				continue
			}
			singular, isSingularLiteral := stringLiteral(call.Args[1])
			plural, isPluralLiteral := stringLiteral(call.Args[2])
			if !isSingularLiteral || !isPluralLiteral {
				continue
			}

			checked++
			if err := compareFormats(singular, plural, len(call.Args[3:])); err != nil {
				t.Errorf("%s: %v", position(call.Pos()), err)
			}
		}
	}

	if checked == 0 {
		t.Error("found no call of text.Pluralf; if it was renamed, rename it in this test too")
	}
}

// stringLiteral returns the value of a string literal, or of several that are joined with +.
func stringLiteral(expr ast.Expr) (value string, ok bool) {
	switch e := expr.(type) {
	case *ast.BasicLit:
		value, err := strconv.Unquote(e.Value)
		return value, err == nil
	case *ast.BinaryExpr:
		left, isLeftLiteral := stringLiteral(e.X)
		right, isRightLiteral := stringLiteral(e.Y)
		return left + right, isLeftLiteral && isRightLiteral
	}
	return "", false
}

// compareFormats returns an error if singular lacks or leaves over one of n arguments, or formats one with
// another verb than plural does.
func compareFormats(singular, plural string, n int) error {
	singularVerbs, formatted := verbsOf(singular, n)
	if strings.Contains(formatted, "%!") {
		return fmt.Errorf("the singular prints %q", formatted)
	}

	pluralVerbs, _ := verbsOf(plural, n)
	for i := range n {
		usedByBoth := singularVerbs[i] != 0 && pluralVerbs[i] != 0
		if usedByBoth && singularVerbs[i] != pluralVerbs[i] {
			return fmt.Errorf("argument %d has %%%c in the singular, but %%%c in the plural",
				i+1, singularVerbs[i], pluralVerbs[i])
		}
	}
	return nil
}

// verbsOf formats n blank arguments, and returns the verb that each of them got, or 0.
func verbsOf(format string, n int) (verbs []verbRecorder, formatted string) {
	verbs = make([]verbRecorder, n)
	args := make([]any, n)
	for i := range verbs {
		args[i] = &verbs[i]
	}
	return verbs, fmt.Sprintf(format, args...)
}

// A verbRecorder is an argument that prints nothing, and remembers its verb.
type verbRecorder rune

func (r *verbRecorder) Format(_ fmt.State, verb rune) { *r = verbRecorder(verb) }
