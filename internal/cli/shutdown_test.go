package cli

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestStoredShutdown(t *testing.T) {
	clitest.Kstate(t, "audit", "--tree", clitest.Testdata+"format6/shutdown.json").Check(t, exitFound, "broker 2 is shutting down", "")
}
