package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

func TestDrainWithoutAHomeNamesTheVariable(t *testing.T) {
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	notADirectory := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(notADirectory, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_STATE_HOME", "")
	for _, home := range []string{"", notADirectory} {
		t.Setenv("HOME", home)
		t.Setenv("USERPROFILE", home)
		for _, given := range []string{"--audit-log", "--save"} {
			o := clitest.Kstate(t, "elect", "drain", "--broker", "1", "--zookeeper", l.Cluster().Addr(), "--yes", given, filepath.Join(t.TempDir(), "file"))
			if o.Code != clitest.ExitError || !strings.Contains(o.Out+o.Err, "XDG_STATE_HOME") {
				t.Errorf("HOME=%s and %s: %+v", home, given, o)
			}
		}
	}
}
