//go:build real

package incidents_test

import (
	"testing"

	"kstate/internal/cli"
	"kstate/internal/testkit/clitest"
)

func TestMain(m *testing.M) { clitest.RunTests(m, cli.Main, cli.Run) }
