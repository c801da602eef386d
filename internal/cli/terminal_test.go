package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
	"kstate/model"
)

// On a terminal, kstate uses colors and symbols, wraps its lines and shortens long lists. In a pipe it
// prints plain text. These tests run each command both ways on troubledTree.

// runOnTerminal runs a command line on a color terminal of 80 columns.
func runOnTerminal(stdin string, args ...string) clitest.Output {
	var stdout, stderr strings.Builder
	terminal := &term.Terminal{Writer: &stdout, Width: 80, Colors: colorprofile.ANSI256}
	code := clitest.Execute(context.Background(), args, strings.NewReader(stdin), terminal, &stderr)
	return clitest.Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

var styleSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

func TestOutputAdaptsToTerminalAndPipe(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	tests := []struct {
		line                       string
		wantOnTerminal, wantInPipe []string // phrases, in this order
		wantInNeither              string   // a phrase; "%!" is what a broken format string prints
	}{
		{
			line: "audit",
			wantOnTerminal: []string{
				"✗ brokers 4 and 5 are down; 12 partitions are offline",
				"4 of 6 brokers",
				"✗ broker 4 is down",
				"12 in events",
				"--limit 0 shows all",
			},
			wantInPipe: []string{
				"4 of 6 brokers, 3 topics, 79 partitions, 12 of them offline\n",
				"error    broker 4 is down",
				"events-63, events-69\n",
				"2. start broker 5\n",
			},
			wantInNeither: "and: ",
		},
		{
			line:           "check",
			wantOnTerminal: []string{"✗ brokers 4 and 5 are down; 12 partitions are offline"},
			wantInPipe:     []string{"brokers 4 and 5 are down; 12 partitions are offline; "},
			wantInNeither:  "events-3",
		},
		{
			line: "why partition events-3",
			wantOnTerminal: []string{
				"✗ events-3 is offline",
				"Fix: ",
				"\n          kstate controller move",
				"Evidence",
			},
			wantInPipe:    []string{"events-3 is offline", "Fix: ", "\n          kstate controller move"},
			wantInNeither: "it has no leader",
		},
		{
			line:           "why topic logs",
			wantOnTerminal: []string{"✗ Deletion of logs is stuck", "Fix: ", "start broker", "✗ Also: broker 5"},
			wantInPipe:     []string{"Deletion of logs is stuck", "Fix: ", "start broker"},
			wantInNeither:  "%!",
		},
		{
			line:           "why leadership",
			wantOnTerminal: []string{"/brokers/topics/events/partitions/18/state", " more: --limit 0 shows all"},
			wantInPipe:     []string{"/brokers/topics/events/partitions/66/state"},
			wantInNeither:  "%!",
		},
		{
			line: "state --limit 37",
			wantOnTerminal: []string{
				"✗ 12 partitions offline",
				"partitions not online: 13, including 1 in topics marked for deletion",
				"events-9 ",
				"events-15 ",
				"logs-3",
				"brokers: 6",
				"\n  4 ",
				"\n  1 ",
			},
			wantInPipe: []string{
				"12 partitions offline, 24 partitions under-replicated, 2 of 6 brokers down, 1 deletion blocked\n",
				"why\n",
				"... and 2 more: --limit 0 shows all",
			},
			wantInNeither: "partitions online:",
		},
		{
			line: "elect preview",
			wantOnTerminal: []string{
				"! 13 leaders will change. 30 blocked, 36 unchanged. No data loss.",
				"leaders by broker",
				"+13",
				"events-6 ",
				"2 → 1",
				"events-12",
				"... and 3 more: --limit 0 shows all",
				"12 partitions: broker 4 is down",
			},
			wantInPipe: []string{
				"13 leaders will change.",
				"2 -> 1",
				"events-66",
				`x\u202e-0`,
				"12 partitions: broker 4 is down",
				"events-69\n",
				"no election needed: 36",
				"events-71\n",
			},
			wantInNeither: "failed to elect",
		},
		{
			line:           "failover --limit 3",
			wantOnTerminal: []string{"✓ a new controller would start", "events-9", "events-15", "... and 10 more"},
			wantInPipe:     []string{"a new controller would start"},
			wantInNeither:  "logs-0",
		},
		{
			line:           "migrate check",
			wantOnTerminal: []string{"✗ The migration would never begin", "✗ Broker 4 is down"},
			wantInPipe:     []string{"error    Broker 4 is down"},
			wantInNeither:  "%!",
		},
		{
			line:           "elect run --strategy preferred --topic events --dry-run --limit 5",
			wantOnTerminal: []string{"expected:", "events-0: ", " more: --limit 0 shows all", "checked:"},
			wantInPipe:     []string{"expected:", "... and 31 more", "checked:"},
			wantInNeither:  "events-66: ",
		},
		{
			line:           "topics delete --topic events --dry-run",
			wantOnTerminal: []string{"✗ This will cause data loss.", "! WARNING: ", "nothing was written"},
			wantInPipe:     []string{"\nThis will cause data loss.\n", "\nWARNING: "},
			wantInNeither:  "%!",
		},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			args := strings.Fields(tt.line + " --tree -")
			terminal := runOnTerminal(tree, args...)
			pipe := clitest.KstateWithInput(t, tree, args...)

			unstyled := styleSequence.ReplaceAllString(terminal.Out, "")
			if unstyled == terminal.Out {
				t.Errorf("got no colors on the terminal; stderr: %s", terminal.Err)
			}
			if terminal.Code != pipe.Code {
				t.Errorf("got exit code %d on the terminal, want %d as in a pipe", terminal.Code, pipe.Code)
			}
			checkPhrasesInOrder(t, unstyled, tt.wantOnTerminal)
			checkPhrasesInOrder(t, pipe.Out, tt.wantInPipe)
			checkOmits(t, "the terminal's output", unstyled, "\x1b", "\u202e", tt.wantInNeither)
			checkOmits(t, "the piped output", pipe.Out, "\x1b", "\u202e", tt.wantInNeither)

			// Commands are not wrapped, so that they can be copied.
			for line := range strings.Lines(unstyled) {
				isCommand := strings.HasPrefix(strings.TrimSpace(line), "kstate ") || strings.Contains(line, ".sh ")
				if ansi.StringWidth(line) > 80 && !isCommand {
					t.Errorf("got a line wider than 80 columns: %s", line)
				}
			}
		})
	}
}

func checkPhrasesInOrder(t *testing.T, text string, phrases []string) {
	t.Helper()
	rest := text
	for _, phrase := range phrases {
		_, after, found := strings.Cut(rest, phrase)
		if !found {
			t.Errorf("%q is missing or out of order in:\n%s", phrase, text)
			return
		}
		rest = after
	}
}

// Programs read these formats, sometimes through a terminal, as with ssh -t.
func TestPromisedFormatsAreUnchangedOnTerminal(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	lines := []string{"state --json", "check --format nagios", "check --format prometheus", "topics list", "topics describe"}
	for _, line := range lines {
		args := strings.Fields(line + " --tree -")
		terminal := runOnTerminal(tree, args...)
		pipe := clitest.KstateWithInput(t, tree, args...)

		if line == "topics describe" { // the only one that gets colors
			terminal.Out = styleSequence.ReplaceAllString(terminal.Out, "")
		}
		if terminal != pipe || pipe.Out == "" {
			t.Errorf("%s: on a terminal\n%v\nin a pipe\n%v", line, terminal, pipe)
		}
	}
}

// troubledTree returns the text of a tree file with several problems at once:
//   - Of six brokers on one machine, 4 and 5 are down.
//   - Broker 1 is back in sync, but doesn't lead any partition yet.
//   - The deletion of the topic logs is stuck.
//   - One topic's name contains a right-to-left override.
func troubledTree() string {
	const (
		registration = `{"version":4,"host":"localhost","port":909%d,"jmx_port":-1,"timestamp":"1",` +
			`"endpoints":["PLAINTEXT://localhost:909%[1]d"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`
		partitionState = `{"version":1,"controller_epoch":1,"leader":%d,"leader_epoch":1,"isr":[%s]}`
	)
	var tree rawTree
	tree.addEphemeral("/controller", `{"version":1,"brokerid":2,"timestamp":"1"}`)
	tree.add("/controller_epoch", "1")
	tree.add("/admin/delete_topics/logs", "")
	for _, id := range []int32{1, 2, 3, 6} {
		tree.addEphemeral(model.BrokerIDPath(id), fmt.Sprintf(registration, id))
	}

	for topic, partitions := range map[string]int32{"events": 72, "logs": 6, "x\u202e": 1} {
		assignment := map[int32][]int32{}
		for n := range partitions {
			replicas := []int32{n%6 + 1, (n+1)%6 + 1}
			isr := model.Without(replicas, []int32{4, 5})
			var leader int32
			switch {
			case len(isr) == 0:
				leader = model.NoLeader
				isr = replicas[:1]
			case isr[0] == 1: // broker 2 took over while broker 1 was away
				leader = 2
			default:
				leader = isr[0]
			}
			assignment[n] = replicas
			path := model.TopicPartitionStatePath(model.TP(topic, n))
			tree.add(path, fmt.Sprintf(partitionState, leader, model.JoinIDs(isr)))
		}
		data, _ := json.Marshal(map[string]any{"version": 1, "partitions": assignment})
		tree.add(model.TopicPath(topic), string(data))
	}
	return tree.encode()
}
