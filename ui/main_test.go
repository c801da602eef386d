package ui

import (
	"os"
	"testing"
	"time"

	"kstate/internal/testkit/testmain"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // findings have local times
	os.Exit(testmain.Run(m, 8))
}
