package cli

import (
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kstate/internal/testkit/clitest"
)

func TestManPagesListEveryCommandAndFlag(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "man1")
	clitest.Kstate(t, "man", dir).Check(t, exitOK, "", "")
	for _, c := range leafCommands(commands()) {
		if c.Hidden {
			continue
		}
		page := string(clitest.Contents(t, filepath.Join(dir, manName(c)+".1")))
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !strings.Contains(page, `\fB\-\-`+strings.ReplaceAll(f.Name, "-", `\-`)+`\fR`) {
				t.Errorf("%s lacks --%s", manName(c), f.Name)
			}
		})
	}
	if got, want := roff(".a\\b\n.c 'd'"), `\&.a\eb`+"\n"+`\&.c \(aqd\(aq`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestVersionNamesCommit(t *testing.T) {
	settings := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}
	for n, want := range []string{"unknown", "0123456789ab", "0123456789ab-dirty"} {
		if got := recordedCommit(settings[:n]); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	clitest.Kstate(t, "version").Check(t, exitOK, "kstate "+release+" (commit ", "")
}
