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
	}, recordedFlags(),
		momentFlag("at", "open the dashboard at this moment (default: the end)"),
		boolFlag("transitions", "with --zookeeper-data, list the cluster's state changes and the inferred controller steps instead of transactions"),
		settingsFlags(), jsonFlags(), dashboardFlags())
}

// recordedFlags say which past to read, together with the files in the arguments.
func recordedFlags() flags {
	return slices.Concat(dataFlag("read the history from ZooKeeper's transaction logs"),
		stringFlag("chroot", "/PATH", "with --zookeeper-data, the cluster's chroot"),
		repeated(fileFlag("from-state-change-log", "FILE...", "read Kafka's logs from files, directories or archives in any layout or order, "+
			"as with the FILE argument (-: standard input). Times without a zone are treated as local, so set TZ to the brokers' zone")),
		momentFlag("from", "start time: "+source.MomentHelp+" (default: the beginning of the data)"),
		momentFlag("to", "end time (default: the end of the data)"))
}

// pastOptions reads them.
func pastOptions(inv *invocation, files []string) (replay.PastOptions, error) {
	opt := replay.PastOptions{Data: inv.filesNamed(inv.flagValues["zookeeper-data"]), At: inv.text("at"), Derive: inv.has("transitions"), Say: inv.notify,
		ReplayOptions: source.ReplayOptions{Chroot: inv.text("chroot"), From: inv.text("from"), To: inv.text("to")}}
	logs := inv.flagValues["from-state-change-log"]
	switch {
	case opt.Data != nil && len(logs)+len(files) == 0:
		return opt, checkChroot(inv)
	case opt.Data != nil || logs == nil && len(files) == 0:
		return opt, inv.usageErrorf("which recording? Pass one journal or bundle, or Kafka's logs, or --zookeeper-data")
	case inv.has("chroot"):
		return opt, inv.usageErrorf("--chroot needs --zookeeper-data")
	case logs == nil:
		opt.Files = inv.filesNamed(expandPatterns(files))
		return opt, nil
	}
	opt.Logs = inv.filesNamed(expandPatterns(slices.Concat(logs, files)))
	return opt, nil
}

// expandPatterns does what a shell would, because the argv of a remedy is run without one.
func expandPatterns(names []string) (expanded []string) {
	for _, name := range names {
		matches, _ := filepath.Glob(name) // a malformed pattern is just a name
		if _, err := os.Lstat(name); err == nil || matches == nil {
			matches = []string{name}
		}
		expanded = append(expanded, matches...)
	}
	return expanded
}

func runReplay(inv *invocation) error {
	opt, err := pastOptions(inv, inv.args)
	switch {
	case err != nil:
		return err
	case !inv.has("headless") && !inv.has("json") && term.IsTerminal(inv.console.out):
		return showReplay(inv, opt)
	case inv.has("break") || inv.has("breakpoints"):
		return inv.usageErrorf("breakpoints are for the dashboard")
	case inv.has("properties") || inv.has("override"):
		return inv.usageErrorf("--properties and --override are for the dashboard: they do not affect a list")
	case inv.has("at"):
		return inv.usageErrorf("--at is for the dashboard: for a list, pass --from and --to, or one of them")
	}
	return doUntilInterrupted(inv, func() error { return listReplay(inv, opt) })
}

func listReplay(inv *invocation, opt replay.PastOptions) error {
	if opt.Data != nil && !opt.Derive {
		return listTransactions(inv, opt)
	}
	return printLines(inv, opt, func(r *replay.Recording, print func(*replay.Line) error) ([]model.SummaryEntry, error) {
		return r.LinesAndSummary(r.Span, print)
	})
}

func showReplay(inv *invocation, opt replay.PastOptions) error {
	t, err := timeOptions(inv, replayMB, "")
	if err != nil {
		return err
	}
	if opt.Given, err = brokerSettings(inv); err != nil {
		return err
	}
	setGCPercent(observerGCPercent)
	s, err := untilInterrupted(inv, func() (app.Screen, error) { return app.ReplayScreen(inv.ctx, opt, t) })
	if err != nil {
		return asReplayUsageError(inv, err)
	}
	return showDashboard(inv, s)
}

func asReplayUsageError(inv *invocation, err error) error {
	if empty, ok := errors.AsType[*source.EmptyRangeError](err); ok {
		return inv.usageErrorf("%v", empty)
	}
	if errors.Is(err, replay.ErrNotAlone) || errors.Is(err, query.ErrNoStacks) {
		return inv.usageErrorf("%v", err)
	}
	return err
}

// A lister calls print for each line that it selects from the recording r. It may also return a summary.
type lister func(r *replay.Recording, print func(*replay.Line) error) ([]model.SummaryEntry, error)

// printLines prints what list finds in a past.
func printLines(inv *invocation, opt replay.PastOptions, list lister) error {
	var notes []string // they wait while lines are printed, or one could land inside a line
	opt.Say = func(text string) { notes = append(notes, text) }
	sayNotes := func() {
		for _, text := range notes {
			inv.notify(text)
		}
		notes = nil
	}
	r, err := replay.OpenRecording(inv.ctx, opt)
	sayNotes()
	if err != nil {
		return asReplayUsageError(inv, err)
	}
	p := newReplayPrinter(inv)
	summary, err := list(r, func(l *replay.Line) error { return p.line(l, l) })
	if err == nil && !p.json {
		triage.Print(p.text, summary)
	}
	err = cmp.Or(err, p.flush())
	sayNotes()
	if err == nil && p.unknown {
		return &exitCodeError{code: exitUnknown}
	} else if err == nil && !p.any {
		inv.notify(r.Name + " has no records from that time")
	}
	return err
}

func listTransactions(inv *invocation, opt replay.PastOptions) error {
	dir, err := source.OpenData(opt.Data)
	if err != nil {
		return fmt.Errorf("--zookeeper-data: %w", err)
	}
	p := newReplayPrinter(inv)
	if err := cmp.Or(replay.ListTransactions(dir, opt.ReplayOptions, p.print), p.flush()); err != nil {
		return asReplayUsageError(inv, err)
	}
	if !p.any && !p.unknown {
		if dir.First.Zxid == 0 {
			return &source.UnknownError{Err: fmt.Errorf("%s has no transaction logs, only snapshots. %s", dir, datadir.LogsApart)}
		}
		inv.notify(fmt.Sprintf("no transactions%s; the data ends at %s", source.ReplayRange(dir, opt.ReplayOptions), dir.Last))
	}
	if p.refused > 0 && !p.json {
		inv.notify(model.Plural(p.refused, "refused request") + " not listed")
	}
	if p.unknown {
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// A replayPrinter prints the lines of a recording as text or JSON.
type replayPrinter struct {
	out     *bufio.Writer
	lines   *json.Encoder // to out
	text    *term.Printer
	json    bool
	any     bool // transaction was passed
	refused int
	unknown bool // something could not be read
}

func newReplayPrinter(inv *invocation) *replayPrinter {
	out := bufio.NewWriter(inv.console.out)
	return &replayPrinter{out: out, lines: jsonout.NewEncoder(out, jsonout.Compact), text: term.NewPrinter(inv.console.out), json: inv.has("json")}
}

func (p *replayPrinter) flush() error { return cmp.Or(p.out.Flush(), p.text.Flush()) }

// line prints a line, or with --json the object.
func (p *replayPrinter) line(l *replay.Line, object any) error {
	p.any = p.any || l.Doubt == ""
	p.unknown = p.unknown || l.Doubt != "" && l.Doubt != string(datadir.Torn)
	if p.json {
		return p.lines.Encode(object)
	}
	p.text.Line(l.Spans()...)
	return p.text.Err()
}

func (p *replayPrinter) print(x *replay.Replayed, doubt *replay.ReplayedDoubt) error {
	switch {
	case doubt != nil:
		return p.line(&replay.Line{Doubt: doubt.Doubt, What: doubt.What}, doubt)
	case x.Failed && !p.json:
		p.any = true
		p.refused++
		return nil
	}
	return p.line(&replay.Line{At: x.At, Zxid: x.Zxid, Who: x.Who(), What: x.Text()}, x)
}
