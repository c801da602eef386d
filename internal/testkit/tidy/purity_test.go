package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"testing"
)

// bannedInEngine lists the standard packages that would give the engine a clock, random numbers, the
// network, the operating system or another goroutine. Their subpackages are banned too.
var bannedInEngine = []string{
	"net", "os", "math/rand", "crypto/rand", "sync", "syscall", "io/ioutil", "log", "testing", "unsafe",
}

// clockFuncs lists the functions of package time that read the clock or wait. The rest of that
// package is allowed, because the engine needs durations.
var clockFuncs = []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}

// The engine must depend only on its inputs, so it has no goroutines, channels, clock or random numbers.
func TestEngineIsPure(t *testing.T) {
	for _, file := range goFiles(t) {
		if file.pkg() != "engine" || file.isTest() {
			continue
		}
		for _, impurity := range findImpurities(file) {
			t.Errorf("%s in the engine", impurity)
		}
	}
}

// findImpurities describes each construct in a file that the engine must not use, with its position.
func findImpurities(file goFile) []string {
	var found []string
	report := func(n ast.Node, what string) { found = append(found, position(n.Pos())+": "+what) }

	for i, imported := range file.imports() {
		if slices.ContainsFunc(bannedInEngine, func(banned string) bool { return isWithin(imported, banned) }) {
			report(file.ast.Imports[i], "import of "+imported)
		}
	}

	for node := range ast.Preorder(file.ast) {
		switch n := node.(type) {
		case *ast.GoStmt:
			report(n, "go statement")
		case *ast.ChanType:
			report(n, "channel")
		case *ast.SelectStmt:
			report(n, "select")
		case *ast.SendStmt:
			report(n, "send")
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				report(n, "receive")
			}
		case *ast.SelectorExpr:
			if isIdent(n.X, "time") && slices.Contains(clockFuncs, n.Sel.Name) {
				report(n, "time."+n.Sel.Name)
			}
		}
	}
	return found
}

func TestImpuritiesAreFound(t *testing.T) {
	tests := []struct {
		code      string
		wantCount int
	}{
		{"var a = 1", 0},
		{"func f(d time.Duration) time.Duration { return d }", 0},
		{"func f(a, b int) bool { return a < -b }", 0},
		{`import "iter"`, 0},

		{"func f() { go f() }", 1},
		{"var c chan int", 1},
		{"func f(c <-chan int) { <-c }", 2},    // the channel and the receive
		{"func f(c chan<- int) { c <- 1 }", 2}, // the channel and the send
		{"func f() { select {} }", 1},
		{"var t = time.Now()", 1},
		{"func f() { time.Sleep(1) }", 1},
		{`import "os/exec"`, 1},
		{`import "math/rand/v2"`, 1},
	}
	for _, tt := range tests {
		syntax, err := parser.ParseFile(fset, "engine/x.go", "package engine\n"+tt.code, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := findImpurities(goFile{path: "engine/x.go", ast: syntax}); len(got) != tt.wantCount {
			t.Errorf("%s: got impurities %q, want %d", tt.code, got, tt.wantCount)
		}
	}
}

// mayRecover lists the files outside the engine that may call recover, each with the reason.
var mayRecover = map[string]string{
	"internal/zk/server/conn.go":       "a panic in one connection's request must not take the server's other clients with it",
	"internal/kafka/kerberos/files.go": "gokrb5 panics on a ticket cache or a token that is too short",
	"internal/util/coro/pull_race.go":  "passes a panic on to the caller, as iter.Pull does",
}

// recover hides bugs. Apart from the listed files, only the engine's file that creates coroutines may
// use it, to end the ones that are abandoned.
func TestRecoverOnlyWhereListed(t *testing.T) {
	for _, file := range goFiles(t) {
		if file.isTest() || mayRecover[file.path] != "" {
			continue
		}
		if file.pkg() == "engine" && findCall(file.ast, "coro", "Pull").IsValid() {
			continue
		}
		if pos := findCall(file.ast, "", "recover"); pos.IsValid() {
			t.Errorf("%s: this file may not call recover; see mayRecover in internal/testkit/tidy/purity_test.go",
				position(pos))
		}
	}
}
