package ui

import (
	"os"
	"testing"
	"time"

	"github.com/dlclark/regexp2/v2"

	"kstate/internal/testkit/testmain"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // findings have local times
	startRegexpClock()
	limitUpdate()
	os.Exit(testmain.Run(m, 8))
}

// startRegexpClock starts the goroutine that times chroma's matches, for longer than any test. Otherwise it would be
// started inside a synctest bubble, and outlive it.
func startRegexpClock() {
	re := regexp2.MustCompile("x")
	re.MatchTimeout = 24 * time.Hour
	if _, err := re.MatchString("x"); err != nil {
		panic(err)
	}
}
