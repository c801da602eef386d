package main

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

// tellMonitor writes the failure of a check in the monitor's format, because monitors ignore
// standard error. It returns the error that is left to report.
func tellMonitor(out io.Writer, args []string, err error) error {
	if isVerdict(err) {
		return err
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

// count is a number for a monitor, with the facts that it rests on.
type count struct {
	name  string
	n     int
	needs state.Facts
}

func (c *checked) partitionCounts() []count {
	return []count{
		{"offline", c.Health.Offline, state.States},
		{"under_replicated", c.Health.UnderReplicated, state.States},
		{"under_min_isr", c.Health.UnderMinISR, state.States | state.TopicSettings},
		{"leader_not_preferred", c.Health.NotPreferred, state.States},
	}
}

// vouches is false for a 0 that may only be one because a znode could not be read. It would end an alert.
func (c *checked) vouches(x count) bool { return x.n > 0 || c.unread.Lacks(x.needs) == nil }

func (c *checked) samples(label string, counts ...count) (list []string) {
	for _, x := range counts {
		if c.vouches(x) {
			list = append(list, fmt.Sprintf("{%s=%q} %d", label, x.name, x.n))
		}
	}
	return list
}

func (c *checked) writeNagios(out io.Writer, verdict string) error {
	line := c.nagiosState().line(verdict) + " |"
	for _, x := range c.partitionCounts() {
		value := "U" // undetermined
		if c.vouches(x) {
			value = strconv.Itoa(x.n)
		}
		line += " " + x.name + "=" + value
	}
	_, err := fmt.Fprintln(out, line)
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
	assumed := c.Assumed
	if c.IfDown != nil {
		assumed = c.IfDown.Assumed
		m.mayStop(c.IfDown.Brokers, c.passed())
	} else {
		m.healthy(c.passed())
	}
	m.gauge("kstate_check_complete", "1 if all that the check needs could be read", " "+oneIf(c.Complete))
	m.gauge("kstate_assumptions", "1 if the answer is yes only for an assumed value of a setting", " "+oneIf(assumed != ""))
	m.gauge("kstate_findings", "what kstate audit lists", c.samples("severity",
		count{"error", c.Found[model.SeverityError], state.AllFacts},
		count{"warning", c.Found[model.SeverityWarning], state.AllFacts})...)
	m.gauge("kstate_partitions", "partitions that need attention", c.samples("problem", c.partitionCounts()...)...)
	_, err := io.WriteString(out, m.String())
	return err
}
