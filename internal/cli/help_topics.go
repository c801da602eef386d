package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
)

// helpTopic is a page of the help that is not about one command.
type helpTopic struct {
	name, summary, text string
	flags               flags                                    // explained here; a command's help only names them
	lists               func(p helpPrinter, root *cobra.Command) // may be nil
}

func helpTopics() []helpTopic {
	return []helpTopic{
		{name: "connection", summary: "Choosing a cluster: addresses, TLS, authentication and files", text: connectionHelp, flags: sourceFlags()},
		{name: "changes", summary: "How changes are planned, confirmed and recorded", text: changesHelp, flags: auditLogFlag()},
		{name: "dashboard", summary: "Display, breakpoints and recording", text: dashboardHelp, flags: slices.Concat(dashboardFlags(), recordingFlags())},
		{name: "filters", summary: "Filter expressions for --where and the dashboard", text: filtersHelp, lists: listFilters},
		{name: "findings", summary: "The kinds of findings, and how to ignore one", text: findingsHelp, lists: listFindings},
		{name: "exit-codes", summary: "Exit codes, and the error codes in JSON", text: exitCodesHelp, lists: listExitCodes},
	}
}

const connectionHelp = `Name a live cluster with --zookeeper, --context, or a broker's server.properties in --properties. To read a file instead, give --tree or --zookeeper-data. Each command's help lists the flags that it accepts.

The flags for a live cluster, except --override and --ask-everything, can also be set as environment variables, such as KSTATE_ZOOKEEPER for --zookeeper, or saved with kstate context save. A flag overrides a variable, which overrides a context. KSTATE_READ_ONLY=true forbids all changes.`

const changesHelp = `Every change begins with a plan: the expected outcome and the risks. On a terminal, the risks are at the end, starting with the worst. --dry-run also prints the exact writes with each znode's version and content, and stops there.

You confirm with y, or by typing the name if data can be lost. kstate then plans again on current data, and writes nothing if the outcome or the risk has changed. It records the change in the audit log, waits until --timeout, and verifies the result. If you repeat a command while its change is still running, it exits with 0 only once the goal is reached, unless you give --timeout 0.

A script should run --dry-run --json, and read plan.verdict before it gives --yes. The verdict is no-data-loss, depends-on-assumption, may-lose-data, not-tested, nothing-to-do, in-progress or refused.

Elections and reorders of many partitions run in batches, not in one transaction. Before each batch, kstate skips partitions that have changed, and stops if the cluster's health has got worse. Ctrl-C stops after the current batch; run the same command again to continue.`

const dashboardHelp = `The commands lab, observe, admin, control and replay open the dashboard. Press ? there for the keys.`

const filtersHelp = `Press / in any list of the dashboard, or give a filter to --where in kstate topics describe. Quote text that has spaces or a colon.

under-min-isr and at-min-isr need min.insync.replicas. If ZooKeeper does not show it, give --properties or --override.`

const findingsHelp = `Each finding of audit, check and why has a kind. Those marked "asked" need --ask-brokers.

In check, --ignore KIND accepts all findings of a kind, and --ignore KIND:TOPIC those of one topic. Their consequences still count. The answer says how many were ignored.

With --if-down, ignoring offline-partition or under-min-isr accepts that partitions go offline or fall below min.insync.replicas. Data loss, and a faulty controller or broker, always block the stop.`

const exitCodesHelp = `Each command's help says what the exit codes mean for it.

With --json, a failure has the fields error (the message) and code. A command that prints JSON lines ends with one such line. The message is also on standard error.`

func listFilters(p helpPrinter, _ *cobra.Command) {
	p.list("Syntax:", []entry{
		{"orders", "the first field contains this text, in upper or lower case"},
		{"offline", "this field is true"},
		{"topic:pay", "the field contains pay"},
		{"topic=pay", "the field is pay"},
		{"topic~^pay", "the field matches a regular expression"},
		{"epoch>10", "compares numbers, with =, !=, <, <=, > or >="},
		{"isr:3", "broker 3 is in the list"},
		{"isr<3, isr<replicas", "compares the length of the list"},
		{"offline broker:3", "both are true"},
		{"(a or b) not c", "combines filters; ! is short for not"},
	})
	p.list("Fields of partitions:", fieldEntries(query.Partitions))
	p.list("Fields of log records and breakpoints:", fieldEntries(query.Records))
}

func fieldEntries[R any](fields query.Fields[R]) (entries []entry) {
	for _, f := range fields {
		entries = append(entries, entry{f.Name, f.About})
	}
	return entries
}

var markdownLink = regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)

func listFindings(p helpPrinter, _ *cobra.Command) {
	var entries []entry
	for _, r := range rules.All() {
		meaning := markdownLink.ReplaceAllString(strings.ReplaceAll(r.Means, "`", ""), "$1")
		entries = append(entries, entry{string(r.Kind), fmt.Sprintf("(%s) %s", r.Severity, meaning)})
	}
	p.list("Kinds:", entries)
}

func listExitCodes(p helpPrinter, root *cobra.Command) {
	p.list("Exit codes:", exitEntries(root))
	p.list("Exit codes of check --format nagios:", nagiosEntries)
	p.list("Error codes:", errorEntries())
}

var nagiosEntries = []entry{
	{"0", "OK"},
	{"1", "WARNING: there are only warnings"},
	{"2", "CRITICAL: there is an error, or the brokers may not be stopped"},
	{"3", "UNKNOWN: the check failed, or a flag is invalid"},
}

func errorEntries() (entries []entry) {
	for _, e := range errorCodes {
		entries = append(entries, entry{string(e.code), e.meaning})
	}
	return entries
}
