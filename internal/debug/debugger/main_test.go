package debugger_test

import (
	"os"
	"testing"

	"kstate/internal/testkit/testmain"
)

func TestMain(m *testing.M) {
	const parallelTests = 6 // they mostly wait, so this may exceed the number of CPUs
	os.Exit(testmain.Run(m, parallelTests))
}
