package audit

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This test checks how kstate audit prints its advice, on a sample of broken clusters (see
// remedies_test.go). A remedy starts with a label, which is "Fix:", "Try:" or "Or:". Its steps are
// indented below it, and each command has a line of its own.
func TestAdviceIsPrintedOnceInShortLines(t *testing.T) {
	const maxLineLength = 200

	forEachTroubledCluster(t, func(t *testing.T, result *Result) {
		printed := map[string]bool{}
		for indented := range strings.Lines(resultText(t, result, shortLimit)) {
			line := strings.TrimSpace(indented)
			if isCommandLine(line) {
				continue // a command may be long, and may be repeated
			}

			if containsCommand(line) {
				t.Errorf("a command is not on its own line: %s", line)
			}
			isAdvice := startsRemedy(line) || isIndentedAsStep(indented)
			if isAdvice && len(line) > maxLineLength {
				t.Errorf("got a line of %d bytes, want at most %d: %s", len(line), maxLineLength, line)
			}
			if startsRemedy(line) && !onlyIntroducesSteps(line) && printed[line] {
				t.Errorf("a remedy is printed twice: %s", line)
			}
			printed[line] = true
		}
	})
}

func firstWord(line string) string {
	word, _, _ := strings.Cut(line, " ")
	return word
}

func isCommandLine(line string) bool {
	program := firstWord(line)
	return program == "kstate" || strings.HasSuffix(program, ".sh")
}

func startsRemedy(line string) bool {
	return slices.Contains([]string{"Fix:", "Try:", "Or:"}, firstWord(line))
}

func onlyIntroducesSteps(line string) bool {
	return strings.HasSuffix(line, ":") || strings.HasSuffix(line, "follow these steps")
}

func isIndentedAsStep(line string) bool {
	const stepIndent = len("warning  Fix: ") // a step starts below the text of its remedy
	return strings.HasPrefix(line, strings.Repeat(" ", stepIndent))
}

// A complete command addresses the cluster, unlike a mere mention such as "see kstate why".
var (
	// For example: kstate controller move --zookeeper zk
	kstateCommand = regexp.MustCompile(`kstate \w+ .*--zookeeper`)
	// For example: zookeeper-shell.sh zk get /controller
	scriptCommand = regexp.MustCompile(`\.sh (--bootstrap-server \S+ |zk |--zookeeper zk)`)
)

func containsCommand(line string) bool {
	return kstateCommand.MatchString(line) || scriptCommand.MatchString(line)
}
