package compat

import (
	"flag"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "add what is new to the lists of promises")

var publicPackages = []string{"model", "engine", "zkwatch", "ui"}

func TestPromisedGoNames(t *testing.T) {
	all, a := compiled(t), newAPI()
	facts := map[string][]string{}
	for _, name := range publicPackages {
		pkg, err := all.Import("kstate/" + name)
		if err != nil {
			t.Fatal(err)
		}
		facts[name] = a.describe(pkg)
	}
	for _, name := range publicPackages {
		if err := (List{Path: "testdata/" + name + ".txt", Update: *update, Today: a.today}).Check(facts[name]); err != nil {
			t.Error(err)
		}
	}
}

// compiled imports the public packages as the compiler has built them.
func compiled(t *testing.T) types.Importer {
	root := "."
	for _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil && len(root) < 30; _, err = os.Stat(filepath.Join(root, "go.mod")) {
		root = filepath.Join(root, "..")
	}
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, name := range publicPackages {
		args = append(args, "kstate/"+name)
		// go test keeps a result until a file changes that the test itself has looked at.
		files, _ := filepath.Glob(filepath.Join(root, name, "*.go"))
		for _, file := range files {
			if _, err := os.Stat(file); err != nil {
				t.Fatal(err)
			}
		}
	}
	list := exec.CommandContext(t.Context(), "go", args...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = file
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
}

// api writes what a program can rely on, in the manner of Go's own api/*.txt. Types are named by their
// package's name, not its path, and parameters have no names.
type api struct {
	lines   []string
	aliases map[string]string
}

func newAPI() *api { return &api{aliases: map[string]string{}} }

func (a *api) add(format string, args ...any) {
	a.lines = append(a.lines, fmt.Sprintf(format, args...))
}

var qualifiedName = regexp.MustCompile(`\w+\.\w+`)

// today follows types that have been renamed behind an alias. A method may move from the pointer to the value.
func (a *api) today(promise string) []string {
	line := qualifiedName.ReplaceAllStringFunc(promise, func(name string) string {
		if now, ok := a.aliases[name]; ok {
			return now
		}
		return name
	})
	if name, _, isAlias := strings.Cut(promise, " = "); isAlias && strings.HasPrefix(name, "type ") {
		line = name + line[strings.Index(line, " = "):]
	}
	return []string{line, strings.Replace(line, "method (*", "method (", 1)}
}

func (a *api) describe(pkg *types.Package) []string {
	a.lines = nil
	for _, short := range pkg.Scope().Names() {
		name := pkg.Name() + "." + short
		if !token.IsExported(short) {
			continue
		}
		switch o := pkg.Scope().Lookup(short).(type) {
		case *types.Const:
			a.add("const %s %s = %s", name, typeText(o.Type()), o.Val().ExactString())
		case *types.Var:
			a.add("var %s %s", name, typeText(o.Type()))
		case *types.Func:
			a.add("func %s%s", name, signature(o.Signature()))
		case *types.TypeName:
			a.describeType(name, o)
		}
	}
	return a.lines
}

func (a *api) describeType(name string, o *types.TypeName) {
	if o.IsAlias() {
		a.aliases[name] = typeText(o.Type())
		a.add("type %s = %s", name, a.aliases[name])
		return
	}
	t := o.Type().(*types.Named)
	head := "type " + name + typeParams(t.TypeParams())
	switch u := t.Underlying().(type) {
	case *types.Struct:
		if a.add("%s struct", head); types.Comparable(t) {
			a.add("%s struct, comparable", head)
		}
		a.fields(head, u)
	case *types.Interface:
		// If a program can implement it, a new method breaks that program.
		if methods := slices.Collect(u.Methods()); !slices.ContainsFunc(methods, func(m *types.Func) bool { return !m.Exported() }) {
			a.add("%s interface of %d methods", head, len(methods))
		}
		a.add("%s interface", head)
	default:
		a.add("%s %s", head, typeText(u))
	}
	onValue := types.NewMethodSet(t)
	for m := range onValue.Methods() {
		a.method(name, m)
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if onValue.Lookup(m.Obj().Pkg(), m.Obj().Name()) == nil {
			a.method("*"+name, m)
		}
	}
}

func (a *api) method(receiver string, m *types.Selection) {
	if m.Obj().Exported() {
		a.add("method (%s) %s%s", receiver, m.Obj().Name(), signature(m.Type().(*types.Signature)))
	}
}

// fields includes those that come from an embedded type without an exported name.
func (a *api) fields(head string, s *types.Struct) {
	for f := range s.Fields() {
		t := f.Type()
		if p, ok := t.(*types.Pointer); ok {
			t = p.Elem()
		}
		inner, isStruct := t.Underlying().(*types.Struct)
		switch {
		case f.Exported() && f.Embedded():
			a.add("%s struct, %s %s, embedded", head, f.Name(), typeText(f.Type()))
		case f.Exported():
			a.add("%s struct, %s %s", head, f.Name(), typeText(f.Type()))
		case f.Embedded() && isStruct:
			a.fields(head, inner)
		}
	}
}

func typeText(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Signature:
		return "func" + signature(t)
	case *types.Pointer:
		return "*" + typeText(t.Elem())
	case *types.Slice:
		return "[]" + typeText(t.Elem())
	case *types.Map:
		return "map[" + typeText(t.Key()) + "]" + typeText(t.Elem())
	default:
		return types.TypeString(t, (*types.Package).Name)
	}
}

func signature(s *types.Signature) string {
	texts := func(vars *types.Tuple) (out []string) {
		for v := range vars.Variables() {
			out = append(out, typeText(v.Type()))
		}
		return out
	}
	params, results := texts(s.Params()), strings.Join(texts(s.Results()), ", ")
	if last := len(params) - 1; s.Variadic() {
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	if s.Results().Len() > 1 {
		results = "(" + results + ")"
	}
	return strings.TrimSpace(typeParams(s.TypeParams()) + "(" + strings.Join(params, ", ") + ") " + results)
}

func typeParams(list *types.TypeParamList) string {
	var texts []string
	for p := range list.TypeParams() {
		texts = append(texts, p.String()+" "+typeText(p.Constraint()))
	}
	if texts == nil {
		return ""
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

func TestWhatBreaksAProgram(t *testing.T) {
	const released = `package p
		const C = 1
		type T struct{ A int; b int }
		func (t *T) M(n int) {}
		type I interface{ M(int) }
		func F(t T) {}`
	check := func(source string, l List) error {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "p.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := new(types.Config).Check("p", files, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		a := newAPI()
		l.Today = a.today
		return l.Check(a.describe(pkg))
	}
	for _, c := range []struct {
		what    string
		replace []string
		breaks  bool
	}{
		{"a function goes", []string{"func F", "func f"}, true},
		{"a parameter is added", []string{"F(t T)", "F(t T, n int)"}, true},
		{"a constant changes", []string{"C = 1", "C = 2"}, true},
		{"a field changes", []string{"A int", "A int64"}, true},
		{"a struct can't be compared any more", []string{"b int", "b []int"}, true},
		{"an interface grows", []string{"M(int) }", "M(int); N() }"}, true},
		{"a type is renamed", []string{"type T", "type U", "*T", "*U", "t T", "t U"}, true},
		{"a type is renamed behind an alias", []string{"type T", "type T = U\ntype U", "*T", "*U", "t T", "t U"}, false},
		{"a field is added", []string{"A int", "A, B int"}, false},
		{"a parameter is renamed", []string{"n int", "count int"}, false},
		{"a method moves to the value", []string{"t *T", "t T"}, false},
	} {
		l := List{Path: filepath.Join(t.TempDir(), "list"), Update: true}
		if err := check(released, l); err != nil {
			t.Fatal(err)
		}
		changed := strings.NewReplacer(c.replace...).Replace(released)
		for range 2 { // an update must not make a break go away
			if err := check(changed, l); (err != nil) != c.breaks {
				t.Errorf("%s: %v", c.what, err)
			}
		}
	}
}
