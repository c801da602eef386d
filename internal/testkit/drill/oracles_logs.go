package drill

import (
	"regexp"
	"slices"
	"strings"
)

// This file checks that kstate replay, given a broker's log, reports only problems that the round's
// actions can have caused (LogsFit).

// ProblemsToActOn returns the headlines under "To act on" in the output of kstate replay, in order. That
// section looks like this:
//
//	To act on:
//	  - the ZooKeeper session of broker 2 expired
//	      Cause: ...
func ProblemsToActOn(output string) []string {
	_, section, _ := strings.Cut(output, "\nTo act on:\n")

	var headlines []string
	for line := range strings.Lines(section) {
		if !strings.HasPrefix(line, " ") {
			break // the next section begins
		}
		if headline, found := strings.CutPrefix(line, "  - "); found {
			headlines = append(headlines, strings.TrimSpace(headline))
		}
	}
	return headlines
}

// These lists group the verbs of a Plan by the effects that they, or the remedies for them, can have.
var (
	// mayKillBroker can end a broker's process or ZooKeeper session abruptly.
	mayKillBroker = []string{
		"kill", "killctl", "blackout", "lose", "wipe", "hang", "freeze", "nozk", "faildir", "losedir",
	}
	// mayStopBroker shut a broker down, and kill it if that takes too long.
	mayStopBroker = []string{"stop", "roll", "ifdown", "stopctl"}
	// mayCutLink leave a broker running but unreachable.
	mayCutLink = []string{"deaf", "nofetch", "cut"}
)

// causes lists the problems that a round can produce, each with the verbs that can lead to it.
var causes = []struct {
	headline *regexp.Regexp
	verbs    []string
}{
	{
		headline: regexp.MustCompile(`ZooKeeper`),
		verbs:    mayKillBroker,
	},
	{
		headline: regexp.MustCompile(`after an unclean shutdown`),
		verbs:    slices.Concat(mayKillBroker, mayStopBroker),
	},
	{
		headline: regexp.MustCompile(`could not read or write in|took .* offline|a log directory of`),
		verbs:    []string{"faildir", "losedir"},
	},
	{
		headline: regexp.MustCompile(`DATA LOSS`),
		verbs:    []string{"lose", "wipe", "losedir", "unmark", "cancel"},
	},
	{
		headline: regexp.MustCompile(`could not set up`),
		verbs:    []string{"recreate"},
	},
	{
		headline: regexp.MustCompile(strings.Join([]string{
			`could not (?:reach|fetch from|connect to)`,
			`went offline`,
			`dropped out of the ISR`,
			`without handing over`,
			`no other replica could take over`,
			`refused writes`,
			`started again and again`,
		}, "|")),
		verbs: slices.Concat(mayKillBroker, mayStopBroker, mayCutLink),
	},
}

// hasCause reports whether any of the actions can have caused the problem with the given headline.
func hasCause(headline string, actions []action) bool {
	for _, cause := range causes {
		if !cause.headline.MatchString(headline) {
			continue
		}
		for _, a := range actions {
			if slices.Contains(cause.verbs, a.verb.name) {
				return true
			}
		}
	}
	return false
}

// checkLogs runs kstate replay on each broker's log and checks the summary against the plan.
func (r *round) checkLogs(plan Plan) {
	for _, id := range plan.brokers() {
		path := r.cluster.serverLogPath(id)
		if path == "" {
			continue // simulated brokers write no log
		}

		result := r.runKstate([]string{"replay", path})
		hasSummary := strings.Contains(result.stdout, "\nSummary")
		r.expect(LogsFit, hasSummary, "the log of broker %d has no summary: %s", id, result.stderr)

		for _, headline := range ProblemsToActOn(result.stdout) {
			r.logf("the log of broker %d: %s", id, headline)
			r.expect(LogsFit, hasCause(headline, plan.actions), "no action of the plan explains: %s", headline)
		}
	}
}
