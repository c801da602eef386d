package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/jsonout"
	"kstate/internal/term"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

func replayCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "replay [FILE...]",
		Short: "Go through the past: a journal, a bundle, ZooKeeper's data or Kafka's logs",
		Long: `FILE is a journal of kstate's, or a bundle. On a terminal the past opens on the dashboard: [ and ] go from cause to cause, the keys that step go forwards and, shifted, backwards, and L goes on from any moment in a lab. docs/time.md says what each source knows.

With --headless, with --json or in a pipe, the records are listed. Lines that begin with ! say what is damaged, missing or uncertain, and ~ marks what is inferred. As JSON each has at (milliseconds since 1970), type and what; a transition also subject, from and to; and where they apply who, zxid, session, event, reason, leader, leader_epoch, isr, inferred and doubt.

Of ZooKeeper's data, unless you give --transitions, each line is a transaction: when, which one, who, and what changed. Who is the broker that the session belongs to, or else the session: ZooKeeper records no hosts and no users. Requests through a broker, such as those of Kafka's admin tools, are that broker's. Requests that ZooKeeper refused changed nothing; they are only counted, and listed with --json. The last transactions in the log of one server of an ensemble may never have taken effect. As JSON, transactions have zxid, at, session, cxid, type, what, and where they apply broker, path, ops, deleted (ephemeral znodes of a session that ended), failed and doubt. Other lines have doubt, what, and where they apply file, offset, from and to.

Exit codes: 0 everything is known; 3 something is damaged, missing or uncertain. A record that was cut off at the end of a file, as after a crash, does not count.`,
		Example: `  kstate replay incident.journal
  kstate replay --zookeeper-data /var/lib/zookeeper --chroot /kafka --at 03:12
  kstate replay --from-state-change-log broker-*/state-change.log* broker-*/controller.log*
  kstate replay --zookeeper-data /var/lib/zookeeper --json | jq 'select(.path == "/kafka/controller")'`,
		RunE: running(runReplay),
	}, recordedFlags(),
		moment("at", "open the screen at this moment (default: the end)"),
		toggle("transitions", "list of ZooKeeper's data only the cluster's changes, with the controller's steps that are derived from them"),
		settingsFlags(), jsonFlag(), dashboardFlags())
}

// recordedFlags say which past to read, together with the files in the arguments.
func recordedFlags() flags {
	return slices.Concat(dataFlag(),
		text("chroot", "/PATH", "with --zookeeper-data: where the cluster is in the tree"),
		repeated(file("from-state-change-log", "FILE...", "read Kafka's state-change.log and controller.log, of any brokers: files, directories or archives, in any layout and order (-: standard input); times without a zone count as local, so set TZ to the brokers' zone")),
		moment("from", "begin here: "+source.MomentHelp+" (default: the beginning of the data)"),
		moment("to", "end here (default: the end of the data)"))
}

// pastOptions reads them.
func pastOptions(inv *invocation, files []string) (replay.PastOptions, error) {
	opt := replay.PastOptions{Data: inv.filesNamed(inv.given["zookeeper-data"]), At: inv.text("at"), Derive: inv.has("transitions"), Say: inv.say,
		ReplayOptions: source.ReplayOptions{Chroot: inv.text("chroot"), From: inv.text("from"), To: inv.text("to")}}
	logs := inv.given["from-state-change-log"]
	switch {
	case opt.Data != nil && len(logs)+len(files) == 0:
		return opt, checkChroot(inv)
	case opt.Data != nil || logs == nil && len(files) != 1:
		return opt, inv.misuse("which past? Give one journal or bundle, or --zookeeper-data, or --from-state-change-log")
	case inv.has("chroot"):
		return opt, inv.misuse("--chroot needs --zookeeper-data")
	case logs == nil:
		opt.File = inv.file(files[0])
		return opt, nil
	}
	opt.Logs = inv.filesNamed(slices.Concat(logs, files))
	return opt, nil
}

func runReplay(inv *invocation) error {
	opt, err := pastOptions(inv, inv.args)
	switch {
	case err != nil:
		return err
	case !inv.has("headless") && !inv.has("json") && term.IsTerminal(inv.console.out):
		return showReplay(inv, opt)
	case inv.has("break") || inv.has("breakpoints"):
		return inv.misuse("breakpoints are for the screen")
	case inv.has("properties") || inv.has("override"):
		return inv.misuse("--properties and --override are for the screen: a list judges nothing")
	case inv.has("at"):
		return inv.misuse("--at is for the screen: for a list, give --from and --to, or one of them")
	}
	return doUntilInterrupted(inv, func() error { return listReplay(inv, opt) })
}

func listReplay(inv *invocation, opt replay.PastOptions) error {
	useOneCore()
	if opt.Data != nil && !opt.Derive {
		return listTransactions(inv, opt)
	}
	if opt.Data != nil {
		defer collectRarely()()
	}
	return printLines(inv, opt, func(r *replay.Recording, print func(*replay.Line) error) error { return r.Lines(r.Span, print) })
}

func showReplay(inv *invocation, opt replay.PastOptions) error {
	t, err := timeOptions(inv, replayMB, "")
	if err != nil {
		return err
	}
	if opt.Given, err = brokerSettings(inv); err != nil {
		return err
	}
	spareMemory(observerGrowth)
	s, err := untilInterrupted(inv, func() (app.Screen, error) { return app.ReplayScreen(inv.ctx, opt, t) })
	if err != nil {
		return rangeMisuse(inv, err)
	}
	return show(inv, s)
}

func rangeMisuse(inv *invocation, err error) error {
	if empty, ok := errors.AsType[*source.EmptyRangeError](err); ok {
		return inv.misuse("%v", empty)
	}
	return err
}

// printLines prints what list finds in a past.
func printLines(inv *invocation, opt replay.PastOptions, list func(*replay.Recording, func(*replay.Line) error) error) error {
	r, err := replay.OpenRecording(inv.ctx, opt)
	if err != nil {
		return rangeMisuse(inv, err)
	}
	p := newReplayPrinter(inv)
	err = cmp.Or(list(r, func(l *replay.Line) error { return p.line(l, l) }), p.flush())
	if err == nil && p.unknown {
		return &exitCode{code: exitUnknown}
	} else if err == nil && !p.any {
		inv.say(r.Name + " has no records from that time")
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
		return rangeMisuse(inv, err)
	}
	if !p.any && !p.unknown {
		if dir.First.Zxid == 0 {
			return &source.UnknownError{Err: fmt.Errorf("%s has no transaction logs, only snapshots. %s", dir, datadir.LogsApart)}
		}
		inv.say(fmt.Sprintf("no transactions%s; the data ends at %s", source.ReplayRange(dir, opt.ReplayOptions), dir.Last))
	}
	if p.refused > 0 && !p.json {
		inv.say(model.Plural(p.refused, "refused request") + " not listed")
	}
	if p.unknown {
		return &exitCode{code: exitUnknown}
	}
	return nil
}

// replayPrinter prints a replay.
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
