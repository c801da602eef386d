package rules

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// WithPrecautions can't see a start that only words describe.
func TestNoStartHidesInWords(t *testing.T) {
	hidden := regexp.MustCompile(`(\bbyHand\(|\bwait\(|\badvise\(|Advice: +)(fmt\.Sprintf\()?"[^"]*\b(re)?start (it|them|(\w+ )?brokers?)\b`)
	files, _ := filepath.Glob("*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, words := range hidden.FindAll(source, -1) {
			t.Errorf("%s: use start, restart or startByHand: %s", file, words)
		}
	}
}
