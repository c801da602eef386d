package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests record a journal in a lab with three brokers and the topics orders and clicks, and replay it.
// The helpers that query a replay.Source are in helpers_test.go.

// recordLab runs scenario in a new lab and returns the path of its journal.
func recordLab(t *testing.T, scenario func(*labtest.Lab)) string {
	path := filepath.Join(t.TempDir(), "journal")

	// The lab stops and closes its journal when the subtest ends.
	t.Run("record", func(t *testing.T) {
		cluster := labtest.Start(t, lab.Options{Brokers: 3}, func(opt *app.LabOptions) { opt.Journal.Path = path })
		cluster.AwaitDefaultTopics()
		scenario(cluster)
	})
	return path
}

// recordHangingDeletion returns a journal in which the deletion of orders waits for broker 3.
func recordHangingDeletion(t *testing.T) string {
	return recordLab(t, func(cluster *labtest.Lab) {
		cluster.KillAndExpire(3)
		cluster.Do(command.DeleteTopic{Topic: "orders"})
		cluster.Await("it hangs", func(f *frame.Frame) bool {
			return f.View.ReplicaCounts[model.ReplicaDeletionSuccessful] == 6 && labtest.Idle(f)
		})
	})
}

// maskedBundleOf writes a bundle of the journal at path, with the given kinds of names masked.
func maskedBundleOf(t *testing.T, path string, masked ...string) (bundle *replay.Source, text string) {
	return writeBundle(t, replay.BundleOptions{
		Recording: &replay.RecordingOptions{JournalOrBundle: userfile.Path(path)},
		Metadata:  replay.Versions{Masked: masked},
	})
}

func TestJournalOfHangingDeletion(t *testing.T) {
	path := recordHangingDeletion(t)
	source := must(replay.OpenJournalOrBundle(userfile.Path(path)))
	transitions := sortedTransitions(t, source)

	t.Run("ends with the deletion waiting", func(t *testing.T) {
		end := lastMoment(source)
		if !end.View.TopicsIneligibleForDeletion.Has("orders") {
			t.Error("orders is eligible for deletion, want it ineligible")
		}
		if end.Znodes.Znode("/admin/delete_topics/orders").Missing {
			t.Error("the request to delete orders is missing, want it present")
		}
		if !end.Znodes.Znode("/brokers/ids/3").Missing {
			t.Error("broker 3 is registered, want it gone")
		}
	})

	t.Run("shows the leader change", func(t *testing.T) {
		const want = "the controller  leader 3 -> 1"
		if got := fmt.Sprint(leadershipHistory(source, "orders-2")); !strings.Contains(got, want) {
			t.Errorf("got the history %s, want a line with %q", got, want)
		}
	})

	t.Run("masked bundle hides only the names", func(t *testing.T) {
		bundle, text := maskedBundleOf(t, path, "hosts", "topics")

		if found := regexp.MustCompile(`.{0,20}(orders|clicks|127\.0)`).FindString(text); found != "" {
			t.Errorf("the bundle has %q, want no host or topic name", found)
		}
		if got := sortedTransitions(t, bundle); len(got) != len(transitions) {
			t.Errorf("got %d transitions, want %d", len(got), len(transitions))
		}
		if want := "waiting for broker 3"; !strings.Contains(text, want) {
			t.Errorf("the bundle lacks %q", want)
		}
	})

	// This comes last, because it damages the file.
	t.Run("torn block at the end is reported", func(t *testing.T) {
		content := must(os.ReadFile(path))
		partialBlock := content[:30]
		mustSucceed(os.WriteFile(path, append(content, partialBlock...), 0o600))

		warnsOfTear := func(line *replay.Line) bool { return line.Doubt == "torn" }
		if !slices.ContainsFunc(listLines(t, source), warnsOfTear) {
			t.Error("got no warning about the torn block, want one")
		}
		if got := sortedTransitions(t, source); !slices.Equal(got, transitions) {
			t.Errorf("got the transitions %q, want %q", got, transitions)
		}
	})
}

func TestJournalOfAbandonedDeletion(t *testing.T) {
	// Step through a deletion until a replica is offline, and then abandon it.
	path := recordLab(t, func(cluster *labtest.Lab) {
		cluster.Pause()
		cluster.Do(command.DeleteTopic{Topic: "orders"})
		shown := cluster.AwaitPendingStep()
		for shown.View.ReplicaCounts[model.OfflineReplica] == 0 {
			shown = cluster.Step(model.PhaseGrain)
		}
		cluster.Session().Submit(command.WithoutReply(command.DropStep{Abandon: true}))
		cluster.Await("the pause in the new epoch", func(f *frame.Frame) bool {
			return f.Controller.Epoch == 2 && f.Run == frame.Paused
		})
	})
	source := must(replay.OpenJournalOrBundle(userfile.Path(path)))

	t.Run("replay drops the same step", func(t *testing.T) {
		history := loadAll(source).Frame.History
		for n := history.First; n < history.End(); n++ {
			if _, warning := history.Moment(n); warning != "" {
				t.Fatalf("record %d: got the warning %q, want an exact state", n, warning)
			}
		}
	})

	t.Run("ends with the topic restored", func(t *testing.T) {
		view := lastMoment(source).View
		if view.Epoch != 2 {
			t.Errorf("got controller epoch %d, want 2", view.Epoch)
		}
		if view.IsQueued("orders") {
			t.Error("orders is queued for deletion, want the deletion withdrawn")
		}
		if got := view.Topic("orders").PartitionCounts[model.OnlinePartition]; got != 3 {
			t.Errorf("orders has %d online partitions, want 3", got)
		}
	})

	t.Run("masked bundle does not name the topic", func(t *testing.T) {
		_, text := maskedBundleOf(t, path, "topics")

		if found := regexp.MustCompile(`.{0,20}orders`).FindString(text); found != "" {
			t.Errorf("the bundle has %q, want no topic name", found)
		}
	})
}
