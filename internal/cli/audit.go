package cli

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// How many partitions the text output names on a line.
const terminalNamesPerLine, defaultNamesPerLine = 5, 12

func auditCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "audit",
		Short: "List all problems, worst first",
		Long: `Findings are grouped by cause. For example, a dead broker is listed together with the partitions, deletions and reassignments it affects. For the kinds of findings, see kstate help findings.

A remedy is marked "Fix" if it worked on an in-memory copy of the cluster and the same kind of remedy has been tested on real brokers. Any other remedy is marked "Try". With --json, the "advice" field lists the remedies in machine-readable form.`,
		Annotations: exitCodeHelp{
			exitOK:    "no problems found",
			exitFound: "errors or warnings were found (with --severity error, only errors count)",
			exitUnknown: "the cluster could not be read or its data may be stale; " +
				"also returned if an otherwise clean audit could not read a znode or broker",
		}.annotations(),
		Example: `  kstate audit --zookeeper zk1:2181/kafka
  kstate audit --zookeeper zk1:2181/kafka --ask-brokers
  kstate audit --tree tree.json --json`,
		RunE: queryHandler(runAudit),
	}, sourceFlags(),
		severityFlag("minimum severity to list: warning or error; less severe findings still appear if they are the cause of a listed problem"), jsonFlags(),
		intFlag("limit", "N", 0, unbounded, "list at most N partitions, topics or brokers per line (default 12, or 5 on a terminal); 0 "+
			"lists them all, along with every remedy command"))
}

// auditCluster looks for everything that is wrong with the cluster that the flags name.
func auditCluster(inv *invocation, detail rules.Detail) (from source.Source, a *audit.Result, err error) {
	if from, err = sourceOf(inv); err != nil {
		return nil, nil, err
	}
	a, err = audit.RunWith(inv.ctx, from, detail)
	return from, a, err
}

func runAudit(inv *invocation) error {
	detail := rules.ByBroker
	if inv.has("json") {
		detail = rules.ByReplica
	}
	from, a, err := auditCluster(inv, detail)
	if err != nil {
		return err
	}
	if len(a.Findings) == 0 && len(inv.doubts) > 0 && !inv.has("json") {
		fmt.Fprintln(inv.console.out, rules.Size(a.Cluster))
		return inv.uncertainResultError(inv.doubts[0])
	}
	a.Target = commandTarget(inv, from, a.Snapshot.Brokers)
	trying := a.CountTries(inv.ctx)
	a.AddRemedies(a.Findings)
	trying.End()
	if err := writeAudit(inv, a); err != nil {
		return err
	}
	suggestLab(inv, a.Cluster.View())
	v := a.Verdict(severityOf(inv), inv.doubts)
	switch doubt := source.CheckTrustworthy(from.String(), a.Cluster); {
	case isConclusive(v.Healthy == state.No, a.Cluster):
		return &exitCodeError{code: exitFound}
	case doubt != nil:
		return doubt
	case v.Healthy == state.Undecided && !a.Cluster.Pasted(): // the audit of a paste is about the paste
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// isConclusive tells that a problem was found which beats whatever could not be read. None does if the znodes may be
// out of date.
func isConclusive(found bool, s *state.Cluster) bool { return found && s.Outdated() == "" }

func writeAudit(inv *invocation, a *audit.Result) error {
	out, shown := inv.console.out, a.Findings
	if inv.has("severity") {
		shown = severeFindings(shown, severityOf(inv))
	}
	hidden := len(a.Findings) - len(shown)
	if hidden > 0 {
		inv.notify(fmt.Sprintf("--severity %s hides %s", severityOf(inv), model.Plural(hidden, "finding")))
	}
	switch {
	case inv.has("json"):
		return report.WriteAudit(out, a.Cluster, shown, rules.Advice(shown))
	case hidden > 0 && len(shown) == 0:
		_, err := fmt.Fprintf(out, "%s\nNo findings at severity %s or above.\n", rules.Size(a.Cluster), severityOf(inv))
		return err
	}
	return rules.WriteFindings(out, a.Cluster, shown, inv.limit(terminalNamesPerLine, defaultNamesPerLine), a.Target)
}

func severityFlag(usage string) flags {
	return choiceFlag("severity", "LEVEL", []string{string(model.SeverityError), string(model.SeverityWarning)}, usage)
}

func severityOf(inv *invocation) model.Severity {
	return cmp.Or(model.Severity(inv.text("severity")), model.SeverityWarning)
}

// severeFindings are those of at least this severity, and their causes, which have the remedies.
func severeFindings(all []model.Finding, least model.Severity) []model.Finding {
	severe := func(f *model.Finding) bool { return f.Severity == model.SeverityError || f.Severity == least }
	causes := map[string]bool{}
	for i := range all {
		if f := &all[i]; severe(f) && f.Because != "" {
			causes[f.Because] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(f model.Finding) bool {
		root := rules.Of(&f).Root
		return !severe(&f) && (root == nil || !causes[root(&f)])
	})
}
