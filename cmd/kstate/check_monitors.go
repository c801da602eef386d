package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"kstate/model"
)

// The values of --format that monitors read.
const (
	formatNagios     = "nagios"
	formatPrometheus = "prometheus"
)

// tellMonitor writes the failure of a check in the monitor's format, because monitors ignore
// standard error. It returns the error that is left to report.
func tellMonitor(out io.Writer, args []string, err error) error {
	if e, ok := errors.AsType[*exitCode](err); ok && e.err == nil {
		return err // a verdict, which is written already
	}
	switch rawFlag(args, "format") {
	case formatNagios:
		fmt.Fprintln(out, nagiosUnknown.line(plainly(err)))
		return nagiosUnknown.exit()
	case formatPrometheus:
		var m metrics
		m.up(false)
		given := rawFlag(args, "if-down")
		if brokers, err := model.ParseIDs(given, ","); given != "" && err == nil {
			m.mayStop(slices.Compact(slices.Sorted(slices.Values(brokers))), false)
		} else if given == "" && rawFlag(args, "if-down-rack") == "" {
			m.healthy(false)
		}
		fmt.Fprint(out, m.String())
	}
	return err
}

// rawFlag finds a flag's value in a command line that may be invalid. The parser can't do
// that: it stops at the first bad flag.
func rawFlag(args []string, name string) string {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			return value
		}
		if arg == "--"+name && i+1 < len(args) {
			return args[i+1]
		}
	}
	return ""
}

// nagiosState is the result of a Nagios plugin, and also its exit code.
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
	return &exitCode{code: int(s)}
}

func (c *checked) nagiosState() nagiosState {
	switch {
	case c.passed():
		return nagiosOK
	case c.IfDown == nil && c.Found[model.SeverityError] == 0:
		return nagiosWarning
	}
	return nagiosCritical
}

func (c *checked) writeNagios(out io.Writer, verdict string) error {
	h := &c.Health
	_, err := fmt.Fprintf(out, "%s | offline=%d under_replicated=%d under_min_isr=%d leader_not_preferred=%d\n",
		c.nagiosState().line(verdict), h.Offline, h.UnderReplicated, h.UnderMinISR, h.NotPreferred)
	return err
}

// metrics is the text format of Prometheus, for the textfile collector of its node exporter.
// It holds only numbers, and never a text of the user or of the cluster.
type metrics struct{ strings.Builder }

func (m *metrics) gauge(name, help string, samples ...string) {
	fmt.Fprintf(m, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name)
	for _, s := range samples {
		fmt.Fprintf(m, "%s%s\n", name, s)
	}
}

func (m *metrics) up(yes bool) {
	m.gauge("kstate_up", "1 if the check came to a result", " "+oneIf(yes))
}

func (m *metrics) healthy(yes bool) {
	m.gauge("kstate_healthy", "1 if nothing is wrong", " "+oneIf(yes))
}

// mayStop has the same answer for all brokers, because they were stopped together.
func (m *metrics) mayStop(brokers []int32, yes bool) {
	var samples []string
	for _, id := range brokers {
		samples = append(samples, fmt.Sprintf(`{broker="%d"} %s`, id, oneIf(yes)))
	}
	m.gauge("kstate_may_stop_broker", "1 if this broker may be stopped", samples...)
}

func oneIf(yes bool) string {
	if yes {
		return "1"
	}
	return "0"
}

func (c *checked) writeMetrics(out io.Writer) error {
	var m metrics
	m.up(true)
	if c.IfDown != nil {
		m.mayStop(c.IfDown.Brokers, c.passed())
	} else {
		m.healthy(c.passed())
	}
	m.gauge("kstate_findings", "what kstate audit lists",
		fmt.Sprintf(`{severity="error"} %d`, c.Found[model.SeverityError]),
		fmt.Sprintf(`{severity="warning"} %d`, c.Found[model.SeverityWarning]))
	m.gauge("kstate_partitions", "partitions that need attention",
		fmt.Sprintf(`{problem="offline"} %d`, c.Health.Offline),
		fmt.Sprintf(`{problem="under_replicated"} %d`, c.Health.UnderReplicated),
		fmt.Sprintf(`{problem="under_min_isr"} %d`, c.Health.UnderMinISR),
		fmt.Sprintf(`{problem="leader_not_preferred"} %d`, c.Health.NotPreferred))
	_, err := io.WriteString(out, m.String())
	return err
}
