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

// troubledTree has six brokers on one machine, of which 4 and 5 are down. Broker 1 is back, and does not lead yet. The
// deletion of logs waits, and one topic has a name that would turn the line around.
func troubledTree() string {
	type znode struct {
		Path      string `json:"path"`
		Data      string `json:"data"`
		Ephemeral bool   `json:"ephemeral,omitempty"`
	}
	znodes := []znode{{"/controller", `{"version":1,"brokerid":2,"timestamp":"1"}`, true}, {"/controller_epoch", "1", false}, {"/admin/delete_topics/logs", "", false}}
	for _, id := range []int{1, 2, 3, 6} {
		znodes = append(znodes, znode{fmt.Sprint("/brokers/ids/", id), fmt.Sprintf(`{"version":4,"host":"localhost","port":909%d,"jmx_port":-1,"timestamp":"1",`+
			`"endpoints":["PLAINTEXT://localhost:909%[1]d"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`, id), true})
	}
	for topic, partitions := range map[string]int32{"events": 72, "logs": 6, "x\u202e": 1} {
		assignment := map[int32][]int32{}
		for n := range partitions {
			replicas := []int32{n%6 + 1, (n+1)%6 + 1}
			isr := model.Without(replicas, []int32{4, 5})
			var leader int32
			switch {
			case len(isr) == 0:
				leader, isr = model.NoLeader, replicas[:1]
			case isr[0] == 1:
				leader = 2
			default:
				leader = isr[0]
			}
			assignment[n] = replicas
			znodes = append(znodes, znode{model.TopicPartitionStatePath(model.TP(topic, n)),
				fmt.Sprintf(`{"version":1,"controller_epoch":1,"leader":%d,"leader_epoch":1,"isr":[%s]}`, leader, model.JoinIDs(isr)), false})
		}
		data, _ := json.Marshal(map[string]any{"version": 1, "partitions": assignment})
		znodes = append(znodes, znode{model.TopicPath(topic), string(data), false})
	}
	text, _ := json.Marshal(map[string]any{"format": 1, "znodes": znodes})
	return string(text)
}

// onTerminal is the output of a command line on a terminal with colours, 80 columns wide.
func onTerminal(in string, args ...string) clitest.Output {
	var out, errs strings.Builder
	code := clitest.Execute(context.Background(), args, strings.NewReader(in), &term.Terminal{Writer: &out, Width: 80, Colors: colorprofile.ANSI256}, &errs)
	return clitest.Output{Code: code, Out: out.String(), Err: errs.String()}
}

var styleSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

func TestOutputAdaptsToTerminalAndPipe(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	for _, c := range []struct {
		args           string
		terminal, pipe []string // in this order
		never          string
	}{
		{"audit",
			[]string{"✗ brokers 4 and 5 are down; 12 partitions are offline", "4 of 6 brokers", "✗ broker 4 is down", "12 in events", "--limit 0 shows all"},
			[]string{"4 of 6 brokers, 3 topics, 79 partitions, 12 of them offline\n", "error    broker 4 is down", "events-63, events-69\n", "2. start broker 5\n"}, "and: "},
		{"check",
			[]string{"✗ brokers 4 and 5 are down; 12 partitions are offline"},
			[]string{"brokers 4 and 5 are down; 12 partitions are offline; "}, "events-3"},
		{"why partition events-3",
			[]string{"✗ events-3 is offline", "Fix: ", "\n          kstate controller move", "Evidence"},
			[]string{"events-3 is offline", "Fix: ", "\n          kstate controller move"}, "it has no leader"},
		{"why topic logs",
			[]string{"✗ Deletion of logs is stuck", "Fix: ", "start broker", "✗ Also: broker 5"},
			[]string{"Deletion of logs is stuck", "Fix: ", "start broker"}, "%!"},
		{"why leadership", []string{"/brokers/topics/events/partitions/18/state", " more: --limit 0 shows all"}, []string{"/brokers/topics/events/partitions/66/state"}, "%!"},
		{"state --limit 37",
			[]string{"✗ 12 partitions offline", "partitions not online: 13, including 1 in topics marked for deletion", "events-9 ", "events-15 ", "logs-3", "brokers: 6", "\n  4 ", "\n  1 "},
			[]string{"12 partitions offline, 24 partitions under-replicated, 2 of 6 brokers down, 1 deletion blocked\n", "why\n", "... and 2 more: --limit 0 shows all"}, "partitions online:"},
		{"elect preview",
			[]string{"! 13 leaders will change. 30 blocked, 36 unchanged. No data loss.", "leaders by broker", "+13", "events-6 ", "2 → 1", "events-12", "... and 3 more: --limit 0 shows all",
				"12 partitions: broker 4 is down"},
			[]string{"13 leaders will change.", "2 -> 1", "events-66", `x\u202e-0`, "12 partitions: broker 4 is down", "events-69\n", "no election needed: 36", "events-71\n"}, "failed to elect"},
		{"failover --limit 3", []string{"✓ a new controller would start", "events-9", "events-15", "... and 10 more"}, []string{"a new controller would start"}, "logs-0"},
		{"migrate check", []string{"✗ The migration would never begin", "✗ Broker 4 is down"}, []string{"error    Broker 4 is down"}, "%!"},
		{"elect run --strategy preferred --topic events --dry-run --limit 5", []string{"expected:", "events-0: ", " more: --limit 0 shows all", "checked:"}, []string{"expected:", "... and 31 more", "checked:"}, "events-66: "},
		{"topics delete --topic events --dry-run", []string{"✗ This will cause data loss.", "! WARNING: ", "nothing was written"}, []string{"\nThis will cause data loss.\n", "\nWARNING: "}, "%!"},
	} {
		args := strings.Fields(c.args + " --tree -")
		terminal, pipe := onTerminal(tree, args...), clitest.KstateWith(t, tree, args...)
		shown := styleSequence.ReplaceAllString(terminal.Out, "")
		if shown == terminal.Out || terminal.Code != pipe.Code {
			t.Errorf("%s: no colours, or exit codes %d and %d: %s", c.args, terminal.Code, pipe.Code, terminal.Err)
		}
		for text, want := range map[string][]string{shown: c.terminal, pipe.Out: c.pipe} {
			if strings.ContainsAny(text, "\x1b\u202e") || strings.Contains(text, c.never) {
				t.Errorf("%s: an escape sequence or %q in\n%s", c.args, c.never, text)
			}
			for rest := text; len(want) > 0; want = want[1:] {
				var found bool
				if _, rest, found = strings.Cut(rest, want[0]); !found {
					t.Errorf("%s: %q is missing or out of order in\n%s", c.args, want[0], text)
					break
				}
			}
		}
		for line := range strings.Lines(shown) {
			if ansi.StringWidth(line) > 80 && !strings.HasPrefix(strings.TrimSpace(line), "kstate ") && !strings.Contains(line, ".sh ") {
				t.Errorf("%s: too wide: %s", c.args, line)
			}
		}
	}
}

// Programs read these, also through a terminal, as with ssh -t.
func TestPromisedFormatsAreUnchangedOnTerminal(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	for _, line := range []string{"state --json", "check --format nagios", "check --format prometheus", "topics list", "topics describe"} {
		args := strings.Fields(line + " --tree -")
		terminal, pipe := onTerminal(tree, args...), clitest.KstateWith(t, tree, args...)
		if line == "topics describe" { // which alone gets colours
			terminal.Out = styleSequence.ReplaceAllString(terminal.Out, "")
		}
		if terminal != pipe || pipe.Out == "" {
			t.Errorf("%s: on a terminal\n%v\nin a pipe\n%v", line, terminal, pipe)
		}
	}
}
