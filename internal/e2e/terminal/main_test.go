//go:build unix

package terminal_test

import (
	"testing"

	"kstate/internal/cli"
	"kstate/internal/testkit/clitest"
)

func TestMain(m *testing.M) { clitest.RunTests(m, cli.Main, cli.Run) }
