package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/runner"
	"kstate/model"
)

func checkCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Say in one line whether the cluster is healthy, or whether a broker may be stopped",
		Long: `This is for monitors and scripts. With --if-down, kstate stops the broker on a copy in memory and looks at what the controller then does. If the brokers' server.properties have min.insync.replicas or unclean.leader.election.enable, give --properties or --override: ZooKeeper does not show these.

Exit codes: 0 healthy, or safe to stop; 1 there is no such broker; 2 not healthy, or not safe; 3 kstate could not find out.`,
		Example: `  kstate check --zookeeper zk1:2181/kafka
  kstate check --if-down 3 --zookeeper zk1:2181/kafka && ssh broker3 systemctl restart kafka`,
		RunE: running(check),
	}, sourceFlags(), hiddenFlags(),
		completed(number("if-down", "BROKER", 0, unbounded, "what would happen if this broker stopped"), brokerNames),
		word("severity", "WORD", []string{string(model.SeverityError), string(model.SeverityWarning)}, "the least severity that counts (default warning)"),
		word("format", "WORD", []string{"text", "nagios", "prometheus"}, "the output (default text)"),
		jsonFlag())
}

// checked is the result of a check.
type checked struct {
	Healthy bool                   `json:"healthy"`
	Verdict string                 `json:"verdict"`
	Found   map[model.Severity]int `json:"findings"`
	Health  model.Health           `json:"health"`
	IfDown  *runner.Outage         `json:"if_down,omitempty"`
}

// check also prints an error as Nagios wants it, because that ignores standard error.
func check(inv *invocation) error {
	err := checkNow(inv)
	if code, ok := errors.AsType[*exitCode](err); err != nil && !(ok && code.err == nil) && inv.text("format") == "nagios" {
		fmt.Fprintln(inv.console.out, "KSTATE UNKNOWN - "+model.Printable(strings.ReplaceAll(err.Error(), "|", "/")))
		return &exitCode{code: exitUnknown}
	}
	return err
}

func checkNow(inv *invocation) error {
	from, a, err := audited(inv)
	if err != nil {
		return err
	}
	if err := runner.Doubtful(from.String(), a.Survey); err != nil {
		return err
	}
	c := healthOf(a, inv.text("severity") == string(model.SeverityError))
	if inv.has("if-down") {
		if c.IfDown, err = a.IfDown(int32(inv.number("if-down", 0))); err != nil {
			return err
		}
	}
	if good := c.Healthy && c.IfDown == nil || c.IfDown != nil && c.IfDown.Safe; good && len(inv.unsure) > 0 {
		return &runner.UnknownError{Err: errors.New("nothing is wrong in what can be read, but that is not certain: " + inv.unsure[0])}
	}
	if err := c.write(inv); err != nil {
		return err
	}
	if c.IfDown != nil && !c.IfDown.Safe || c.IfDown == nil && !c.Healthy {
		return &exitCode{code: exitFound}
	}
	return nil
}

// healthOf judges the findings. With errorsOnly, warnings don't count.
func healthOf(a *runner.Audited, errorsOnly bool) *checked {
	c := &checked{Found: map[model.Severity]int{model.SeverityError: 0, model.SeverityWarning: 0}, Health: a.Survey.Health()}
	var counts []model.Finding
	for _, f := range a.Findings {
		if _, ok := c.Found[f.Severity]; ok {
			c.Found[f.Severity]++
		}
		if f.Severity == model.SeverityError || f.Severity == model.SeverityWarning && !errorsOnly {
			counts = append(counts, f)
		}
	}
	if c.Healthy = len(counts) == 0; c.Healthy {
		c.Verdict = "healthy"
		return c
	}
	c.Verdict = counts[0].Text
	if n := len(counts) - 1; n > 0 {
		c.Verdict += fmt.Sprintf(" (and %d more: kstate audit)", n)
	}
	return c
}

func (c *checked) write(inv *invocation) error {
	out := inv.console.out
	verdict, ok := c.Verdict, c.Healthy
	if o := c.IfDown; o != nil {
		verdict, ok = fmt.Sprintf("do not stop broker %d: %s", o.Broker, o.Reason), o.Safe
		if o.Safe {
			verdict = fmt.Sprintf("broker %d may be stopped: %s", o.Broker, o.Reason)
		}
	}
	switch {
	case inv.has("json"):
		return writeJSON(out, c)
	case inv.text("format") == "nagios":
		word := "CRITICAL"
		if ok {
			word = "OK"
		}
		h := &c.Health
		_, err := fmt.Fprintf(out, "KSTATE %s - %s | offline=%d under_replicated=%d under_min_isr=%d leader_not_preferred=%d\n", word,
			strings.ReplaceAll(model.Printable(verdict), "|", "/"), h.Offline, h.UnderReplicated, h.UnderMinISR, h.NotPreferred)
		return err
	case inv.text("format") == "prometheus":
		return c.metrics(out, ok)
	}
	_, err := fmt.Fprintln(out, model.Printable(verdict))
	return err
}

// metrics writes the text format of Prometheus, for the textfile collector of its node
// exporter.
func (c *checked) metrics(out io.Writer, ok bool) error {
	healthy := 0
	if ok {
		healthy = 1
	}
	name, help := "kstate_healthy", "1 if nothing is wrong"
	if c.IfDown != nil {
		name, help = "kstate_may_stop_broker", "1 if this broker may be stopped"
	}
	var b strings.Builder
	metric := func(name, help string, samples ...string) {
		fmt.Fprintf(&b, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name)
		for _, s := range samples {
			fmt.Fprintf(&b, "%s%s\n", name, s)
		}
	}
	label := ""
	if c.IfDown != nil {
		label = fmt.Sprintf(`{broker="%d"}`, c.IfDown.Broker)
	}
	metric(name, help, fmt.Sprintf("%s %d", label, healthy))
	metric("kstate_findings", "what kstate audit lists", fmt.Sprintf(`{severity="error"} %d`, c.Found[model.SeverityError]), fmt.Sprintf(`{severity="warning"} %d`, c.Found[model.SeverityWarning]))
	h := &c.Health
	metric("kstate_partitions", "partitions that need attention", fmt.Sprintf(`{problem="offline"} %d`, h.Offline), fmt.Sprintf(`{problem="under_replicated"} %d`, h.UnderReplicated),
		fmt.Sprintf(`{problem="under_min_isr"} %d`, h.UnderMinISR), fmt.Sprintf(`{problem="leader_not_preferred"} %d`, h.NotPreferred))
	_, err := io.WriteString(out, b.String())
	return err
}
