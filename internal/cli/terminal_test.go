package cli

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
)

// On a terminal, kstate uses colors and symbols, wraps its lines and shortens long lists. In a pipe it
// prints plain text. These tests run each command both ways on troubledTree (troubled_tree_test.go), in which:
//
//   - Of six brokers, 4 and 5 are down.
//   - The topic events has 72 partitions. Every sixth one is offline: events-3, events-9, ... events-69.
//   - Broker 2 leads events-0, events-6, ... events-66, although broker 1 is preferred and in sync.
//   - The deletion of the topic logs is stuck, and logs-3 is offline too.
//   - The name of the topic x\u202e contains a right-to-left override, which kstate must escape.

// runOnTerminal runs a command line on a color terminal of 80 columns.
func runOnTerminal(stdin string, args ...string) clitest.Output {
	var stdout, stderr strings.Builder
	terminal := &term.Terminal{Writer: &stdout, Width: 80, Colors: colorprofile.ANSI256}
	code := clitest.Execute(context.Background(), args, strings.NewReader(stdin), terminal, &stderr)
	return clitest.Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

var styleSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

// neverPrinted must not appear in any output, once the colors are removed.
var neverPrinted = []string{
	"\x1b",   // any other escape sequence
	"\u202e", // the raw right-to-left override
	"%!",     // a broken format string
}

func TestOutputAdaptsToTerminalAndPipe(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	tests := []struct {
		line                       string
		wantOnTerminal, wantInPipe []string // phrases, in this order
		wantInNeither              []string
	}{
		{
			line: "audit",
			wantOnTerminal: []string{
				"✗ brokers 4 and 5 are down; 12 partitions are offline",
				"4 of 6 brokers",
				"✗ broker 4 is down",
				"12 partitions are offline: 12 in events", // counted instead of listed
				"--limit 0 shows all",
			},
			wantInPipe: []string{
				"4 of 6 brokers, 3 topics, 79 partitions, 12 of them offline\n",
				"error    broker 4 is down",
				"events-63, events-69\n", // the end of the whole list
				"2. start broker 5\n",
			},
			wantInNeither: []string{"and: "}, // a finding's consequences are indented, without a label
		},
		{
			line:           "check",
			wantOnTerminal: []string{"✗ brokers 4 and 5 are down; 12 partitions are offline"},
			wantInPipe:     []string{"brokers 4 and 5 are down; 12 partitions are offline; "},
			wantInNeither:  []string{"events-3"}, // the summary names no partition
		},
		{
			line: "why partition events-3",
			wantOnTerminal: []string{
				"✗ events-3 is offline",
				"Fix: ",
				"\n          kstate controller move", // on a line of its own
				"Evidence",
			},
			wantInPipe:    []string{"events-3 is offline", "Fix: ", "\n          kstate controller move"},
			wantInNeither: []string{"it has no leader"}, // "offline" already says so
		},
		{
			line:           "why topic logs",
			wantOnTerminal: []string{"✗ Deletion of logs is stuck", "Fix: ", "start broker", "✗ Also: broker 5"},
			wantInPipe:     []string{"Deletion of logs is stuck", "Fix: ", "start broker"},
		},
		{
			line:           "why leadership", // only the pipe gets the evidence up to the last partition
			wantOnTerminal: []string{"/brokers/topics/events/partitions/18/state", " more: --limit 0 shows all"},
			wantInPipe:     []string{"/brokers/topics/events/partitions/66/state"},
		},
		{
			line: "state --limit 37", // two fewer than the 13 offline and 26 under-replicated partitions
			wantOnTerminal: []string{
				"✗ 12 partitions offline",
				"partitions not online: 13, including 1 in topics marked for deletion",
				"events-9   OfflinePartition",
				"events-15  OfflinePartition", // sorted by number
				"logs-3     OfflinePartition",
				"brokers: 6",
				"\n  4   down", // dead brokers come first
				"\n  1   up",
			},
			wantInPipe: []string{
				"12 partitions offline, 24 partitions under-replicated, 2 of 6 brokers down, 1 deletion blocked\n",
				"leader  isr  replicas  why\n", // the last column is too wide for the terminal
				"... and 2 more: --limit 0 shows all",
			},
			wantInNeither: []string{"partitions online:"}, // healthy partitions are not listed
		},
		{
			line: "elect preview",
			wantOnTerminal: []string{
				"! 13 leaders will change. 30 blocked, 36 unchanged. No data loss.",
				"leaders by broker",
				"1       0          13     +13", // broker 1 gains them all
				"events-6   2 → 1",
				"events-12  2 → 1",
				"... and 3 more: --limit 0 shows all",
				"12 partitions: broker 4 is down",
			},
			wantInPipe: []string{
				"13 leaders will change.",
				"events-0   2 -> 1",
				"events-66  2 -> 1",
				`x\u202e-0  2 -> 1`,
				"12 partitions: broker 4 is down",
				"events-63, events-69\n", // both lists are complete
				"no election needed: 36",
				"events-71\n",
			},
			wantInNeither: []string{"failed to elect"}, // nothing was attempted
		},
		{
			line:           "failover --limit 3",
			wantOnTerminal: []string{"✓ a new controller would start", "events-9", "events-15", "... and 10 more"},
			wantInPipe:     []string{"a new controller would start"},
			wantInNeither:  []string{"logs-0"}, // only offline partitions are listed
		},
		{
			line:           "migrate check",
			wantOnTerminal: []string{"✗ The migration would never begin", "✗ Broker 4 is down"},
			wantInPipe:     []string{"error    Broker 4 is down"},
		},
		{
			line:           "elect run --strategy preferred --topic events --dry-run --limit 5",
			wantOnTerminal: []string{"expected:", "events-0: ", " more: --limit 0 shows all", "checked:"},
			wantInPipe:     []string{"expected:", "... and 31 more", "checked:"},
			wantInNeither:  []string{"events-66: "}, // beyond the limit
		},
		{
			line:           "topics delete --topic events --dry-run",
			wantOnTerminal: []string{"✗ This will cause data loss.", "! WARNING: ", "nothing was written"},
			wantInPipe:     []string{"\nThis will cause data loss.\n", "\nWARNING: "},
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
			unwanted := slices.Concat(neverPrinted, tt.wantInNeither)
			checkOmits(t, "the terminal's output", unstyled, unwanted...)
			checkOmits(t, "the piped output", pipe.Out, unwanted...)
			checkWrappedAt80(t, unstyled)
		})
	}
}

// checkWrappedAt80 checks the width of each line. Commands are exempt, so that they can be copied.
func checkWrappedAt80(t *testing.T, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		isCommand := strings.HasPrefix(strings.TrimSpace(line), "kstate ") || strings.Contains(line, ".sh ")
		if ansi.StringWidth(line) > 80 && !isCommand {
			t.Errorf("got a line wider than 80 columns: %s", line)
		}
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
