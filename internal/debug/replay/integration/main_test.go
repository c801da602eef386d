package integration_test

import (
	"os"
	"testing"

	"kstate/internal/testkit/testmain"
)

func TestMain(m *testing.M) { os.Exit(testmain.Run(m, 6)) }
