package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/ui/internal/canvas"
)

// These tests move through a replay of a real cluster's ZooKeeper data. The recording starts at 14:24:13 on
// 2026-12-17. At 14:25:20.133, the partition unclean-0 loses its leader.

func TestReplayShowsWhenPartitionLostItsLeader(t *testing.T) {
	o := startReplay(t, "2026-12-17T14:25:25Z")
	o.waitForInOrder("14:25:25.000", "2 offline", "tested on a copy")
	small := o.text()
	o.resize(160, 50)
	checkGolden(t, "replay", small+"\n"+o.text())

	// Find the write that left the partition without a leader.
	selectFirstLogEntry(o, "partition=unclean-0 none write")
	o.waitForNextRecord("PAST", "broker 1: unclean-0: leader 2 -> none")

	// One second earlier, a broker was already down.
	o.pressKeys(keyGoToTime).typeText("-1s").pressKeys("enter")
	o.waitForInOrder("14:25:19.133", "1 broker down")

	// Run backwards to a breakpoint on a finding.
	o.openPage("Home").pressKeys(keyBreakpoints).typeText("finding=deletion-blocked").pressKeys("enter")
	o.waitForText(oneBreakpointBadge)
	o.pressKeys(keyPreviousStop)
	o.waitForInOrder("1 deletion blocked", "stopped at breakpoint 1")

	// Go to the start of the recording. The date shows that this time is in the header, not on the timeline.
	clickStartOfTimeline(o)
	o.waitForText("2026-12-17 14:24:13")
}

// clickStartOfTimeline clicks the timeline's first cell, which follows the label with its start time.
func clickStartOfTimeline(o *operator) {
	o.t.Helper()
	const label = "│14:24:13 "
	rows := strings.Split(o.text(), "\n")
	y := slices.IndexFunc(rows, func(row string) bool { return strings.HasPrefix(row, label) })
	if y < 0 {
		o.t.Fatalf("want a timeline that starts with %q in:\n%s", label, o.text())
	}
	o.click(canvas.Width(label), y)
}

func TestDamagedReplayIsMarkedAndCannotBeCopied(t *testing.T) {
	const defaultTime = ""
	o := startReplay(t, defaultTime)
	o.waitForText("REPLAY")

	// Pretend that one section of the recording is damaged, and that the znodes are therefore unknown.
	o.frame.Doubts = 1
	o.frame.Past.NoZnodes = true
	o.pressKeys(keyLabCopy)

	checkContains(t, "the replay", o.text(), "INCOMPLETE", "no znodes to copy")
}
