package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/query"
	"kstate/internal/util/term"
)

// kstate replay reads a recording of a cluster's past: a journal, a bundle, Kafka's logs or
// ZooKeeper's data. On a terminal it opens the dashboard, and otherwise it lists the records.
// The lists are in replay_list.go. kstate history shares them, and the flags that select a recording.

var transitionsFlag = boolFlag("transitions",
	"with --zookeeper-data, list the cluster's state changes and the inferred controller steps instead of transactions")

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
		replayInputFlags,
		atFlag.withUsage("open the dashboard at this moment (default: the end)"),
		transitionsFlag, settingsFlags, jsonFlags, dashboardFlags)
}

var (
	logFilesFlag = repeated(fileFlag("from-state-change-log", "FILE...",
		"read Kafka's logs from files, directories or archives in any layout or order, "+
			"as with the FILE argument (-: standard input). Times without a zone take it from a broker's start in the logs, or else from TZ"))
	fromFlag = momentFlag("from", "start time: "+source.MomentHelp+" (default: the beginning of the data)")
	toFlag   = momentFlag("to", "end time (default: the end of the data)")
)

// replayInputFlags select a recording and a time range. replayInputOptions reads them.
var replayInputFlags = flags{
	zookeeperDataFlag.withUsage("read the history from ZooKeeper's transaction logs" + zookeeperDataHelp),
	chrootFlag.withUsage("with --zookeeper-data, the cluster's chroot"),
	logFilesFlag, fromFlag, toFlag,
}

// replayInputOptions returns the recording that the flags and the file arguments select.
func replayInputOptions(inv *invocation, files []string) (replay.RecordingOptions, error) {
	opt := replay.RecordingOptions{
		ZooKeeperData:    inv.inputFiles(inv.get(zookeeperDataFlag)),
		At:               inv.get(atFlag),
		InferTransitions: inv.has(transitionsFlag),
		Notify:           inv.notify,
		ReplayOptions: source.ReplayOptions{
			Chroot: inv.get(chrootFlag),
			From:   inv.get(fromFlag),
			To:     inv.get(toFlag),
		},
	}

	logs := inv.get(logFilesFlag)
	hasData := inv.has(zookeeperDataFlag)
	hasFiles := len(logs) > 0 || len(files) > 0
	if hasData == hasFiles { // both or neither
		return opt, inv.usageErrorf("which recording? Pass one journal or bundle, or Kafka's logs, or --zookeeper-data")
	}
	if hasData {
		return opt, checkChroot(inv)
	}
	if inv.has(chrootFlag) {
		return opt, inv.usageErrorf("--chroot needs --zookeeper-data")
	}

	// With --from-state-change-log, the arguments are logs too. Otherwise, their kind is detected.
	if len(logs) > 0 {
		opt.Logs = inv.inputFiles(expandPatterns(slices.Concat(logs, files)))
	} else {
		opt.AnyFiles = inv.inputFiles(expandPatterns(files))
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
	if !inv.hasAny(headlessFlag, jsonFlag) && term.IsTerminal(inv.console.out) {
		return showReplay(inv, opt)
	}

	switch {
	case inv.hasAny(breakFlag, breakpointsFlag):
		return inv.usageErrorf("breakpoints are for the dashboard")
	case inv.hasAny(propertiesFlag, overrideFlag):
		return inv.usageErrorf("--properties and --override are for the dashboard: they do not affect a list")
	case inv.has(atFlag):
		return inv.usageErrorf("--at is for the dashboard: for a list, pass --from and --to, or one of them")
	}
	return doUntilInterrupted(inv, func() error { return listReplay(inv, opt) })
}

// showReplay opens the recording in the dashboard.
func showReplay(inv *invocation, opt replay.RecordingOptions) error {
	timeOpt, err := historyOptions(inv, replayHistorySizeFlag, noBreakpointFile)
	if err != nil {
		return err
	}
	if opt.BrokerConfig, err = analysisSettings(inv); err != nil {
		return err
	}

	setGCPercent(observerGCPercent)
	screen, err := untilInterrupted(inv, func() (app.Screen, error) { return app.ReplayScreen(inv.ctx, opt, timeOpt) })
	if err != nil {
		return asReplayUsageError(inv, err)
	}
	return showDashboard(inv, screen)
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
