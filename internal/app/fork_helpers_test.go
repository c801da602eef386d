package app

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
)

// These helpers serve the tests that fork a controller from its history (see fork_test.go).

// describeState formats a controller's in-memory state for comparison. It omits what depends on the
// order of the brokers' requests.
func describeState(view *model.View) string {
	var text strings.Builder
	fmt.Fprintln(&text, view.Epoch, view.LiveOrShuttingDown(), view.ShuttingDown(), view.TopicsToBeDeleted.Slice())
	for topic := range view.Topics() {
		for n, partition := range topic.Partitions() {
			fmt.Fprintln(&text, topic.Name, n, partition.State, partition.Assignment, partition.Replicas)
			if current := partition.Leadership; current != nil {
				fmt.Fprintln(&text, " ", current.Leader, current.LeaderEpoch, slices.Sorted(slices.Values(current.ISR)))
			}
		}
	}
	return text.String()
}

// loadJournal replays a journal and returns its final frame.
func loadJournal(t *testing.T, path string) *frame.Frame {
	source, err := replay.OpenJournalOrBundle(userfile.Path(path))
	must(t, err)

	var wholeJournal replay.Span
	noStartEntry := func(*replay.Entry) bool { return false }
	loaded, err := source.Load(wholeJournal, wholeHistoryBytes, noStartEntry)
	must(t, err)
	return &loaded.Frame
}

// mustPrepareCopy returns what a copy of the cluster in frame would start from: the znodes, and a fork of
// the controller.
func mustPrepareCopy(t *testing.T, f *frame.Frame) *forkPoint {
	var currentZnodes znodes.Tree // only a frame without a controller to fork would need them
	point, err := forkPointOf(f, currentZnodes)
	must(t, err)
	return point
}
