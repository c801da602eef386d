package tidy

import (
	"slices"
	"strings"
	"testing"
)

// These tests enforce the import rules that are listed in packages_test.go.

func TestImportDirections(t *testing.T) {
	for _, file := range goFiles(t) {
		pkg := file.pkg()
		_, isListed := importRules[pkg]
		hasOnlyTests := strings.HasPrefix(file.path, "internal/e2e/") || strings.HasSuffix(pkg, "/integration")
		if !isListed && !hasOnlyTests && groupIndex(pkg) < 0 {
			t.Errorf("%s: package %s is in no group, and not listed in internal/testkit/tidy/packages_test.go", file.path, pkg)
			continue
		}
		if file.isTest() {
			continue
		}

		for _, imported := range file.imports() {
			if !mayImport(pkg, imported) {
				t.Errorf("%s imports %s, which is not allowed in %s", file.path, imported, pkg)
			}
		}
	}
}

// groupIndex returns the index of a package's group in groups, or -1 if it isn't in a group.
func groupIndex(pkg string) int {
	rest, isInternal := strings.CutPrefix(pkg, "internal/")
	if !isInternal {
		return -1
	}
	group, _, _ := strings.Cut(rest, "/")
	return slices.Index(groups, group)
}

// mayImport reports whether the package in the directory pkg may use an import path.
func mayImport(pkg, importPath string) bool {
	// Test support must not end up in the binary.
	if isWithin(importPath, module+"/internal/testkit") && !isWithin(pkg, "internal/testkit") {
		return false
	}

	rule := importRules[pkg]
	if rule.anything || isStandardLibrary(importPath) {
		return true
	}

	imported, isOwn := strings.CutPrefix(importPath, module+"/")
	if !isOwn {
		return slices.ContainsFunc(rule.modules, func(allowed string) bool { return isWithin(importPath, allowed) })
	}
	if group := groupIndex(pkg); group >= 0 && rule.own == nil {
		return groupIndex(imported) >= group || isListedIn(foundation, imported)
	}
	return isListedIn(rule.own, imported)
}

// isListedIn reports whether a list of directories includes pkg.
func isListedIn(list []string, pkg string) bool {
	isOfModel := isWithin(pkg, "model") || pkg == "internal/util/text"
	return slices.Contains(list, pkg) || (isOfModel && slices.Contains(list, wholeModel))
}

func isStandardLibrary(importPath string) bool {
	first, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(first, ".") && !strings.HasPrefix(importPath, module+"/")
}

// isWithin reports whether importPath is parent or a package below it.
func isWithin(importPath, parent string) bool {
	return importPath == parent || strings.HasPrefix(importPath, parent+"/")
}

func TestMayImport(t *testing.T) {
	const allowed, forbidden = true, false
	tests := []struct {
		pkg, importPath string
		want            bool
	}{
		// Packages outside the groups may import only the standard library and what their rule lists.
		{"engine", "iter", allowed},
		{"engine", "kstate/model", allowed},
		{"engine", "kstate/ui", forbidden},
		{"engine", zookeeper, forbidden},
		{"engine", "kstate/model/znode", allowed},
		{"engine", "kstate/model/command", forbidden},
		{"zkwatch", "kstate/model/frame", forbidden},
		{"model", "kstate/engine", forbidden},
		{"model", "kstate/model/znode", forbidden},
		{"model/history", "kstate/model/finding", forbidden},
		{"internal/util/term", "kstate/model", forbidden},
		{"ui", "kstate/model/frame", allowed},
		{"ui", "kstate/engine", forbidden},
		{"ui", "kstate/internal/debug/debugger", forbidden},
		{"cmd/kstate", "kstate/engine", forbidden},
		{"internal/cli", "kstate/engine", allowed},
		{"internal/cli", "kstate/internal/testkit/sim", forbidden},

		// Packages in a group may import from the groups below it.
		{"internal/ops/admin", "kstate/internal/diagnose/whatif", allowed},
		{"internal/diagnose/whatif", "kstate/internal/ops/admin", forbidden},
		{"internal/app", "kstate/ui", forbidden},
		{"internal/app", "kstate/internal/testkit/labtest", forbidden},

		// A rule can narrow that down.
		{"internal/lab/broker", "kstate/internal/kafka/wire", forbidden},
		{"internal/zk/server", "kstate/engine", forbidden},

		// Other modules must be listed, which also allows the packages below the listed path.
		{"internal/zk/server", zookeeper, forbidden},
		{"internal/kafka/wire", "github.com/twmb/franz-go/pkg/kmsg", allowed},
		{"internal/kafka/wire", "github.com/twmb/franz-go/pkg/kgo", forbidden},
		{"ui", "charm.land/lipgloss/v2/table", allowed},
	}
	for _, tt := range tests {
		if got := mayImport(tt.pkg, tt.importPath); got != tt.want {
			t.Errorf("mayImport(%q, %q) = %v, want %v", tt.pkg, tt.importPath, got, tt.want)
		}
	}
}
