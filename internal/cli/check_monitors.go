package cli

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The values of --format that monitors read.
const (
	formatNagios     = "nagios"
	formatPrometheus = "prometheus"
)

// writeMonitorFailure writes the failure of a check in the monitor's format, because monitors ignore
// standard error. It returns the error that is left to report.
func writeMonitorFailure(out io.Writer, args []string, err error) error {
	if isBareExitCode(err) {
		return err
	}
	switch rawFlag(args, "format") {
	case formatNagios:
		fmt.Fprintln(out, nagiosUnknown.line(errorText(err)))
		return nagiosUnknown.exit()
	case formatPrometheus:
		m := metrics{cluster: rawFlag(args, "cluster-label")}
		m.add(gaugeUp, 0)
		given := rawFlag(args, "if-down")
		if brokers, err := model.ParseIDs(given, ","); given != "" && err == nil {
			m.mayStop(slices.Compact(slices.Sorted(slices.Values(brokers))), false)
		} else if given == "" && rawFlag(args, "if-down-rack") == "" {
			m.add(gaugeHealthy, 0)
		}
		fmt.Fprint(out, m.String())
	}
	return err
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

// line is the status line. A "|" in the text would begin the performance data.
func (s nagiosState) line(text string) string {
	return "KSTATE " + nagiosWords[s] + " - " + strings.ReplaceAll(model.Printable(text), "|", "/")
}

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
	case c.IfDown == nil && c.Found[model.SeverityError] == 0:
		return nagiosWarning
	}
	return nagiosCritical
}

// A monitorCount is a named number reported to a monitoring system. It is accurate only if all the cluster
// facts in needs could be read.
type monitorCount struct {
	name  string
	n     int
	needs state.Facts
}

func (c *checkResult) partitionCounts() []monitorCount {
	return []monitorCount{
		{"offline", c.Health.Offline, state.States},
		{"under_replicated", c.Health.UnderReplicated, state.States},
		{"under_min_isr", c.Health.UnderMinISR, state.States | state.TopicSettings},
		{"leader_not_preferred", c.Health.NotPreferred, state.States},
	}
}

// isReliable is false for a 0 that may only be one because a znode could not be read. It would end an alert.
func (c *checkResult) isReliable(x monitorCount) bool {
	return x.n > 0 || c.coverage.CheckFacts(x.needs) == nil
}

func (c *checkResult) writeNagios(out io.Writer, verdict string) error {
	if c.Assumed != "" && c.nagiosState() == nagiosWarning {
		verdict += "; it is critical unless " + c.Assumed
	}
	line := c.nagiosState().line(verdict) + " |"
	for _, x := range c.partitionCounts() {
		value := "U" // undetermined
		if c.isReliable(x) {
			value = strconv.Itoa(x.n)
		}
		line += " " + x.name + "=" + value
	}
	_, err := fmt.Fprintln(out, line)
	return err
}
