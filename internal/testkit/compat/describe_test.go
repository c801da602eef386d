package compat

import (
	"fmt"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// An apiDescriber lists what a program can rely on in a package, one fact per line, in the style of
// Go's own api/*.txt. Types are qualified by package name, and parameter names are left out:
//
//	func p.F(p.T)
//	type p.T struct
//	type p.T struct, comparable
//	type p.T struct, A int
//	method (*p.T) M(int)
type apiDescriber struct {
	lines   []string          // the lines of the package being described
	aliases map[string]string // the target of each alias in the packages described so far
}

func newAPIDescriber() *apiDescriber { return &apiDescriber{aliases: map[string]string{}} }

func (d *apiDescriber) addf(format string, args ...any) {
	d.lines = append(d.lines, fmt.Sprintf(format, args...))
}

var qualifiedName = regexp.MustCompile(`\w+\.\w+`)

// equivalents returns the lines that also keep a promise. A type may have been renamed behind an
// alias, and a pointer receiver may have become a value receiver.
func (d *apiDescriber) equivalents(promise string) []string {
	resolved := qualifiedName.ReplaceAllStringFunc(promise, func(name string) string {
		if target, isAlias := d.aliases[name]; isAlias {
			return target
		}
		return name
	})

	// If the promise itself declares an alias, resolve only its right-hand side.
	if left, _, found := strings.Cut(promise, " = "); found && strings.HasPrefix(left, "type ") {
		_, right, _ := strings.Cut(resolved, " = ")
		resolved = left + " = " + right
	}

	withValueReceiver := strings.Replace(resolved, "method (*", "method (", 1)
	return []string{resolved, withValueReceiver}
}

// describe returns the lines for a package's exported names.
func (d *apiDescriber) describe(pkg *types.Package) []string {
	d.lines = nil
	for _, name := range pkg.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}

		qualified := pkg.Name() + "." + name
		switch obj := pkg.Scope().Lookup(name).(type) {
		case *types.Const:
			d.addf("const %s %s = %s", qualified, formatType(obj.Type()), obj.Val().ExactString())
		case *types.Var:
			d.addf("var %s %s", qualified, formatType(obj.Type()))
		case *types.Func:
			d.addf("func %s%s", qualified, formatSignature(obj.Signature()))
		case *types.TypeName:
			d.addType(qualified, obj)
		}
	}
	return d.lines
}

func (d *apiDescriber) addType(name string, obj *types.TypeName) {
	if obj.IsAlias() {
		d.aliases[name] = formatType(obj.Type())
		d.addf("type %s = %s", name, d.aliases[name])
		return
	}

	named := obj.Type().(*types.Named)
	prefix := "type " + name + formatTypeParams(named.TypeParams())
	switch underlying := named.Underlying().(type) {
	case *types.Struct:
		d.addf("%s struct", prefix)
		if types.Comparable(named) {
			d.addf("%s struct, comparable", prefix)
		}
		d.addFields(prefix, underlying)
	case *types.Interface:
		// Promise the number of methods, because a new one would break other implementations.
		if canBeImplemented(underlying) {
			d.addf("%s interface of %d methods", prefix, underlying.NumMethods())
		}
		d.addf("%s interface", prefix)
	default:
		d.addf("%s %s", prefix, formatType(underlying))
	}

	d.addMethods(name, named)
}

// canBeImplemented reports whether another package can implement the interface.
func canBeImplemented(iface *types.Interface) bool {
	for method := range iface.Methods() {
		if !method.Exported() {
			return false
		}
	}
	return true
}

// addFields adds a struct's exported fields, including those promoted from unexported embedded structs.
func (d *apiDescriber) addFields(prefix string, s *types.Struct) {
	for field := range s.Fields() {
		fieldType := field.Type()
		if pointer, ok := fieldType.(*types.Pointer); ok {
			fieldType = pointer.Elem()
		}
		inner, isStruct := fieldType.Underlying().(*types.Struct)

		switch {
		case field.Exported() && field.Embedded():
			d.addf("%s struct, %s %s, embedded", prefix, field.Name(), formatType(field.Type()))
		case field.Exported():
			d.addf("%s struct, %s %s", prefix, field.Name(), formatType(field.Type()))
		case field.Embedded() && isStruct:
			d.addFields(prefix, inner)
		}
	}
}

// addMethods adds a type's exported methods. It lists one under the pointer only if the value lacks it.
func (d *apiDescriber) addMethods(name string, named *types.Named) {
	valueMethods := types.NewMethodSet(named)
	for method := range valueMethods.Methods() {
		d.addMethod(name, method)
	}
	for method := range types.NewMethodSet(types.NewPointer(named)).Methods() {
		if valueMethods.Lookup(method.Obj().Pkg(), method.Obj().Name()) == nil {
			d.addMethod("*"+name, method)
		}
	}
}

func (d *apiDescriber) addMethod(receiver string, method *types.Selection) {
	if method.Obj().Exported() {
		signature := method.Type().(*types.Signature)
		d.addf("method (%s) %s%s", receiver, method.Obj().Name(), formatSignature(signature))
	}
}

// formatType is like types.TypeString, but resolves aliases and omits parameter names.
func formatType(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Signature:
		return "func" + formatSignature(t)
	case *types.Pointer:
		return "*" + formatType(t.Elem())
	case *types.Slice:
		return "[]" + formatType(t.Elem())
	case *types.Map:
		return "map[" + formatType(t.Key()) + "]" + formatType(t.Elem())
	default:
		return types.TypeString(t, (*types.Package).Name)
	}
}

// formatSignature returns text such as "(int, ...string) (bool, error)".
func formatSignature(sig *types.Signature) string {
	params := formatTuple(sig.Params())
	if sig.Variadic() {
		last := len(params) - 1
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	text := formatTypeParams(sig.TypeParams()) + "(" + strings.Join(params, ", ") + ")"

	results := formatTuple(sig.Results())
	switch len(results) {
	case 0:
		return text
	case 1:
		return text + " " + results[0]
	default:
		return text + " (" + strings.Join(results, ", ") + ")"
	}
}

func formatTuple(tuple *types.Tuple) []string {
	var texts []string
	for v := range tuple.Variables() {
		texts = append(texts, formatType(v.Type()))
	}
	return texts
}

// formatTypeParams returns text such as "[K comparable, V any]", or "" for an empty list.
func formatTypeParams(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	var texts []string
	for param := range list.TypeParams() {
		texts = append(texts, param.String()+" "+formatType(param.Constraint()))
	}
	return "[" + strings.Join(texts, ", ") + "]"
}
