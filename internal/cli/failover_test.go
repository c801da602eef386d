package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

// TestFailoverExitCodeAgreesWithJSON checks that the JSON tells whether a controller starts, and
// that the exit code agrees.
func TestFailoverExitCodeAgreesWithJSON(t *testing.T) {
	files, err := filepath.Glob(clitest.Reports + "*.json")
	if err != nil || len(files) < 40 {
		t.Fatalf("%d reports: %v", len(files), err)
	}
	for _, file := range files {
		o := clitest.Kstate(t, "failover", "--tree", file, "--steps", file, "--json")
		var got struct {
			Starts bool
			Steps  []struct{ Active bool }
		}
		if err := json.Unmarshal([]byte(o.Out), &got); err != nil {
			t.Errorf("%s: %v\n%s", file, err, o.Err)
			continue
		}
		if want := map[bool]int{true: exitOK, false: exitFound}[got.Starts]; o.Code != want {
			t.Errorf("%s: exit code %d, want %d", file, o.Code, want)
		}
	}
}

func TestFailoverTextDescribesOutcome(t *testing.T) {
	dead := clitest.Reports + "02-delete-dead-replica-live-marker.json"
	o := clitest.Kstate(t, "failover", "--tree", dead, "--steps", dead)
	o.Check(t, exitOK, "a new controller would start with epoch 8\nbrokers: 1,2\n", "")
	o.Check(t, exitOK, "after step 1:", "")
	o.Check(t, exitOK, "deletion stuck: orders", "")
	clitest.Kstate(t, "failover", "--tree", clitest.Reports+"07-delete-interrupted-with-reassignment-fields.json").Check(t, exitFound,
		"no controller can start on this tree: every broker that takes over will fail in the same way\nIllegalStateException: ", "")
	clitest.Kstate(t, "failover", "--tree", clitest.Reports+"41-controller-znode-persistent.json").Check(t, exitFound, "no controller can start on this tree\n", "")
}

func TestFailoverWarnsOfPossibleLosses(t *testing.T) {
	const reason = "ZooKeeper no longer shows which replicas were in sync"
	tree := clitest.Reports + "62-state-znode-unparsable.json"
	clitest.Kstate(t, "failover", "--tree", tree).Check(t, exitOK, "WARNING: stuck-1 would get a leader, but "+reason+"\n", "")

	var got struct {
		PossibleLosses map[string]string `json:"possible_losses"`
	}
	o := clitest.Kstate(t, "failover", "--tree", tree, "--json")
	if err := json.Unmarshal([]byte(o.Out), &got); err != nil || got.PossibleLosses["stuck-1"] != reason {
		t.Errorf("%q, %v", got.PossibleLosses, err)
	}
}

// Without a limit, a large cluster would fill one line with megabytes.
func TestFailoverListsAreBounded(t *testing.T) {
	var tree strings.Builder
	tree.WriteString(`{"format":1,"znodes":[{"path":"/brokers/ids"}`)
	for i := range 50 {
		fmt.Fprintf(&tree, `,{"path":"/brokers/topics/t%02d","data":"{\"version\":1,\"partitions\":{\"0\":[7]}}"}`, i)
	}
	tree.WriteString("]}")
	o := clitest.KstateWith(t, tree.String(), "failover", "--tree", "-")
	o.Check(t, exitOK, "  t39-0  NewPartition\n  ... and 10 more: --limit 0 shows all\n", "")
	o = clitest.KstateWith(t, tree.String(), "failover", "--tree", "-", "--limit", "0")
	o.Check(t, exitOK, "  t49-0  NewPartition\n", "")
	if strings.Contains(o.Out, " more") {
		t.Error(o.Out)
	}
}

func TestFailoverRejectsInvalidInput(t *testing.T) {
	any := clitest.Reports + "01-delete-dead-replica-after-failover.json"
	steps := filepath.Join(t.TempDir(), "steps.json")
	if err := os.WriteFile(steps, []byte(`{"steps":[{"do":"dance"}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "failover", "--tree", any, "--steps", steps).Check(t, exitError, "", "step dance: no such step")
	clitest.Kstate(t, "failover", "--tree", any, "--steps", "nowhere.json").Check(t, exitError, "", "--steps nowhere.json: "+system.NoSuchFile)
	clitest.Kstate(t, "failover").Check(t, exitUsage, "", "which cluster?")
}

// TestElectPreview checks that every candidate is explained, and that the exit code says
// whether all partitions get a leader.
func TestElectPreview(t *testing.T) {
	tree := clitest.Reports + "26-preferred-election-outcomes.json"
	o := clitest.Kstate(t, "elect", "preview", "--strategy", "preferred", "--topic", "orders", "--partition", "0", "--tree", tree, "--json")
	var got struct {
		Elections map[string]struct {
			Leader     *int32
			Error      *string
			Candidates []struct{ Broker int32 }
		}
	}
	if err := json.Unmarshal([]byte(o.Out), &got); err != nil {
		t.Fatal(err)
	}
	e, ok := got.Elections["orders-0"]
	if o.Code != exitOK || !ok || len(got.Elections) != 1 || *e.Leader != 1 || e.Error != nil || e.Candidates[0].Broker != 1 {
		t.Errorf("exit code %d: %s", o.Code, o.Out)
	}
	o = clitest.Kstate(t, "elect", "preview", "--strategy", "preferred", "--all", "--tree", tree)
	o.Check(t, exitFound, "no election needed: 1\n  orders-1\n", "")
	o.Check(t, exitFound, "  broker 1 is up and in sync", "")
	clitest.Kstate(t, "elect", "preview", "--strategy", "offline", "--topic", "nowhere", "--tree", tree).Check(t, exitError, "", "topic nowhere does not exist, or has no partitions")
	clitest.Kstate(t, "elect", "preview", "--strategy", "dance", "--all", "--tree", tree).Check(t, exitUsage, "", "must be one of offline, unclean, reassign, preferred, controlled-shutdown")
	if byDefault := clitest.Kstate(t, "elect", "preview", "--tree", tree); byDefault != o {
		t.Errorf("without a strategy and partitions: %+v", byDefault)
	}
	clitest.Kstate(t, "elect", "preview", "--partition", "0", "--tree", tree).Check(t, exitUsage, "", "--partition needs --topic")
	clitest.Kstate(t, "elect", "preview").Check(t, exitUsage, "", "kstate: which cluster? Pass --zookeeper, --tree or --zookeeper-data")
	broken := clitest.Kstate(t, "elect", "preview", "--strategy", "offline", "--all", "--tree", clitest.Reports+"55-topic-znode-null-data.json")
	if broken.Code != exitError || !strings.Contains(broken.Err, "IllegalArgumentException") {
		t.Errorf("exit code %d: %s", broken.Code, broken.Err)
	}
}
