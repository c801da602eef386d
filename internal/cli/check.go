package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// kstate check answers one of two questions: whether the cluster is healthy or, with --if-down,
// whether some brokers are safe to stop. This file computes the result, and check_outage.go
// simulates the stop. check_text.go, check_monitors.go and check_metrics.go print the result.

var (
	ifDownFlag       = brokerListFlag("if-down", "check whether these brokers are safe to stop together")
	ifDownRackFlag   = stringFlag("if-down-rack", "RACK", "like --if-down, for all brokers with this broker.rack")
	clusterLabelFlag = stringFlag("cluster-label", "NAME",
		"with --format prometheus, add the label cluster=NAME to every series")
	ignoreFlag = commaSeparated(newFlag("ignore", "KIND[:TOPIC]",
		"ignore a kind of finding, for all topics or just one (see kstate help findings)", audit.ParseIgnore).
		withCompletion(cobra.FixedCompletions(rules.Kinds(), cobra.ShellCompDirectiveNoFileComp)))
)

func checkCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "check",
		Short: "Check whether the cluster is healthy or brokers are safe to stop",
		Long:  `Prints a one-line result for monitoring systems and scripts. --if-down simulates stopping the brokers on an in-memory copy. The simulation needs min.insync.replicas, which may not be in ZooKeeper, so with --zookeeper-only, pass --properties too. With --format nagios, the exit codes follow the Nagios plugin convention.`,
		Annotations: exitCodeHelp{
			exitOK:    "healthy, or safe to stop",
			exitError: "the broker or rack was not found, or another error occurred",
			exitFound: "not healthy, or not safe to stop",
		}.annotations(),
		Example: `  kstate check --zookeeper zk1:2181/kafka
  kstate check --context prod --if-down 3 --ignore offline-partition:scratch
  kstate check --context prod --format prometheus --timeout 30s`,
		RunE: withDeadline(handler(runCheck)),
	},
		sourceFlags, ifDownFlag, ifDownRackFlag, ignoreFlag,
		severityFlag.withUsage("minimum severity that fails the check: warning (the default) or error"),
		timeoutFlag.withUsage("deadline for the whole command, such as 30s (default: none)"),
		formatFlag.withChoices(formatText, formatJSON, formatNagios, formatPrometheus).
			withUsage("text (the default), json, nagios or prometheus"),
		clusterLabelFlag, jsonFlag)
}

// A checkResult is the result of kstate check, and its --json output.
type checkResult struct {
	Healthy bool   `json:"healthy"`
	Verdict string `json:"verdict"`

	// Lasting lists the kinds of the problems that stay until somebody acts.
	Lasting []rules.Kind `json:"waiting_does_not_help,omitempty"`

	// The limits of the result.
	Assumed      string   `json:"assumed,omitempty"` // an assumption on which Healthy and the counts depend
	Complete     bool     `json:"complete"`          // if false, the counts are lower bounds
	BrokersAsked bool     `json:"brokers_asked"`
	NotKnown     []string `json:"not_known,omitempty"` // facts that neither the brokers nor ZooKeeper revealed

	// The counts.
	Found   map[finding.Severity]int `json:"findings"`
	Health  model.Health             `json:"health"`
	Ignored int                      `json:"ignored"` // findings, plus partitions in IfDown

	// IfDown is the effect of stopping the brokers in --if-down or --if-down-rack. If it is set, it
	// decides whether the check passes, instead of Healthy.
	IfDown *audit.Outage `json:"if_down,omitempty"`

	// undecided is the error that ends a check without an answer, after it has printed its metrics.
	undecided error

	// hasTestedSync is set if kstate has tested that the brokers hear from the KRaft controller.
	hasTestedSync bool

	unread  state.Coverage // the facts that are unknown because znodes could not be read
	audited *audit.Result
}

func runCheck(inv *invocation) error {
	if inv.has(clusterLabelFlag) && inv.get(formatFlag) != formatPrometheus {
		return inv.usageErrorf("--cluster-label needs --format prometheus")
	}
	setGCPercent(queryGCPercent)

	result, err := untilInterrupted(inv, func() (*checkResult, error) { return evaluateCheck(inv) })
	if err != nil {
		return err
	}
	if err := result.write(inv); err != nil {
		return err
	}

	if result.undecided != nil {
		return result.undecided
	}
	if inv.get(formatFlag) == formatNagios {
		return result.nagiosState().exit()
	}
	if !result.passed() {
		return &exitCodeError{code: exitFound}
	}
	return nil
}

// evaluateCheck reads the cluster and computes the result, or returns an error if that would be
// uncertain. It must not print the result, because it may still be running after a timeout has
// been reported.
func evaluateCheck(inv *invocation) (*checkResult, error) {
	from, audited, err := auditCluster(inv, rules.ByReplica)
	if err != nil {
		return nil, err
	}
	audited.Ignore = append(audited.Ignore, inv.get(ignoreFlag)...)
	verdict := audited.Verdict(inv.get(severityFlag), inv.doubts)

	// Incomplete data can prove that the cluster is unhealthy, but it can't answer anything else.
	if err := source.CheckTrustworthy(from.String(), audited.Cluster); err != nil {
		foundUnhealthy := !inv.hasAny(ifDownFlag, ifDownRackFlag) && verdict.Healthy == state.No
		if !foundUnhealthy || !problemsAreConclusive(audited.Cluster) {
			return nil, err
		}
	}

	result := newCheckResult(audited, &verdict)
	err = result.decide(inv, from, &verdict)

	// The gauges count what the znodes show, so they stay valid if only the brokers are out of reach.
	lacksOnlyBrokers := slices.Equal(inv.doubts, []string{inv.queryFailure})
	printsMetrics := inv.get(formatFlag) == formatPrometheus && !inv.has(jsonFlag)
	if printsMetrics && lacksOnlyBrokers && err != nil && exitCodeOf(err) == exitUnknown {
		return result, result.leaveUndecided(inv)
	}
	return result, err
}

// decide completes the result. It returns an error if the check has no certain answer.
func (c *checkResult) decide(inv *invocation, from source.Source, verdict *audit.Verdict) (err error) {
	if c.IfDown, err = simulateOutage(inv, c.audited); err != nil {
		return err
	}
	if c.IfDown != nil {
		if err := c.confirmStopInDualWrite(inv, from); err != nil {
			return err
		}
		c.Ignored += len(c.IfDown.Ignored)
	} else if verdict.Healthy == state.Undecided {
		return undecidedError(inv, c.unread, verdict.Doubt)
	}

	// A check must not pass on data that may be incomplete or stale.
	if c.passed() && len(inv.doubts) > 0 {
		return inv.uncertainResultError(inv.doubts[0])
	}
	return nil
}

// leaveUndecided makes the result one that doesn't pass, and ends the command with exitUnknown.
func (c *checkResult) leaveUndecided(inv *invocation) error {
	c.undecided = &exitCodeError{code: exitUnknown} // the reason has been printed
	stopping, err := stoppingBrokers(inv, c.audited.Cluster.View())
	if len(stopping) > 0 {
		c.IfDown = &audit.Outage{Brokers: stopping}
	}
	return err
}

// undecidedError returns the error for a check that can't tell whether the cluster is healthy.
func undecidedError(inv *invocation, coverage state.Coverage, why string) error {
	err := inv.uncertainResultError(why)
	if missing := coverage.CheckFacts(state.AllFacts); missing != nil && missing.Reason == state.PermissionDenied {
		return source.Tag(source.ErrNoPermission, err)
	}
	return err
}

func newCheckResult(audited *audit.Result, verdict *audit.Verdict) *checkResult {
	answers := audited.Snapshot.Brokers
	hidesLeaders := func(id int32) bool { return answers.HasAnswered(id) && !answers.Knows(id, state.AboutLeaders) }

	result := &checkResult{
		Healthy:      verdict.Healthy == state.Yes,
		Verdict:      verdict.Summary,
		Lasting:      verdict.Lasting,
		Assumed:      verdict.Assumed,
		Complete:     verdict.Doubt == "" && !slices.ContainsFunc(answers.IDs(), hidesLeaders),
		BrokersAsked: answers.Fruitful(),
		NotKnown:     verdict.NotKnown,
		Found:        map[finding.Severity]int{finding.SeverityError: 0, finding.SeverityWarning: 0},
		Health:       audited.Cluster.Health(),
		unread:       audited.Cluster.Coverage().Unread(),
		audited:      audited,
	}

	counted := audited.Counted()
	result.Ignored = len(audited.Findings) - len(counted)
	for i := range counted {
		if severity := counted[i].Severity; severity != finding.SeverityInfo {
			result.Found[severity]++
		}
	}
	return result
}

// passed reports whether the brokers are safe to stop or, without --if-down, whether the cluster is
// healthy.
func (c *checkResult) passed() bool {
	if c.IfDown != nil {
		return c.IfDown.Safe
	}
	return c.Healthy
}
