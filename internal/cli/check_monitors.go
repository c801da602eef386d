package cli

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// The values of --format for monitoring systems.
const (
	formatNagios     = "nagios"
	formatPrometheus = "prometheus"
)

// writeMonitorFailure writes the failure of kstate check in the monitoring system's format, because
// such systems ignore standard error. It returns the error that is left to report. It works on the
// raw arguments, because the failure may be an invalid command line.
func writeMonitorFailure(out io.Writer, args []string, err error) error {
	if isBareExitCode(err) {
		return err
	}

	switch rawChoice(args, formatFlag) {
	case formatNagios:
		fmt.Fprintln(out, nagiosUnknown.line(errorText(err)))
		return nagiosUnknown.exit()
	case formatPrometheus:
		fmt.Fprint(out, failureMetrics(args).String())
	}
	return err
}

// failureMetrics returns the samples for a check that has no result. Besides reporting that the
// check is down, they say that the cluster is not healthy or, for --if-down, that the brokers may not
// stop. That second sample is omitted if the brokers' IDs can't be taken from args, as with
// --if-down-rack.
func failureMetrics(args []string) *metrics {
	m := &metrics{clusterLabel: rawFlag(args, clusterLabelFlag)}
	m.add(gaugeUp, 0)

	ifDown := rawFlag(args, ifDownFlag)
	if ifDown == "" {
		if rawFlag(args, ifDownRackFlag) == "" {
			m.add(gaugeHealthy, 0)
		}
		return m
	}

	if brokers, err := model.ParseIDs(ifDown, ","); err == nil {
		slices.Sort(brokers)
		m.addMayStop(slices.Compact(brokers), 0)
	}
	return m
}

// A nagiosState is a Nagios plugin status. Its value is also the exit code.
type nagiosState int

const (
	nagiosOK nagiosState = iota
	nagiosWarning
	nagiosCritical
	nagiosUnknown
)

var nagiosWords = [...]string{"OK", "WARNING", "CRITICAL", "UNKNOWN"}

// line returns the plugin's status line. It replaces any "|", which would begin the performance data.
func (s nagiosState) line(summary string) string {
	return "KSTATE " + nagiosWords[s] + " - " + strings.ReplaceAll(text.Printable(summary), "|", "/")
}

// exit returns the error that makes kstate exit with the state's code.
func (s nagiosState) exit() error {
	if s == nagiosOK {
		return nil
	}
	return &exitCodeError{code: int(s)}
}

func (c *checkResult) nagiosState() nagiosState {
	switch {
	case c.passed():
		return nagiosOK
	case c.IfDown == nil && c.Found[finding.SeverityError] == 0:
		return nagiosWarning
	}
	return nagiosCritical
}

// writeNagios prints the status line, followed by the partition counts as performance data.
func (c *checkResult) writeNagios(out io.Writer, summary string) error {
	if c.Assumed != "" && c.nagiosState() == nagiosWarning {
		summary += "; it is critical unless " + c.Assumed
	}

	line := c.nagiosState().line(summary) + " |"
	for _, count := range c.partitionCounts() {
		value := "U" // Nagios's notation for an undetermined value
		if c.isReliable(count) {
			value = strconv.Itoa(count.n)
		}
		line += " " + count.name + "=" + value
	}
	_, err := fmt.Fprintln(out, line)
	return err
}

// A monitorCount is a named number reported to a monitoring system. It is accurate only if all the
// cluster facts in needs could be read.
type monitorCount struct {
	name  string
	n     int
	needs state.Facts
}

func (c *checkResult) partitionCounts() []monitorCount {
	return []monitorCount{
		{name: "offline", n: c.Health.Offline, needs: state.States},
		{name: "under_replicated", n: c.Health.UnderReplicated, needs: state.States},
		{name: "under_min_isr", n: c.Health.UnderMinISR, needs: state.States | state.TopicSettings},
		{name: "leader_not_preferred", n: c.Health.NotPreferred, needs: state.States},
	}
}

// isReliable reports whether a count may be published. A count of 0 is withheld if it depends on
// znodes that couldn't be read, because a false 0 would clear an alert.
func (c *checkResult) isReliable(count monitorCount) bool {
	return count.n > 0 || c.unread.CheckFacts(count.needs) == nil
}
