package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// startLabWithMisplacedLeader returns a healthy lab in which a preferred election would move t-0 to broker 2.
func startLabWithMisplacedLeader(t *testing.T) (cluster *labtest.Lab, addr string) {
	tp := model.TP("t", 0)
	topic := command.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2, 3}}}
	cluster = labtest.Start(t, lab.Options{Brokers: 3, Topics: []command.CreateTopic{topic}})
	cluster.AwaitOnline(1, 3)

	cluster.Do(command.Reassign{TopicPartition: tp, Target: []int32{2, 1, 3}})
	cluster.Await("broker 2 is preferred", func(f *frame.Frame) bool { return f.View.Assignment(tp).Replicas[0] == 2 })
	cluster.AwaitSettled()
	return cluster, cluster.Cluster().Addr()
}

func TestWhichSourceDecidesAboutTheQueries(t *testing.T) {
	_, addr := startLabWithMisplacedLeader(t)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	runKstate(t, "context save only --zookeeper-only --zookeeper", addr).wantExit(exitOK)
	runKstate(t, "context save ask --ask-brokers --zookeeper", addr).wantExit(exitOK)

	tests := []struct {
		flags       string
		variable    string
		wantQueries bool
	}{
		{wantQueries: true},
		{flags: "--zookeeper-only"},
		{variable: "KSTATE_ZOOKEEPER_ONLY=true"},
		{variable: "KSTATE_ASK_BROKERS=false"},
		{flags: "--context only"},
		{flags: "--context only --ask-everything", wantQueries: true},
		{flags: "--context only", variable: "KSTATE_ASK_BROKERS=true", wantQueries: true},
		{flags: "--context only", variable: "KSTATE_ZOOKEEPER_ONLY=false", wantQueries: true},
		{flags: "--context ask --zookeeper-only"},
		{flags: "--context ask", variable: "KSTATE_ZOOKEEPER_ONLY=true"},
		{flags: "--listener-name PLAINTEXT", variable: "KSTATE_ZOOKEEPER_ONLY=true", wantQueries: true},
	}
	for _, tt := range tests {
		t.Run(tt.variable+" "+tt.flags, func(t *testing.T) {
			if name, value, isSet := strings.Cut(tt.variable, "="); isSet {
				t.Setenv(name, value)
			}

			got := runKstate(t, "check --json "+tt.flags+" --zookeeper", addr).wantExit(exitOK)

			if asked := decodeJSON[checkResult](t, got.stdout).BrokersAsked; asked != tt.wantQueries {
				t.Errorf("brokers_asked = %t, want %t", asked, tt.wantQueries)
			}
		})
	}

	for _, flag := range []string{"--ask-brokers", "--bootstrap-server 127.0.0.1:0"} {
		runKstate(t, "check --zookeeper-only "+flag+" --zookeeper", addr).wantExit(exitUsage).wantInStderr("Pass only one")
	}
	runKstate(t, "state --json --zookeeper", addr).wantExit(exitOK).wantNotInStdout(`"answer"`)
}

func TestCommandsIfNoBrokerCanBeQueried(t *testing.T) {
	t.Parallel()
	cluster, addr := startLabWithMisplacedLeader(t)
	for id := int32(1); id <= 3; id++ {
		cluster.Do(command.SetBehavior{Broker: id, Behavior: command.Denying})
	}
	tree := filepath.Join(t.TempDir(), "tree.json")

	tests := []struct {
		line     string
		wantExit int
		want     []string
	}{
		// There is no all-clear, but a problem in the znodes is still certain.
		{line: "check", wantExit: exitUnknown},
		{line: "audit", wantExit: exitUnknown},
		{line: "why topic t", wantExit: exitUnknown},
		{line: "check --if-down 3 --override min.insync.replicas=1", wantExit: exitUnknown},
		{line: "check --if-down 1,2,3", wantExit: exitFound},

		{
			line:     "check --format prometheus",
			wantExit: exitUnknown,
			want:     []string{"kstate_up 1", "kstate_check_complete 0", "kstate_healthy 0", "kstate_controller_active 1"},
		},
		{
			line:     "check --format prometheus --if-down 3",
			wantExit: exitUnknown,
			want:     []string{"kstate_up 1", `kstate_may_stop_broker{broker="3"} 0`},
		},

		// Saving and listing fail only if a flag has asked for the queries.
		{line: "export --ask-brokers --out " + tree, wantExit: exitUnknown},
		{line: "export --out " + tree, wantExit: exitOK},
		{line: "reassign --list", wantExit: exitOK},
		{line: "elect preview", wantExit: exitOK},
		{line: "elect run --all --dry-run", wantExit: exitOK, want: []string{"rests on the znodes alone"}},
	}
	for _, tt := range tests {
		got := runKstate(t, tt.line+" --zookeeper", addr).wantExit(tt.wantExit).wantInStdout(tt.want...)

		got.wantInOutput("lacks Describe on the cluster and on the topics")
		for _, flag := range []string{"--command-config", "--zookeeper-only"} {
			if n := strings.Count(got.stdout+got.stderr, flag); n != 1 {
				t.Errorf("%s names %s %d times, want once:\n%s%s", tt.line, flag, n, got.stdout, got.stderr)
			}
		}
	}
	runKstate(t, "check --tree", tree).wantExit(exitOK).wantInStdout("according to ZooKeeper")

	// An unattended election is refused, and the printed command carries it out.
	refusal := runKstate(t, "elect run --all --yes --ask-brokers --zookeeper", addr).wantExit(exitUnknown)
	refusal.wantInStdout("t-0", "checked:") // the whole plan
	if leader := cluster.State(model.TP("t", 0)).Leader; leader != 1 {
		t.Errorf("broker %d leads after the refusal, want still broker 1", leader)
	}
	_, printed, _ := strings.Cut(refusal.stderr, "\n  kstate ")
	runKstate(t, printed).wantExit(exitOK).wantInStdout("1 of 1 partition elected")
}

func TestRepeatedCommandHasNoSecret(t *testing.T) {
	t.Parallel()
	c, _, _ := commands().Find([]string{"reassign"})
	if err := c.ParseFlags(strings.Fields("--zookeeper-digest ann:hush --override ssl.key.password=hush --yes")); err != nil {
		t.Fatal(err)
	}

	got := commandWithoutQueries(newInvocation(c, nil))

	if strings.Contains(got, "hush") || !strings.HasSuffix(got, "--yes --zookeeper-only") {
		t.Errorf("got %q, want the same flags without their secrets, and --zookeeper-only", got)
	}
}

func TestOldAnswerSaysItsAge(t *testing.T) {
	t.Parallel()
	answers := state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{}}
	for seconds, wantNote := range map[int64]bool{9: false, 14: true} {
		var stderr bytes.Buffer
		inv := &invocation{console: console{err: &stderr}, flagValues: map[string][]string{"zookeeper": {"zk"}}}

		inv.noteAge(answers, time.Unix(seconds, 0))

		if hasNote := strings.Contains(stderr.String(), fmt.Sprint(seconds, "s ago")); hasNote != wantNote {
			t.Errorf("after %d s: got %q, want a note: %t", seconds, stderr.String(), wantNote)
		}
	}
}

func TestCheckIsIncompleteIfBrokersHideTopics(t *testing.T) {
	t.Parallel()
	_, addr := startLabWithMisplacedLeader(t)
	export := runKstate(t, "export --out - --zookeeper", addr).stdout
	const answered = `"contact":"answered"`
	tree := filepath.Join(t.TempDir(), "tree.json")

	for gaps, wantComplete := range map[string]bool{"": true, `,"gaps":[{"about":"leaders","why":"denied"}]`: false} {
		if err := os.WriteFile(tree, []byte(strings.Replace(export, answered, answered+gaps, 1)), 0o600); err != nil {
			t.Fatal(err)
		}

		got := runKstate(t, "check --json --tree", tree).wantExit(exitOK)

		if complete := decodeJSON[checkResult](t, got.stdout).Complete; complete != wantComplete {
			t.Errorf("with the gaps %q: complete = %t, want %t", gaps, complete, wantComplete)
		}
	}
}
