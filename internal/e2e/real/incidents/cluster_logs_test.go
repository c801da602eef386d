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

// "kstate replay server.log" ends with a summary, which lists the problems to act on. The helpers in
// this file check that summary for the part of a broker's log that one incident produced.

// A logPosition is the start of a line in a broker's server.log.
type logPosition struct {
	broker int32
	offset int
}

func (c *incidentCluster) serverLog(id int32) string {
	c.t.Helper()
	data, err := os.ReadFile(c.LogPath(id))
	c.must(err)
	return string(data)
}

// endOfLog returns the position after the last complete line that a broker has logged so far.
func (c *incidentCluster) endOfLog(id int32) logPosition {
	return logPosition{broker: id, offset: strings.LastIndexByte(c.serverLog(id), '\n') + 1}
}

// replaySince runs kstate replay on a broker's log, starting at the given position.
func (c *incidentCluster) replaySince(start logPosition) clitest.Output {
	c.t.Helper()
	file := filepath.Join(c.t.TempDir(), "server.log")
	excerpt := c.serverLog(start.broker)[start.offset:]
	c.must(os.WriteFile(file, []byte(excerpt), 0o600))
	return clitest.Kstate(c.t, "replay", file)
}

// checkSummarySince checks that the summary of a broker's log since start matches a regular
// expression, and doesn't give the all-clear.
func (c *incidentCluster) checkSummarySince(start logPosition, wantPattern string) {
	c.t.Helper()
	result := c.replaySince(start)
	_, summary, _ := strings.Cut(result.Out, "\nSummary")
	c.t.Logf("kstate replay server.log\n%s%s", summary, result.Err)

	if !regexp.MustCompile(wantPattern).MatchString(summary) {
		c.t.Errorf("summary of broker %d does not match %q", start.broker, wantPattern)
	}
	if strings.Contains(summary, "nothing to act on.") {
		c.t.Errorf("summary of broker %d has nothing to act on, want a problem", start.broker)
	}
}

// runIncident runs an incident, and then summarizes what each broker logged during it. The problems
// that remain to act on must be those that match wantProblems, which are regular expressions.
// Transient problems are tolerated too.
func (c *incidentCluster) runIncident(incident func(*incidentCluster), wantProblems ...string) {
	c.t.Helper()
	var starts []logPosition
	for _, id := range c.IDs() {
		starts = append(starts, c.endOfLog(id))
	}

	incident(c)

	var problems []string
	for _, start := range starts {
		problems = append(problems, drill.ProblemsToActOn(c.replaySince(start).Out)...)
	}
	for _, pattern := range wantProblems {
		matches := regexp.MustCompile(pattern).MatchString
		if !slices.ContainsFunc(problems, matches) {
			c.t.Errorf("no log summary reports %q", pattern)
		}
		problems = slices.DeleteFunc(problems, matches)
	}

	// On a slow machine, transient problems can last long enough to be reported.
	problems = slices.DeleteFunc(problems, realtest.TransientProblem.MatchString)
	if len(problems) > 0 {
		c.t.Errorf("log summaries report unexpected problems: %q", problems)
	}
}
