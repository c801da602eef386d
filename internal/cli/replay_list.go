package cli

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/logs/triage"
	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/internal/zk/datadir"
	"kstate/model/frame"
)

// This file prints a recording as a list of text or JSON lines, for kstate replay and kstate history.
// A line is either a record or a "doubt", which reports damaged or missing data. If there is a doubt
// other than a torn last record, the exit code is exitUnknown.

// listReplay prints the whole recording. ZooKeeper's data is listed as transactions, unless
// --transitions asks for the state changes that they imply.
func listReplay(inv *invocation, opt replay.RecordingOptions) error {
	wantsTransitions := opt.InferTransitions
	if opt.ZooKeeperData != nil && !wantsTransitions {
		return listTransactions(inv, opt)
	}
	return printRecording(inv, opt, selectAllLines)
}

func selectAllLines(r *replay.Recording, print func(*replay.Line) error) ([]frame.SummaryEntry, error) {
	return r.Lines(r.Span, print)
}

// A lineSelector calls print for each line that it selects from the recording r. It may also return
// a summary.
type lineSelector func(r *replay.Recording, print func(*replay.Line) error) ([]frame.SummaryEntry, error)

// printRecording opens a recording and prints the lines that selectLines chooses from it.
func printRecording(inv *invocation, opt replay.RecordingOptions, selectLines lineSelector) error {
	// The lines are buffered, so a message that was printed at once could appear in the middle of one.
	var messages messageQueue
	opt.Notify = messages.add

	recording, err := replay.OpenRecording(inv.ctx, opt)
	messages.flush(inv)
	if err != nil {
		return asReplayUsageError(inv, err)
	}

	p := newReplayPrinter(inv)
	summary, err := selectLines(recording, func(line *replay.Line) error { return p.printLine(line, line) })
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

func (q *messageQueue) add(message string) { *q = append(*q, message) }

func (q *messageQueue) flush(inv *invocation) {
	for _, message := range *q {
		inv.notify(message)
	}
	*q = nil
}

// listTransactions prints the transactions in ZooKeeper's data.
func listTransactions(inv *invocation, opt replay.RecordingOptions) error {
	dir, err := source.OpenData(opt.ZooKeeperData)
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
		inv.notify(text.Plural(p.skippedRejections, "refused request") + " not listed")
	}
	if p.incomplete {
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// A replayPrinter prints the lines of a recording as text or JSON.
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
		asJSON:  inv.has(jsonFlag),
		text:    term.NewPrinter(inv.console.out),
		encoder: jsonout.NewEncoder(jsonOut, jsonout.Compact),
		jsonOut: jsonOut,
	}
}

// printLine prints line as text, or encodes jsonValue instead with --json.
func (p *replayPrinter) printLine(line *replay.Line, jsonValue any) error {
	// A torn last record is normal if the writer is running or has crashed.
	if isRecord := line.Doubt == ""; isRecord {
		p.foundRecords = true
	} else if line.Doubt != string(datadir.Torn) {
		p.incomplete = true
	}

	if p.asJSON {
		return p.encoder.Encode(jsonValue)
	}
	p.text.Line(line.Spans()...)
	return p.text.Err()
}

// printTransaction prints doubt if it isn't nil, and otherwise txn.
func (p *replayPrinter) printTransaction(txn *replay.Transaction, doubt *replay.DataWarning) error {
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
