package cli

import (
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

func TestManPagesListEveryCommandAndFlag(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "man1")
	runKstate(t, "man", dir).wantExit(exitOK)

	for _, command := range leafCommands(commands()) {
		name := manName(command) + ".1"
		page := mustReadFile(t, filepath.Join(dir, name))
		for _, flag := range flagsOf(command) {
			// In roff, \fB and \fR enclose bold text, and \- is a dash.
			want := `\fB\-\-` + strings.ReplaceAll(flag.Name, "-", `\-`) + `\fR`
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks --%s", name, flag.Name)
			}
		}
	}
}

func TestRoffEscapesLeadingDotsBackslashesAndQuotes(t *testing.T) {
	const text = `.a\b` + "\n" + `.c 'd'`
	const want = `\&.a\eb` + "\n" + `\&.c \(aqd\(aq`
	if got := roff(text); got != want {
		t.Errorf("roff(%q) = %q, want %q", text, got, want)
	}
}

func TestVersionNamesCommit(t *testing.T) {
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef"}
	modified := debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	tests := []struct {
		name     string
		settings []debug.BuildSetting
		want     string
	}{
		{"built outside a clone", nil, "unknown"},
		{"clean clone", []debug.BuildSetting{revision}, "0123456789ab"},
		{"uncommitted changes", []debug.BuildSetting{revision, modified}, "0123456789ab-dirty"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := recordedCommit(tt.settings); got != tt.want {
				t.Errorf("recordedCommit(%v) = %q, want %q", tt.settings, got, tt.want)
			}
		})
	}

	runKstate(t, "version").wantExit(exitOK).wantInStdout("kstate " + release + " (commit ")
}
