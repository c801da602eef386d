package drill

import (
	"regexp"
	"slices"
	"strings"
)

// Claims are the headlines of the problems that the summary of kstate replay says to act on, in its order.
func Claims(output string) (headlines []string) {
	_, rest, _ := strings.Cut(output, "\nTo act on:\n")
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, " ") {
			break
		}
		if headline, found := strings.CutPrefix(line, "  - "); found {
			headlines = append(headlines, strings.TrimSpace(headline))
		}
	}
	return headlines
}

// The actions after which a broker may be killed, may be away, or may lack records.
const (
	killing  = "kill killctl blackout lose wipe hang freeze nozk faildir losedir "
	silenced = killing + "stop roll ifdown stopctl deaf nofetch cut "
	losing   = "lose wipe losedir unmark cancel "
)

// causes are the actions that can lead to a problem in a log, by themselves or through their remedies.
var causes = []struct {
	headline *regexp.Regexp
	verbs    string
}{
	{regexp.MustCompile(`ZooKeeper`), killing},
	{regexp.MustCompile(`after an unclean shutdown`), killing + "stop roll ifdown stopctl"}, // one that does not stop in time is killed
	{regexp.MustCompile(`could not read or write in|took .* offline|a log directory of`), "faildir losedir"},
	{regexp.MustCompile(`DATA LOSS`), losing},
	{regexp.MustCompile(`could not set up`), "recreate"},
	{regexp.MustCompile(`could not (?:reach|fetch from|connect to)|went offline|dropped out of the ISR|without handing over|no other replica could take over|refused writes|started again and again`), silenced},
}

// hasCause tells whether one of some actions can have caused a problem.
func hasCause(headline string, actions []action) bool {
	for _, c := range causes {
		done := func(a action) bool { return slices.Contains(strings.Fields(c.verbs), a.verb.name) }
		if c.headline.MatchString(headline) && slices.ContainsFunc(actions, done) {
			return true
		}
	}
	return false
}

// checkLogs holds the summary of each broker's log against what was done. The lab's brokers have no log.
func (r *round) checkLogs(p Plan) {
	for _, id := range p.brokers() {
		file := r.cluster.serverLogPath(id)
		if file == "" {
			continue
		}
		a := r.runKstate([]string{"replay", file})
		r.expect(LogsFit, strings.Contains(a.stdout, "\nSummary"), "the log of broker %d has no summary: %s", id, a.stderr)
		for _, headline := range Claims(a.stdout) {
			r.logf("the log of broker %d: %s", id, headline)
			r.expect(LogsFit, hasCause(headline, p.actions), "nothing was done that leads to: %s", headline)
		}
	}
}
