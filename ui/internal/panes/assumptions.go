package panes

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// queriesFailedText fits in 80 columns. Each broker's Why view gives the reason.
const queriesFailedText = "No broker could be queried; see --command-config and --zookeeper-only"

// AssumptionLines returns a note on the assumptions and missing data that affect the health counts.
// The note appears below the health strip. If there are no findings, AssumptionLines returns nil
// because the Home tab shows the assumptions instead.
func AssumptionLines(f *frame.Frame, w int) []line {
	attention := f.Attention
	if attention == nil || attention.Unknown != "" || len(attention.Concerns) == 0 {
		return nil
	}

	// Nothing that the brokers would tell is known, so one line covers the assumptions too.
	if f.Asking != nil && f.Asking.Failed && f.Mode != frame.LabMode {
		return noticeLines(warn, queriesFailedText, w)[:1]
	}

	assumed := attention.Assumed
	if canStartPolling(f) {
		// Drop the advice in parentheses. It names a command-line flag, and the note is about to
		// name a key that does the same.
		assumed, _, _ = strings.Cut(assumed, " (")
	}

	notice := missingDataText(f)
	if assumed != "" {
		notice = strings.TrimSuffix("assuming "+assumed+"; "+notice, "; ")
	}
	if notice == "" {
		return nil
	}

	// The note gets at most two rows. The second one is truncated when it is drawn.
	lines := noticeLines(warn, words.Capitalized(notice), w)
	if len(lines) > 2 {
		return []line{lines[0], slices.Concat(lines[1:]...)}
	}
	return lines
}

// canStartPolling reports whether kstate could query the brokers, but isn't doing so.
func canStartPolling(f *frame.Frame) bool { return f.Asking != nil && !f.Asking.On }

// missingDataText says which data kstate lacks from the brokers. It returns "" if there is nothing
// to report. f.Attention must not be nil.
func missingDataText(f *frame.Frame) string {
	polling := f.Asking
	switch {
	case polling == nil:
		return ""
	case !polling.On:
		return "brokers not queried (press a to query)"
	case f.Mode == frame.LabMode:
		// If a simulated broker doesn't respond, the operator has caused that.
		return ""
	case polling.Problem != "":
		return polling.Problem
	case len(f.Attention.Gaps) > 0:
		return "unknown: " + text.FirstOf(f.Attention.Gaps, 1, "")
	}
	return ""
}

// NoKafkaLines returns a notice if the live ZooKeeper server has no brokers or topics, and nil
// otherwise. The notice suggests starting a simulated cluster. It doesn't suggest trying another
// chroot, because kstate would have exited at startup if it had found a cluster there.
func NoKafkaLines(f *frame.Frame, w int) []line {
	isLive := f.Mode != frame.LabMode && !f.Mode.Replays()
	if !isLive || !showsEmptyZooKeeper(f.Attention) {
		return nil
	}

	servers, _, _ := strings.Cut(f.Source, "/") // without the chroot
	return slices.Concat(
		noticeLines(warn, "If you had a cluster here, restore ZooKeeper's data before any broker restarts.", w),
		noticeLines(plain, "No brokers or topics found. To simulate a cluster on this server, run:", w),
		noticeLines(heading, "kstate lab --zookeeper "+servers, w),
	)
}

// showsEmptyZooKeeper reports whether ZooKeeper is known to have no brokers and no topics.
func showsEmptyZooKeeper(attention *finding.Attention) bool {
	if attention == nil || attention.Unknown != "" || attention.View == nil {
		return false
	}
	cluster := attention.View
	return !cluster.KRaft && cluster.TopicCount == 0 && len(cluster.Brokers()) == 0
}

// noticeLines wraps a notice to w columns, with a margin on the left of each row.
func noticeLines(st style, notice string, w int) []line {
	return canvas.WrapText(st, " "+notice, w, canvas.Margin)
}

// WithAskKey adapts a command-line message for the dashboard. Where the message advises passing
// --ask-brokers, WithAskKey substitutes the given key instruction, such as "press a". Shell
// commands within the message keep the flag.
func WithAskKey(f *frame.Frame, message, instruction string) string {
	const flag = "--ask-brokers"
	if !canStartPolling(f) || !strings.Contains(message, flag) {
		return message
	}

	capitalized := words.Capitalized(instruction)
	return strings.NewReplacer(
		"("+flag+")", "("+instruction+" to query them)",
		"pass "+flag+")", instruction+" to query the brokers)",
		"Pass "+flag+", --properties or", capitalized+", or pass --properties or",
		"Pass "+flag+" or", capitalized+", or pass",
	).Replace(message)
}

// AskKeyFromDialog is the instruction to pass to WithAskKey for text in a dialog, where the key doesn't work.
const AskKeyFromDialog = "close this and press a"
