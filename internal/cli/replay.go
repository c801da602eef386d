package cli

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/logs/triage"
	"kstate/internal/query"
	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// kstate replay reads a recording of a cluster's past: a journal, a bundle, Kafka's logs or
// ZooKeeper's data. On a terminal it opens the dashboard, and otherwise it lists the records.
// kstate history shares its flags and the code for lists.

func replayCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "replay [FILE...]",
		Short: "Replay a journal, a bundle, ZooKeeper's data or Kafka's logs",
		Long: `FILE is a journal, a bundle, or Kafka's logs (server.log, controller.log and state-change.log) from any brokers. On a terminal, the replay opens in the dashboard. Use [ and ] to jump between events and the left and right arrow keys to step. Press L to start a lab from the selected moment.

If you pass --headless or --json, or pipe the output, kstate lists the records instead. Damaged, missing or uncertain records are marked with !, and inferred ones with ~.

For Kafka's logs, kstate summarises current and earlier problems as well as unfinished deletions and reassignments. The summary describes how each log ends. For each current problem, it explains the cause and what to do next. The dashboard shows the summary first; text output prints it last. The summary does not affect the exit code and is omitted from JSON output.

When reading ZooKeeper's data, kstate lists transactions by default. Pass --transitions to list state changes instead. Each transaction is attributed to a broker or a session because ZooKeeper does not record hosts or users. Admin requests that go through a broker are attributed to that broker. Rejected requests are listed only with --json. The last transactions in one server's log may never have been committed.`,
		Annotations: exitCodeHelp{
			exitOK:      "the history is complete, although the last record may be truncated",
			exitUnknown: "part of the history is damaged, missing or uncertain",
		}.annotations(),
		Example: `  kstate replay server.log*
  kstate replay incident.journal
  kstate replay --zookeeper-data /var/lib/zookeeper --chroot /kafka --at 03:12
  kstate replay broker-*/state-change.log* broker-*/controller.log*
  kstate replay --zookeeper-data /var/lib/zookeeper --json | jq 'select(.path == "/kafka/controller")'`,
		RunE: handler(runReplay),
	},
		replayInputFlags(),
		momentFlag("at", "open the dashboard at this moment (default: the end)"),
		boolFlag("transitions", "with --zookeeper-data, list the cluster's state changes and the inferred controller steps instead of transactions"),
		settingsFlags(), jsonFlags(), dashboardFlags())
}

// replayInputFlags returns the flags that select a recording and a time range. replayInputOptions reads them.
func replayInputFlags() flags {
	return slices.Concat(
		zookeeperDataFlag("read the history from ZooKeeper's transaction logs"),
		stringFlag("chroot", "/PATH", "with --zookeeper-data, the cluster's chroot"),
		repeated(fileFlag("from-state-change-log", "FILE...", "read Kafka's logs from files, directories or archives in any layout or order, "+
			"as with the FILE argument (-: standard input). Times without a zone are treated as local, so set TZ to the brokers' zone")),
		momentFlag("from", "start time: "+source.MomentHelp+" (default: the beginning of the data)"),
		momentFlag("to", "end time (default: the end of the data)"))
}

// replayInputOptions returns the recording that the flags and the file arguments select.
func replayInputOptions(inv *invocation, files []string) (replay.PastOptions, error) {
	opt := replay.PastOptions{
		Data:          inv.inputFiles(inv.flagValues["zookeeper-data"]),
		At:            inv.text("at"),
		Derive:        inv.has("transitions"),
		Say:           inv.notify,
		ReplayOptions: source.ReplayOptions{Chroot: inv.text("chroot"), From: inv.text("from"), To: inv.text("to")},
	}

	logs := inv.flagValues["from-state-change-log"]
	hasData := inv.has("zookeeper-data")
	hasFiles := len(logs) > 0 || len(files) > 0
	if hasData == hasFiles { // both or neither
		return opt, inv.usageErrorf("which recording? Pass one journal or bundle, or Kafka's logs, or --zookeeper-data")
	}
	if hasData {
		return opt, checkChroot(inv)
	}
	if inv.has("chroot") {
		return opt, inv.usageErrorf("--chroot needs --zookeeper-data")
	}

	// With --from-state-change-log, the arguments are logs too. Otherwise, their kind is detected.
	if len(logs) > 0 {
		opt.Logs = inv.inputFiles(expandPatterns(slices.Concat(logs, files)))
	} else {
		opt.Files = inv.inputFiles(expandPatterns(files))
	}
	return opt, nil
}

// expandPatterns expands wildcards in file names as a shell would, because a program may run a
// remedy's command without a shell. A name is kept if such a file exists or if nothing matches.
func expandPatterns(names []string) []string {
	var expanded []string
	for _, name := range names {
		matches, _ := filepath.Glob(name) // a malformed pattern is just a name
		if _, err := os.Lstat(name); err == nil || len(matches) == 0 {
			matches = []string{name}
		}
		expanded = append(expanded, matches...)
	}
	return expanded
}

func runReplay(inv *invocation) error {
	opt, err := replayInputOptions(inv, inv.args)
	if err != nil {
		return err
	}
	if !inv.hasAny("headless", "json") && term.IsTerminal(inv.console.out) {
		return showReplay(inv, opt)
	}

	switch {
	case inv.hasAny("break", "breakpoints"):
		return inv.usageErrorf("breakpoints are for the dashboard")
	case inv.hasAny("properties", "override"):
		return inv.usageErrorf("--properties and --override are for the dashboard: they do not affect a list")
	case inv.has("at"):
		return inv.usageErrorf("--at is for the dashboard: for a list, pass --from and --to, or one of them")
	}
	return doUntilInterrupted(inv, func() error { return listReplay(inv, opt) })
}

// showReplay opens the recording in the dashboard.
func showReplay(inv *invocation, opt replay.PastOptions) error {
	timeOpt, err := historyOptions(inv, replayHistoryMB, noBreakpointFile)
	if err != nil {
		return err
	}
	if opt.Given, err = analysisSettings(inv); err != nil {
		return err
	}

	setGCPercent(observerGCPercent)
	screen, err := untilInterrupted(inv, func() (app.Screen, error) { return app.ReplayScreen(inv.ctx, opt, timeOpt) })
	if err != nil {
		return asReplayUsageError(inv, err)
	}
	return showDashboard(inv, screen)
}

// listReplay prints the whole recording. ZooKeeper's data is listed as transactions, unless
// --transitions asks for the state changes that they imply.
func listReplay(inv *invocation, opt replay.PastOptions) error {
	if opt.Data != nil && !opt.Derive {
		return listTransactions(inv, opt)
	}
	return printRecording(inv, opt, func(r *replay.Recording, print func(*replay.Line) error) ([]model.SummaryEntry, error) {
		return r.LinesAndSummary(r.Span, print)
	})
}

// asReplayUsageError turns the errors that the command line has caused, such as an empty time
// range, into usage errors. It returns others unchanged.
func asReplayUsageError(inv *invocation, err error) error {
	if empty, ok := errors.AsType[*source.EmptyRangeError](err); ok {
		return inv.usageErrorf("%v", empty)
	}
	if errors.Is(err, replay.ErrNotAlone) || errors.Is(err, query.ErrNoStacks) {
		return inv.usageErrorf("%v", err)
	}
	return err
}

// A lineSelector calls print for each line that it selects from the recording r. It may also return a summary.
type lineSelector func(r *replay.Recording, print func(*replay.Line) error) ([]model.SummaryEntry, error)

// printRecording opens a recording and prints the lines that list selects from it.
func printRecording(inv *invocation, opt replay.PastOptions, list lineSelector) error {
	// The lines are buffered, so a message that was printed at once could appear in the middle of one.
	var messages messageQueue
	opt.Say = messages.add

	recording, err := replay.OpenRecording(inv.ctx, opt)
	messages.flush(inv)
	if err != nil {
		return asReplayUsageError(inv, err)
	}

	p := newReplayPrinter(inv)
	summary, err := list(recording, func(line *replay.Line) error { return p.printLine(line, line) })
	if err == nil && !p.asJSON {
		triage.Print(p.text, summary)
	}
	err = cmp.Or(err, p.flush())
	messages.flush(inv)
	if err != nil {
		return err
	}

	if p.incomplete {
		return &exitCodeError{code: exitUnknown}
	}
	if !p.foundRecords {
		inv.notify(recording.Name + " has no records from that time")
	}
	return nil
}

// A messageQueue holds messages for standard error until it is safe to print them.
type messageQueue []string

func (q *messageQueue) add(text string) { *q = append(*q, text) }

func (q *messageQueue) flush(inv *invocation) {
	for _, text := range *q {
		inv.notify(text)
	}
	*q = nil
}

// listTransactions prints the transactions in ZooKeeper's data.
func listTransactions(inv *invocation, opt replay.PastOptions) error {
	dir, err := source.OpenData(opt.Data)
	if err != nil {
		return fmt.Errorf("--zookeeper-data: %w", err)
	}

	p := newReplayPrinter(inv)
	err = replay.ListTransactions(dir, opt.ReplayOptions, p.printTransaction)
	err = cmp.Or(err, p.flush())
	if err != nil {
		return asReplayUsageError(inv, err)
	}

	if !p.foundRecords && !p.incomplete {
		if hasLogs := dir.First.Zxid != 0; !hasLogs {
			return &source.UnknownError{Err: fmt.Errorf("%s has no transaction logs, only snapshots. %s", dir, datadir.LogsApart)}
		}
		inv.notify(fmt.Sprintf("no transactions%s; the data ends at %s", source.ReplayRange(dir, opt.ReplayOptions), dir.Last))
	}
	if p.skippedRejections > 0 {
		inv.notify(model.Plural(p.skippedRejections, "refused request") + " not listed")
	}
	if p.incomplete {
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// A replayPrinter prints the lines of a recording as text or JSON. A line is either a record or a
// "doubt", which reports damaged or missing data.
type replayPrinter struct {
	asJSON  bool
	text    *term.Printer
	encoder *json.Encoder // writes to jsonOut
	jsonOut *bufio.Writer

	// What the printer has seen so far.
	foundRecords      bool
	incomplete        bool // part of the recording could not be read
	skippedRejections int  // requests that ZooKeeper rejected, which text output omits
}

func newReplayPrinter(inv *invocation) *replayPrinter {
	jsonOut := bufio.NewWriter(inv.console.out)
	return &replayPrinter{
		asJSON:  inv.has("json"),
		text:    term.NewPrinter(inv.console.out),
		encoder: jsonout.NewEncoder(jsonOut, jsonout.Compact),
		jsonOut: jsonOut,
	}
}

// printLine prints line as text, or encodes jsonValue instead with --json.
func (p *replayPrinter) printLine(line *replay.Line, jsonValue any) error {
	switch line.Doubt {
	case "":
		p.foundRecords = true
	case string(datadir.Torn):
		// A torn last record is normal if the writer is running or has crashed.
	default:
		p.incomplete = true
	}

	if p.asJSON {
		return p.encoder.Encode(jsonValue)
	}
	p.text.Line(line.Spans()...)
	return p.text.Err()
}

// printTransaction prints doubt if it isn't nil, and otherwise txn.
func (p *replayPrinter) printTransaction(txn *replay.Replayed, doubt *replay.ReplayedDoubt) error {
	if doubt != nil {
		return p.printLine(&replay.Line{Doubt: doubt.Doubt, What: doubt.What}, doubt)
	}
	if txn.Failed && !p.asJSON {
		p.foundRecords = true
		p.skippedRejections++
		return nil
	}
	return p.printLine(&replay.Line{At: txn.At, Zxid: txn.Zxid, Who: txn.Who(), What: txn.Text()}, txn)
}

func (p *replayPrinter) flush() error { return cmp.Or(p.jsonOut.Flush(), p.text.Flush()) }
