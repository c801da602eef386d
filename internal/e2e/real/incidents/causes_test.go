//go:build real

package incidents_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realtest"
)

// logMark is a place in a broker's log.
type logMark struct {
	broker int32
	offset int
}

func (x *realIncident) logOf(id int32) []byte {
	x.t.Helper()
	data, err := os.ReadFile(x.c.LogPath(id))
	if err != nil {
		x.t.Fatal(err)
	}
	return data
}

func (x *realIncident) mark(id int32) logMark {
	return logMark{id, strings.LastIndexByte(string(x.logOf(id)), '\n') + 1}
}

func (x *realIncident) replaySince(m logMark) clitest.Output {
	x.t.Helper()
	file := filepath.Join(x.t.TempDir(), "server.log")
	if err := os.WriteFile(file, x.logOf(m.broker)[m.offset:], 0o600); err != nil {
		x.t.Fatal(err)
	}
	return clitest.Kstate(x.t, "replay", file)
}

// logs plays an incident, and holds the summaries of all that the brokers log meanwhile against its causes: each is
// among the problems to act on, and nothing else is.
func (x *realIncident) logs(incident func(), causes ...string) {
	x.t.Helper()
	var marks []logMark
	for _, id := range x.c.IDs() {
		marks = append(marks, x.mark(id))
	}
	incident()
	var claims []string
	for _, m := range marks {
		claims = append(claims, drill.Claims(x.replaySince(m).Out)...)
	}
	for _, cause := range causes {
		others := slices.DeleteFunc(slices.Clone(claims), regexp.MustCompile(cause).MatchString)
		if len(others) == len(claims) {
			x.t.Errorf("no log has the cause %q", cause)
		}
		claims = others
	}
	if claims = slices.DeleteFunc(claims, realtest.Lasting.MatchString); len(claims) > 0 {
		x.t.Errorf("other causes are claimed: %q", claims)
	}
}

// summarySince holds the summary of what a broker has logged since a mark against a regular expression.
func (x *realIncident) summarySince(m logMark, want string) {
	x.t.Helper()
	o := x.replaySince(m)
	_, summary, _ := strings.Cut(o.Out, "\nSummary")
	x.t.Logf("kstate replay server.log\n%s%s", summary, o.Err)
	if !regexp.MustCompile(want).MatchString(summary) || strings.Contains(summary, "nothing to act on.") {
		x.t.Errorf("the summary does not match %q, or gives an all-clear", want)
	}
}
