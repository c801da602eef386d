package realkafka

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// properties returns settings as a Java properties file, sorted by key.
func properties(conf map[string]string) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(conf)) {
		fmt.Fprintf(&b, "%s=%s\n", k, strings.ReplaceAll(conf[k], `\`, `\\`))
	}
	return b.String()
}

// WriteProperties writes settings to a Java properties file, and returns its path.
func WriteProperties(t testing.TB, dir, name string, settings map[string]string) string {
	t.Helper()
	return WriteFile(t, dir, name, properties(settings))
}

// WriteFile creates a file that only its owner may read, and returns its path.
func WriteFile(t testing.TB, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
