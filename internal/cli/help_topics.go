package cli

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/diagnose/rules"
	"kstate/internal/query"
)

// A helpTopic is a help page on a general subject rather than a single command.
type helpTopic struct {
	name    string
	summary string
	text    string

	// flags are explained on this page. A command's help only names them.
	flags []*pflag.Flag

	// lists prints reference tables at the end of the page. It may be nil.
	lists func(p helpPrinter, root *cobra.Command)
}

func helpTopics() []helpTopic {
	return []helpTopic{
		{
			name:    "connection",
			summary: "Choosing a cluster: addresses, TLS, authentication and files",
			text:    connectionHelp,
			flags:   newPFlags(sourceFlags),
		},
		{
			name:    "changes",
			summary: "How changes are planned, confirmed and recorded",
			text:    changesHelp,
			flags:   newPFlags(auditLogFlag),
		},
		{
			name:    "dashboard",
			summary: "Display, breakpoints and recording",
			text:    dashboardHelp,
			flags:   newPFlags(dashboardFlags, recordingFlags),
		},
		{
			name:    "filters",
			summary: "Filter expressions for --where and the dashboard",
			text:    filtersHelp,
			lists:   listFilters,
		},
		{
			name:    "findings",
			summary: "Kinds of findings and how to ignore them",
			text:    findingsHelp,
			lists:   listFindings,
		},
		{
			name:    "exit-codes",
			summary: "Exit codes and JSON error codes",
			text:    exitCodesHelp,
			lists:   listExitCodes,
		},
	}
}

const connectionHelp = `To connect to a live cluster, pass --zookeeper or --context, or point --properties at a broker's server.properties. To read a file instead, pass --tree or --zookeeper-data. Each command's help lists the flags that it uses. A command that reads a cluster ignores those of the flags for the brokers that it has no use for, so one shell alias works with all of them.

On a live cluster, kstate also queries the brokers, over read-only connections. If they need a login, pass --command-config, or a broker's own --properties. If you can reach only ZooKeeper, pass --zookeeper-only.

You can also set the flags for a live cluster through environment variables (such as KSTATE_ZOOKEEPER) or save them with kstate context save. The exceptions are --override and --ask-everything. Flags override environment variables, and both override the context. KSTATE_READ_ONLY=true forbids all changes.`

const changesHelp = `Every change begins with a plan that shows the expected outcome and the risks. On a terminal, the risks appear at the end, starting with the most serious. --dry-run also prints the exact writes with each znode's version and content, then exits.

Enter y to confirm. If data could be lost, you must type the displayed name instead. kstate then recomputes the plan from current data and writes nothing if the outcome or the risk has changed. It records the change in the audit log, waits for the result (up to --timeout), and verifies it. Pass --timeout 0 to skip the wait. If you repeat a command while its change is still running, reassign waits for it again, and the other commands exit with 1.

With --json, "plan.verdict" is no-data-loss, depends-on-assumption, may-lose-data, not-tested, nothing-to-do, in-progress or refused.

Scripts pass --yes, which skips the prompt but accepts only a loss that the command names: topics delete, --strategy unclean or migrate back. Any other plan whose verdict is may-lose-data or depends-on-assumption, including topics delete --cancel, also needs --accept-data-loss. Without it, kstate writes nothing and exits with 1. A change that goes ahead with --yes prints only its summary, warnings and result. For the rest, use --dry-run, --json or the audit log.

When many partitions are involved, kstate elects leaders and reorders replicas in batches rather than in one transaction. Before each batch, kstate skips partitions that have changed and stops if the cluster's health has degraded. Ctrl-C stops after the current batch; run the same command again to continue.`

const dashboardHelp = `The lab, observe, admin, control and replay commands open the dashboard. Press ? in the dashboard to list its keys.`

const filtersHelp = `Press / in any dashboard list, or pass a filter to --where in kstate topics describe. Quote text that contains spaces or a colon.

The under-min-isr and at-min-isr filters depend on min.insync.replicas. If that setting is not stored in ZooKeeper, pass --properties or --override.`

const findingsHelp = `The audit, check and why commands classify each finding by kind.

In kstate check, --ignore KIND ignores all findings of that kind, and --ignore KIND:TOPIC ignores them for one topic. Problems caused by an ignored finding still count. The output shows how many findings were ignored.

With --if-down, ignoring offline-partition or under-min-isr allows partitions to go offline or fall below min.insync.replicas. The check always fails if data could be lost or if a controller or broker is faulty.`

const exitCodesHelp = `Each command's help explains its exit codes.

With --json, a failure is reported in the "error" (message) and "code" fields. Commands that print JSON lines report the failure on the last line. The message is also printed to standard error.`

func listFilters(p helpPrinter, _ *cobra.Command) {
	p.printList("Syntax:", []helpEntry{
		{"orders", "the first field contains this text (case-insensitive)"},
		{"offline", "this field is true"},
		{"topic:pay", "the field contains pay"},
		{"topic=pay", "the field is pay"},
		{"topic~^pay", "the field matches a regular expression"},
		{"epoch>10", "compares numbers using =, !=, <, <=, > or >="},
		{"isr:3", "broker 3 is in the list"},
		{"isr<3, isr<replicas", "compares the length of the list"},
		{"offline broker:3", "both are true"},
		{"(a or b) not c", "combines filters; ! is short for not"},
	})
	p.printList("Partition fields:", fieldEntries(query.Partitions))
	p.printList("Log record and breakpoint fields:", fieldEntries(query.Records))
}

func fieldEntries[R any](fields query.Fields[R]) (entries []helpEntry) {
	for _, f := range fields {
		entries = append(entries, helpEntry{f.Name, f.About})
	}
	return entries
}

// markdownLink matches a link such as [text](target), and captures its text.
var markdownLink = regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)

func listFindings(p helpPrinter, _ *cobra.Command) {
	var entries []helpEntry
	for _, rule := range rules.All() {
		// The description is written in Markdown, for the manual.
		meaning := strings.ReplaceAll(rule.Description, "`", "")
		meaning = markdownLink.ReplaceAllString(meaning, "$1")
		entries = append(entries, helpEntry{string(rule.Kind), fmt.Sprintf("(%s) %s", rule.Severity, meaning)})
	}
	p.printList("Kinds:", entries)
}

func listExitCodes(p helpPrinter, root *cobra.Command) {
	p.printList("Exit codes:", exitEntries(root))
	p.printList("Exit codes for check --format nagios:", nagiosEntries)
	p.printList("Error codes:", errorEntries())
}

var nagiosEntries = []helpEntry{
	{"0", "OK"},
	{"1", "WARNING: there are only warnings"},
	{"2", "CRITICAL: there is an error, or the brokers are not safe to stop"},
	{"3", "UNKNOWN: the check failed, or a flag is invalid"},
}

func errorEntries() (entries []helpEntry) {
	for _, e := range errorCodes {
		entries = append(entries, helpEntry{string(e.code), e.meaning})
	}
	return entries
}
