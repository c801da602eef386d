package tidy

import (
	"bytes"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// These tests check the conventions that .ci/run relies on.

// Tests that need real Kafka must be compiled only with the build tag real. Their names must begin
// with TestReal or BenchmarkReal, because that is how .ci/run finds them and makes sure that they run.
func TestKafkaTestsAreTaggedAndNamed(t *testing.T) {
	for _, file := range goFiles(t) {
		if !file.isTest() {
			continue
		}

		// A test gets its Kafka from realkafka.Require, which is just Require inside that package.
		qualifier := "realkafka"
		if file.pkg() == "internal/testkit/realkafka" {
			qualifier = ""
		}

		callsRequire := findCall(file.ast, qualifier, "Require").IsValid()
		needsKafka := callsRequire || strings.HasPrefix(file.path, "internal/e2e/real/")
		if needsKafka && !bytes.HasPrefix(file.text, []byte("//go:build real")) {
			t.Errorf("%s needs real Kafka: begin it with //go:build real", file.path)
		}

		for _, fn := range file.funcs() {
			name := fn.Name.Name
			for _, kind := range []string{"Test", "Benchmark"} {
				lacksReal := strings.HasPrefix(name, kind) && !strings.HasPrefix(name, kind+"Real")
				if lacksReal && findCall(fn, qualifier, "Require").IsValid() {
					t.Errorf("%s: %s needs real Kafka: name it %sReal..., or .ci/run never runs it",
						position(fn.Pos()), name, kind)
				}
			}
		}
	}
}

// .ci/run runs the commands that README.md gives to its readers. It finds them after a marker line.
func TestReadmeHasTheTestCommand(t *testing.T) {
	script := mustReadFile(t, filepath.Join(root, ".ci", "run"))
	match := regexp.MustCompile(`(?m)^marker='(.+)'$`).FindStringSubmatch(script)
	if match == nil {
		t.Fatal(".ci/run defines no marker")
	}
	marker := match[1]

	readme := mustReadFile(t, filepath.Join(root, "README.md"))
	_, afterMarker, found := strings.Cut(readme, "\n"+marker+"\n")
	if !found {
		t.Fatalf("README.md lacks the line %s, which .ci/run uses to find the test command", marker)
	}

	commandBlock := regexp.MustCompile("^\\s*```[a-z]*\ngo run .+\ngo test .+\n```\n")
	if !commandBlock.MatchString(afterMarker) {
		t.Errorf("README.md: %s isn't followed by a code block with go run and go test", marker)
	}
}
