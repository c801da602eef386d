package cli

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
	"kstate/internal/kafka/client"
	"kstate/internal/ops/migrate"
	"kstate/internal/util/term"
	"kstate/model"
)

func checkCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Check whether the cluster is healthy or brokers are safe to stop",
		Long:  `Prints a one-line result for monitoring systems and scripts. --if-down simulates stopping the brokers on an in-memory copy. The simulation needs min.insync.replicas, which may not be in ZooKeeper, so pass --ask-brokers or --properties. With --format nagios, the exit codes follow the Nagios plugin convention.`,
		Annotations: exitCodeHelp{
			exitOK:    "healthy, or safe to stop",
			exitError: "the broker or rack was not found, or another error occurred",
			exitFound: "not healthy, or not safe to stop",
		}.annotations(),
		Example: `  kstate check --zookeeper zk1:2181/kafka
  kstate check --context prod --if-down 3 --ignore offline-partition:scratch
  kstate check --context prod --format prometheus --timeout 30s`,
		RunE: withDeadline(handler(runCheck)),
	}, sourceFlags(),
		brokerListFlag("if-down", "check whether these brokers are safe to stop together"),
		stringFlag("if-down-rack", "RACK", "like --if-down, for all brokers with this broker.rack"),
		ignoreFlag(),
		severityFlag("minimum severity that fails the check: warning (the default) or error"),
		durationFlag("timeout", inMilliseconds, 0, maxTimeout, "deadline for the whole command, such as 30s (default: none)"),
		choiceFlag("format", "FORMAT", []string{formatText, formatJSON, formatNagios, formatPrometheus}, "text (the default), json, nagios or prometheus"),
		stringFlag("cluster-label", "NAME", "with --format prometheus, add the label cluster=NAME to every series"),
		jsonOnlyFlag())
}

// checkResult is the result of kstate check.
type checkResult struct {
	Healthy      bool                   `json:"healthy"`
	Verdict      string                 `json:"verdict"`
	Assumed      string                 `json:"assumed,omitempty"` // what Healthy and the counts rest on, and kstate was not told
	Complete     bool                   `json:"complete"`          // otherwise the counts are lower bounds
	BrokersAsked bool                   `json:"brokers_asked"`
	NotKnown     []string               `json:"not_known,omitempty"` // what they have not told, or ZooKeeper hides
	Found        map[model.Severity]int `json:"findings"`
	Health       model.Health           `json:"health"`
	Ignored      int                    `json:"ignored"` // findings, and partitions of IfDown
	IfDown       *audit.Outage          `json:"if_down,omitempty"`

	coverage state.Coverage
	audit    *audit.Result
}

func ignoreFlag() flags {
	return commaSeparated(newFlag("ignore", "ignore a kind of finding, for all topics or just one (see kstate help findings)", flagValue{
		placeholder: "KIND[:TOPIC]",
		complete:    cobra.FixedCompletions(rules.Kinds(), cobra.ShellCompDirectiveNoFileComp),
		check: func(text string) error {
			_, err := audit.ParseIgnore(text)
			return err
		},
	}))
}

// evaluateCheck prints no answer, so that none can follow the report of a timeout.
func evaluateCheck(inv *invocation) (*checkResult, error) {
	from, a, err := auditCluster(inv, rules.ByReplica)
	if err != nil {
		return nil, err
	}
	for _, text := range inv.flagValues["ignore"] {
		ignore, _ := audit.ParseIgnore(text) // the flag has already checked its value
		a.Ignore = append(a.Ignore, ignore)
	}
	v := a.Verdict(severityOf(inv), inv.doubts)
	aboutHealth := !inv.has("if-down") && !inv.has("if-down-rack")
	if doubt := source.CheckTrustworthy(from.String(), a.Cluster); doubt != nil && !(aboutHealth && v.Healthy == state.No && problemsAreConclusive(a.Cluster)) {
		return nil, doubt
	}
	c := newCheckResult(a, &v)
	if c.IfDown, err = simulateOutage(inv, a); err != nil {
		return nil, err
	}
	if err := c.confirmStopInDualWrite(inv, from); err != nil {
		return nil, err
	}
	switch missing := c.coverage.CheckFacts(state.AllFacts); {
	case c.IfDown != nil:
		c.Ignored += len(c.IfDown.Ignored)
	case v.Healthy == state.Undecided && missing != nil && missing.Reason == state.PermissionDenied:
		return nil, source.Tag(source.ErrNoPermission, inv.uncertainResultError(v.Doubt))
	case v.Healthy == state.Undecided:
		return nil, inv.uncertainResultError(v.Doubt)
	}
	if c.passed() && len(inv.doubts) > 0 {
		return nil, inv.uncertainResultError(inv.doubts[0])
	}
	return c, nil
}

func runCheck(inv *invocation) error {
	if inv.has("cluster-label") && inv.text("format") != formatPrometheus {
		return inv.usageErrorf("--cluster-label needs --format prometheus")
	}
	setGCPercent(queryGCPercent)
	c, err := untilInterrupted(inv, func() (*checkResult, error) { return evaluateCheck(inv) })
	if err != nil {
		return err
	}
	if err := c.write(inv); err != nil {
		return err
	}
	if inv.text("format") == formatNagios {
		return c.nagiosState().exit()
	}
	if !c.passed() {
		return &exitCodeError{code: exitFound}
	}
	return nil
}

// simulateOutage answers --if-down and --if-down-rack. Without them, it returns nil.
func simulateOutage(inv *invocation, a *audit.Result) (*audit.Outage, error) {
	if missing := a.Cluster.Coverage().Unread().CheckFacts(state.Registrations); missing != nil && inv.has("if-down-rack") {
		return nil, fmt.Errorf("cannot tell which brokers are in the rack: %w", missing)
	}
	if v := a.Cluster.View(); v.KRaft && inv.has("if-down-rack") {
		for _, id := range v.Assigned() {
			if !a.Cluster.Lookup(model.BrokerIDPath(id)).Exists {
				return nil, source.Unknown(fmt.Errorf("cannot tell whether broker %d is in the rack: brokers in KRaft mode are not registered in ZooKeeper. Name the brokers with --if-down", id))
			}
		}
	}
	stopping, err := stoppingBrokers(inv, a.Cluster.View())
	if len(stopping) == 0 {
		return nil, err
	}
	o, err := a.IfDown(inv.ctx, stopping...)
	if err != nil {
		return nil, err
	}
	if note := leaders.RackUnknown(a.Cluster.View(), stopping); note != "" && inv.has("if-down-rack") {
		o.Reason += ". " + note
	}
	return o, nil
}

// confirmStopInDualWrite lets the brokers in ZooKeeper mode object to a stop that ZooKeeper alone allows.
func (c *checkResult) confirmStopInDualWrite(inv *invocation, from source.Source) error {
	live, _ := from.(source.Live)
	cluster := c.audit.Cluster
	if c.IfDown == nil || !c.IfDown.Safe || live.Brokers == nil || !cluster.View().KRaft {
		return nil
	}
	addresses, err := live.Brokers.Addresses(inv.ctx, cluster)
	if err != nil {
		return source.Unknown(err)
	}
	if addresses == nil { // none is in ZooKeeper mode
		return nil
	}
	brokers, err := client.NewReadOnly(addresses, live.Brokers.Channel)
	if err != nil {
		return err
	}
	defer brokers.Close()
	against, err := migrate.AgainstAStop(inv.ctx, cluster, brokers, c.IfDown.Brokers)
	if against != "" {
		c.IfDown.Safe, c.IfDown.Reason = false, against
	}
	c.BrokersAsked = true
	return err
}

// stoppingBrokers are those of --if-down and --if-down-rack.
func stoppingBrokers(inv *invocation, v *model.View) ([]int32, error) {
	ids := inv.brokers("if-down")
	if !inv.has("if-down-rack") {
		return ids, nil
	}
	inRack, err := leaders.InRack(v, inv.text("if-down-rack"))
	if err != nil {
		return nil, source.Tag(source.ErrNotFound, err)
	}
	return slices.Compact(slices.Sorted(slices.Values(append(ids, inRack...)))), nil
}

func newCheckResult(a *audit.Result, v *audit.Verdict) *checkResult {
	c := &checkResult{
		Healthy: v.Healthy == state.Yes, Verdict: v.Summary, Assumed: v.Assumed, NotKnown: v.NotKnown, Complete: v.Doubt == "",
		BrokersAsked: a.Snapshot.Brokers.Asked(), Health: a.Cluster.Health(),
		Found:    map[model.Severity]int{model.SeverityError: 0, model.SeverityWarning: 0},
		coverage: a.Cluster.Coverage().Unread(), audit: a,
	}
	counted := a.Counted()
	c.Ignored = len(a.Findings) - len(counted)
	for i := range counted {
		if severity := counted[i].Severity; severity != model.SeverityInfo {
			c.Found[severity]++
		}
	}
	return c
}

// passed reports whether the answer is yes: the broker may be stopped, or the cluster is healthy.
func (c *checkResult) passed() bool {
	if c.IfDown != nil {
		return c.IfDown.Safe
	}
	return c.Healthy
}

func (c *checkResult) write(inv *invocation) error {
	out := inv.console.out
	verdict := c.Verdict
	if c.Healthy && !c.BrokersAsked {
		verdict += " according to ZooKeeper"
	}
	if c.Healthy && c.Assumed != "" {
		verdict += ", assuming " + c.Assumed
	}
	if o := c.IfDown; o != nil {
		verdict = fmt.Sprintf("do not stop %s: %s", state.NameBrokers(o.Brokers), o.Reason)
		if o.Safe {
			verdict = fmt.Sprintf("safe to stop %s: %s", state.NameBrokers(o.Brokers), o.Reason)
		}
	}
	if inv.has("ignore") {
		verdict += "; " + model.Plural(c.Ignored, "finding") + " ignored"
	}
	if c.passed() {
		verdict += c.caveats()
	} else if missing := c.coverage.CheckFacts(state.AllFacts); missing != nil && !strings.Contains(verdict, missing.Path) {
		verdict += "; there may be other problems: " + missing.Why()
	}
	switch {
	case inv.has("json"):
		return writeJSON(out, c)
	case inv.text("format") == formatNagios:
		return c.writeNagios(out, verdict)
	case inv.text("format") == formatPrometheus:
		return c.writeMetrics(out, inv.text("cluster-label"))
	}
	p, style := term.NewPrinter(out), [...]term.Style{nagiosOK: term.Good, nagiosWarning: term.Warn, nagiosCritical: term.Bad}[c.nagiosState()]
	p.Verdict(style, style.Of(verdict))
	return p.Flush()
}

// caveats is the end of a verdict that says yes: what was not looked at.
func (c *checkResult) caveats() (text string) {
	switch {
	case c.BrokersAsked:
	case c.IfDown != nil: // see confirmStopInDualWrite
		text = "; " + state.NotAsked
	default:
		text = "; " + state.WhyNotAsked(c.audit.Cluster.View())
	}
	if len(c.NotKnown) > 0 {
		text += "; unknown: " + strings.Join(c.NotKnown, "; ")
	}
	return text
}
