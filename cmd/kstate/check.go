package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/rules"
	"kstate/internal/term"
	"kstate/model"
)

func checkCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Say in one line whether the cluster is healthy, or whether brokers may be stopped",
		Long: `This is for monitors and scripts. With --if-down, kstate stops the brokers together on a copy in memory, and looks at what the controller then does. If the answer stays no however long you wait, as for a partition with a single replica, it says so. ZooKeeper does not show min.insync.replicas: give --ask-brokers, or a broker's server.properties with --properties. Without either, the answer says what it assumes, and there is none if a partition would be left with one replica in sync.

Exit codes: 0 healthy, or safe to stop; 1 there is no such broker or rack; 2 not healthy, or not safe; 3 kstate could not find out.

With --format nagios they are those of Nagios: 0 OK; 1 WARNING, if there are only warnings; 2 CRITICAL; 3 UNKNOWN, for every error and bad flag. With --format prometheus, a check that fails writes kstate_up 0, and 0 for kstate_healthy or kstate_may_stop_broker.`,
		Example: `  kstate check --zookeeper zk1:2181/kafka
  kstate check --if-down 3 --zookeeper zk1:2181/kafka --properties server.properties && ssh broker3 systemctl restart kafka`,
		RunE: answering(check),
	}, sourceFlags(),
		brokerList("if-down", "what would happen if these brokers stopped together"),
		text("if-down-rack", "RACK", "the same for the brokers with this broker.rack"),
		word("severity", "WORD", []string{string(model.SeverityError), string(model.SeverityWarning)}, "the least severity that counts (default warning)"),
		word("format", "WORD", []string{"text", formatNagios, formatPrometheus}, "the output (default text)"),
		jsonFlag())
}

// checked is the result of a check.
type checked struct {
	Healthy      bool                   `json:"healthy"`
	Verdict      string                 `json:"verdict"`
	Assumed      string                 `json:"assumed,omitempty"` // what Healthy rests on, and kstate was not told
	BrokersAsked bool                   `json:"brokers_asked"`
	NotKnown     []string               `json:"not_known,omitempty"` // what they have not told, or ZooKeeper hides
	Found        map[model.Severity]int `json:"findings"`
	Health       model.Health           `json:"health"`
	IfDown       *audit.Outage          `json:"if_down,omitempty"`
}

func check(inv *invocation) error {
	from, a, err := audited(inv)
	if err != nil {
		return err
	}
	if err := source.Doubtful(from.String(), a.Cluster); err != nil {
		return err
	}
	c := healthOf(a, inv.text("severity") == string(model.SeverityError))
	stopping, err := stoppingBrokers(inv, a.Cluster.View())
	if len(stopping) > 0 {
		c.IfDown, err = a.IfDown(inv.ctx, stopping...)
	}
	if err != nil {
		return err
	}
	if inv.has("if-down-rack") {
		if note := leaders.RackUnknown(a.Cluster.View(), stopping); note != "" {
			c.IfDown.Reason += ". " + note
		}
	}
	if c.Healthy && a.Cluster.Pasted() {
		inv.unsure = append(inv.unsure, "a paste does not show whether the controller and the brokers work. Give --zookeeper")
	}
	if withheld := source.Withheld(a.Cluster); c.Healthy && withheld != nil { // only a warning, but an error may lie behind it
		if c.IfDown == nil {
			inv.unsure = append(inv.unsure, withheld.Error())
		} else { // IfDown has allowed for it, so only the health is in doubt
			c.Healthy, c.Verdict, c.Assumed = false, withheld.Error(), ""
		}
	}
	if c.passed() && len(inv.unsure) > 0 {
		return inv.uncertain()
	}
	if c.Healthy && len(inv.unsure) > 0 { // the broker must not stop; the rest is not known
		c.Healthy, c.Verdict, c.Assumed = false, inv.uncertain().Error(), ""
	}
	if err := c.write(inv); err != nil {
		return err
	}
	if inv.text("format") == formatNagios {
		return c.nagiosState().exit()
	}
	if !c.passed() {
		return &exitCode{code: exitFound}
	}
	return nil
}

// stoppingBrokers are those of --if-down and --if-down-rack.
func stoppingBrokers(inv *invocation, v *model.View) ([]int32, error) {
	ids := inv.brokers("if-down")
	if !inv.has("if-down-rack") {
		return ids, nil
	}
	inRack, err := leaders.InRack(v, inv.text("if-down-rack"))
	if err != nil {
		return nil, err
	}
	return slices.Compact(slices.Sorted(slices.Values(append(ids, inRack...)))), nil
}

// healthOf judges the findings. With errorsOnly, warnings don't count.
func healthOf(a *audit.Result, errorsOnly bool) *checked {
	c := &checked{Found: map[model.Severity]int{model.SeverityError: 0, model.SeverityWarning: 0}, Health: a.Cluster.Health()}
	c.BrokersAsked, c.NotKnown = a.Snapshot.Brokers.Asked(), a.Cluster.NotKnown()
	if e, ok := a.Cluster.ZnodeError(model.ConfigBrokersPath); ok && e.HiddenByKafka() {
		c.NotKnown = append(slices.Clip(c.NotKnown), "the settings in "+e.Path+", which kstate may not read")
	}
	for _, f := range a.Findings {
		if _, ok := c.Found[f.Severity]; ok {
			c.Found[f.Severity]++
		}
	}
	least, counts := model.SeverityError, c.Found[model.SeverityError]
	if !errorsOnly {
		least, counts = model.SeverityWarning, counts+c.Found[model.SeverityWarning]
	}
	if c.Healthy = counts == 0; c.Healthy {
		c.Verdict, c.Assumed = "healthy", a.Cluster.Assumed()
		return c
	}
	var more int
	if c.Verdict, more = rules.Summary(a.Findings, least); more > 0 {
		c.Verdict += fmt.Sprintf(" (and %d more: kstate audit)", more)
	}
	return c
}

// passed reports whether the answer is yes: the broker may be stopped, or the cluster is healthy.
func (c *checked) passed() bool {
	if c.IfDown != nil {
		return c.IfDown.Safe
	}
	return c.Healthy
}

func (c *checked) write(inv *invocation) error {
	out := inv.console.out
	verdict := c.Verdict
	if c.Healthy && !c.BrokersAsked {
		verdict += " as far as ZooKeeper shows"
	}
	if c.Assumed != "" {
		verdict += ", assuming that " + c.Assumed
	}
	if o := c.IfDown; o != nil {
		verdict = fmt.Sprintf("do not stop %s: %s", state.NameBrokers(o.Brokers), o.Reason)
		if o.Safe {
			verdict = fmt.Sprintf("%s may be stopped: %s", state.NameBrokers(o.Brokers), o.Reason)
		}
	}
	if c.passed() {
		verdict += c.limits()
	}
	switch {
	case inv.has("json"):
		return writeJSON(out, c)
	case inv.text("format") == formatNagios:
		return c.writeNagios(out, verdict)
	case inv.text("format") == formatPrometheus:
		return c.writeMetrics(out)
	}
	p, style := term.NewPrinter(out), [...]term.Style{nagiosOK: term.Good, nagiosWarning: term.Warn, nagiosCritical: term.Bad}[c.nagiosState()]
	p.Verdict(style, style.Of(verdict))
	return p.Flush()
}

// limits is the end of a verdict that says yes: what was not looked at.
func (c *checked) limits() (text string) {
	if !c.BrokersAsked {
		text = "; " + state.NotAsked
	}
	if len(c.NotKnown) > 0 {
		text += "; not known: " + strings.Join(c.NotKnown, "; ")
	}
	return text
}
