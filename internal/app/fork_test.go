package app

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The operator can pick any record in a controller's history and continue from there in a simulated
// copy of the cluster. The copy's controller is a fork, with the in-memory state of that moment.
// These tests get their histories by playing an incident (fork_incidents_test.go).

// A copy that starts anywhere in an incident must reach the same final state as the original,
// whether it is made from the lab's history or from its journal.
func TestUndisturbedCopyEndsLikeOriginal(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	for _, incident := range rounds.Sample(incidents, 2) {
		t.Run(incident.name, func(t *testing.T) {
			t.Parallel()
			journalPath := filepath.Join(t.TempDir(), "journal")
			original := incident.play(t, journalPath)
			opt := TimeOptions{HistoryBytes: 1 << 20, labOptions: original.lab.Cluster().OptionsForCopy}

			// With the original closed, a copy that used one of its addresses would get stuck.
			must(t, original.lab.Close())
			sources := []*model.Frame{&original.finalFrame}
			if !incident.skipJournal {
				sources = append(sources, loadJournal(t, journalPath))
			}

			for _, record := range chooseForkRecords(t, original, incident.wantEvent) {
				for _, source := range sources {
					moment := timeline.FrameAt(source, source.History, record)
					t.Run(fmt.Sprint(source.Mode, record), func(t *testing.T) {
						t.Parallel()
						waitForState(t, startFork(t, moment, opt), original.finalFrame.View)
					})
				}
			}
		})
	}
}

// chooseForkRecords returns evenly spaced records of an incident, and the record that follows the
// first beginning of the given event.
func chooseForkRecords(t *testing.T, played playedIncident, event string) []int {
	history := played.finalFrame.History
	stride := max(1, (history.End()-played.firstRecord)/rounds.Tiered(1, 4, 25))

	var records []int
	foundEvent := false
	for n := played.firstRecord; n < history.End(); n++ {
		previous := beginAt(history, n-1)
		if !foundEvent && previous != nil && strings.Contains(previous.String(), event) {
			foundEvent = true
			records = append(records, n)
		} else if (n-played.firstRecord)%stride == 0 {
			records = append(records, n)
		}
	}

	if !foundEvent {
		t.Errorf("the history has no %s event", event)
	}
	return records
}

// startFork starts a copy at a moment, after checking that its controller is in that moment's state.
func startFork(t *testing.T, moment *model.Frame, opt TimeOptions) *Lab {
	point, err := forkPointOf(moment, znodes.Tree{})
	must(t, err)
	if point.fork == nil {
		t.Fatalf("got no fork before step %v: %v", moment.At, point.forkErr)
	}

	fork := point.fork.Engine
	want := describeState(moment.View)
	if got := describeState(fork.View()); got != want {
		t.Fatalf("state of the fork before step %v: got\n%swant\n%s", moment.At, got, want)
	}
	if moment.At != nil && fork.At().String() != moment.At.String() {
		t.Fatalf("next step of the fork: got %v, want %v", fork.At(), moment.At)
	}

	l, err := point.start(t.Context(), opt)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

// waitForState lets a lab's controller run until it has the wanted state and nothing left to do.
func waitForState(t *testing.T, l *Lab, wantView *model.View) {
	want := describeState(wantView)
	hasRequests := func(channel model.Channel) bool { return channel.Depth > 0 }
	timeout := time.After(time.Minute)

	l.Session().Do(model.Continue{})
	for {
		frame := currentFrame(t, l)
		got := describeState(frame.View)
		if got == want && frame.At == nil && !slices.ContainsFunc(frame.Channels, hasRequests) {
			return
		}

		select {
		case <-l.Session().Frames():
		case <-timeout:
			for i := range min(frame.History.N, 100) {
				record := frame.History.At(i)
				t.Log(cmp.Or[any](record.Step, record.Input))
			}
			t.Fatalf("final state: got\n%swant\n%schannels: %+v", got, want, frame.Channels)
		}
	}
}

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
func loadJournal(t *testing.T, path string) *model.Frame {
	source, err := replay.Journal(path)
	must(t, err)
	loaded, err := source.Load(replay.Span{}, 64<<20, func(*replay.Entry) bool { return false })
	must(t, err)
	return &loaded.Frame
}

// The simulation's histories have what the incidents lack: faults, admin requests outside the event
// queue, and inputs that overtake results.
func TestForkMatchesHistoryAtEveryRecord(t *testing.T) {
	t.Parallel()
	const firstSimulatedController = 1000
	for i := range uint64(rounds.Of(1, 6)) {
		seed := i + 1
		path := filepath.Join(t.TempDir(), "journal")
		writer, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}})
		must(t, err)
		sim.Play(sim.Options{Seed: seed, Journal: writer, Of: firstSimulatedController})
		must(t, writer.Close())

		history := loadJournal(t, path).History
		for n := range history.N {
			if err := compareForkWithHistory(history, n); err != nil {
				t.Fatalf("seed %d, record %d: %v", seed, n, err)
			}
		}
	}
}

// compareForkWithHistory forks at record n, and returns an error if the fork's state or next step
// differs from the history.
func compareForkWithHistory(history model.HistoryView, n int) error {
	fork, err := debugger.ForkAt(history, n)
	if err != nil {
		return err
	}
	defer fork.Engine.Close()

	moment, _ := history.Moment(fork.Record)
	want := describeState(moment.View)
	if got := describeState(fork.Engine.View()); got != want {
		return fmt.Errorf("state: got\n%swant\n%s", got, want)
	}

	record := history.Record(fork.Record)
	isEventStep := record.Step != nil && record.Aside == 0
	if isEventStep && fork.Engine.At().String() != record.Step.String() {
		return fmt.Errorf("next step: got %v, want %v", fork.Engine.At(), record.Step)
	}
	return nil
}

func TestCopyAdvertisesNoAddressOfOriginal(t *testing.T) {
	original := incident{
		name:    "old brokers",
		header:  "protocol 2.4",
		action:  "create topic new assignment 1",
		outcome: "leader new-0 1",
	}.play(t, "")
	defer original.lab.Close()

	point, err := forkPointOf(&original.finalFrame, znodes.Tree{})
	must(t, err)
	copied, err := point.start(t.Context(), TimeOptions{})
	must(t, err)
	defer copied.Close()

	// Each broker of the copy is registered with its own port.
	wantPorts := map[int32]int32{labControllerID: copied.conns.Self().Endpoints[0].Port}
	brokers := copied.Cluster().Cluster()
	for _, id := range brokers.IDs() {
		address, _ := brokers.Broker(id).Address()
		wantPorts[id] = address.Port
		data, _, _ := copied.Cluster().Store().Get(model.BrokerIDPath(id))
		checkContains(t, fmt.Sprint("registration of broker ", id), string(data), fmt.Sprint(":", address.Port))
	}

	// The brokers and the controller give clients those ports.
	for id, port := range wantPorts {
		gotPorts := map[int32]int32{}
		for _, broker := range fetchMetadata(t, port).Brokers {
			gotPorts[broker.NodeID] = broker.Port
		}
		if !maps.Equal(gotPorts, wantPorts) {
			t.Errorf("ports in the metadata of broker %d: got %v, want %v", id, gotPorts, wantPorts)
		}
	}
}

// fetchMetadata sends a Metadata request to a loopback port.
func fetchMetadata(t *testing.T, port int32) *kmsg.MetadataResponse {
	conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
	must(t, err)
	defer conn.Close()
	_, err = conn.Write(kmsg.NewRequestFormatter().AppendRequest(nil, &kmsg.MetadataRequest{Version: 1}, 1))
	must(t, err)

	var header struct{ Size, Correlation int32 }
	must(t, binary.Read(conn, binary.BigEndian, &header))
	body := make([]byte, header.Size-4) // Size includes the correlation ID
	_, err = io.ReadFull(conn, body)
	must(t, err)

	resp := &kmsg.MetadataResponse{Version: 1}
	must(t, resp.ReadFrom(body))
	return resp
}

// The controller reads a topic's config only when it needs it, so a journal has few configs. A copy
// must use those that were read after the fork point, and warn about the missing ones.
func TestCopyOfJournalHasConfigsThatWereReadLater(t *testing.T) {
	journalPath := filepath.Join(t.TempDir(), "journal")
	original := incident{
		name:   "configs",
		header: "topic u assignment 1 config unclean.leader.election.enable=true",
		action: `
			create topic new assignment 2
			expect eventually leader new-0 2
			wait idle
			kill broker 1`, // only this makes the controller read the config of u
		outcome: "broker 1 down",
	}.play(t, journalPath)
	must(t, original.lab.Close())

	replayed := loadJournal(t, journalPath)
	point, err := forkPointOf(timeline.FrameAt(replayed, replayed.History, original.firstRecord), znodes.Tree{})
	must(t, err)
	defer point.fork.Engine.Close()

	config := point.tree.Znode(model.TopicConfigPath("u"))
	checkContains(t, "config of u", string(config.Data), model.UncleanSetting)
	checkGreetingWarns(t, point.greeting(), "no settings for new, orders, so defaults")
}
