package triage_test

import (
	"os"
	"testing"
	"time"

	"kstate/internal/testkit/testmain"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // a summary has local times, and these tests read their logs in UTC
	os.Exit(testmain.Run(m, 6))
}
