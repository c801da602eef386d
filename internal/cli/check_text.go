package cli

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file prints the result of kstate check. As text, the result is one line: a headline such as
// "safe to stop broker 3: ...", followed by caveats.

// write prints the result in the format that the flags select.
func (c *checkResult) write(inv *invocation) error {
	out := inv.console.out
	line := c.resultLine(inv)
	switch {
	case inv.has(jsonFlag):
		return writeJSON(out, c)
	case inv.get(formatFlag) == formatNagios:
		return c.writeNagios(out, line)
	case inv.get(formatFlag) == formatPrometheus:
		return c.writeMetrics(out, inv.get(clusterLabelFlag))
	}

	style := resultStyles[c.nagiosState()]
	p := term.NewPrinter(out)
	p.Verdict(style, style.Of(line))
	return p.Flush()
}

var resultStyles = [...]term.Style{nagiosOK: term.Good, nagiosWarning: term.Warn, nagiosCritical: term.Bad}

// resultLine returns the result as one line of text, with its caveats.
func (c *checkResult) resultLine(inv *invocation) string {
	line := c.headline()
	if inv.has(ignoreFlag) {
		line += "; " + text.Plural(c.Ignored, "finding") + " ignored"
	}
	if c.passed() {
		return line + c.caveats()
	}

	if missing := c.unread.CheckFacts(state.AllFacts); missing != nil && !strings.Contains(line, missing.Path) {
		line += "; there may be other problems: " + missing.Why()
	}
	return line
}

// headline returns the answer to the question that the check was asked.
func (c *checkResult) headline() string {
	if outage := c.IfDown; outage != nil {
		if outage.Safe {
			return fmt.Sprintf("safe to stop %s: %s", model.NameBrokers(outage.Brokers), outage.Reason)
		}
		return fmt.Sprintf("do not stop %s: %s", model.NameBrokers(outage.Brokers), outage.Reason)
	}

	answer := c.Verdict
	if c.Healthy && !c.hasComparedBrokers() {
		answer += " according to ZooKeeper"
	}
	if c.Healthy && c.Assumed != "" {
		answer += ", assuming " + c.Assumed
	}
	return answer
}

// caveats returns clauses that say what a check that has passed did not examine.
func (c *checkResult) caveats() string {
	var notes string
	switch {
	case c.hasComparedBrokers() || c.hasTestedSync:
	case c.IfDown == nil:
		notes = "; " + c.audited.Cluster.WhyNotAsked()
	case c.BrokersAsked:
		notes = "; kstate tested that the brokers respond, but not that they hear from the controller (--ask-brokers)"
	default: // querying would help even during a migration; see confirmStopInDualWrite
		notes = "; " + state.NotAsked
	}

	if len(c.NotKnown) > 0 {
		notes += "; unknown: " + strings.Join(c.NotKnown, "; ")
	}
	return notes
}

// hasComparedBrokers reports whether the brokers' responses were compared with the znodes. A roll call doesn't.
func (c *checkResult) hasComparedBrokers() bool {
	return c.BrokersAsked && c.audited.Snapshot.Brokers.Asked()
}
