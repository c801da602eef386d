package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// A drain writes two files, an audit log and the old replica order, which default to the user's state
// directory. If either has nowhere to go, the error must name the variable that would fix that.
func TestDrainWithoutHomeDirectoryNamesVariable(t *testing.T) {
	cluster := startLab(t)
	t.Setenv("XDG_STATE_HOME", "")
	homes := []struct{ name, path string }{
		{"home is unset", ""},
		{"home is a file", writeTempFile(t, "file", "")},
	}

	for _, home := range homes {
		for _, givenFile := range []string{"--audit-log", "--save"} {
			t.Run(home.name+" with only "+givenFile, func(t *testing.T) {
				t.Setenv("HOME", home.path)
				t.Setenv("USERPROFILE", home.path)

				out := runKstate(t, "elect drain --broker 1 --yes", "--zookeeper", cluster.addr(), givenFile, tempPath(t, "file"))

				checkExit(t, out, clitest.ExitError)
				checkContains(t, "the output", out.Out+out.Err, "XDG_STATE_HOME")
			})
		}
	}
}
