package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
)

// These tests cover the commands that take a scenario: a script that sets up a simulated cluster, acts
// on it and checks the results. The language is described in docs/scenarios.md.

// writeScenario writes a scenario file, which kstate's messages will call "mine".
func writeScenario(t *testing.T, text string) string {
	t.Helper()
	return writeTempFile(t, "mine.kstate", text)
}

func TestRunReportsScenarioResult(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	tests := []struct {
		name       string
		flags      string
		scenario   string
		wantCode   int
		wantOutput []string
		unwanted   []string
	}{
		{
			name: "a failed command ends the run",
			scenario: `brokers 1
topic a 1x1
start:
expect eventually partition a-0 Online
say well
set x y
`,
			wantCode: clitest.ExitError,
			wantOutput: []string{
				"      move partition a-0 NewPartition -> OnlinePartition",
				"ok   expect eventually partition a-0 Online",
				"# well",
				"FAIL line 6: set x y: x is not a setting",
				"not played to its end",
			},
		},
		{
			name: "failed checks are counted",
			scenario: `brokers 1
start:
expect topic a exists
expect controller other
wait idle
expect controller active`,
			wantCode:   clitest.ExitError,
			wantOutput: []string{"FAIL line 3: expect topic a exists: found: absent", "checks: 1 passed, 2 failed"},
		},
		{
			name:  "--quiet hides the controller's steps",
			flags: "--quiet",
			scenario: `brokers 1
start:
wait idle
create topic a 1x1
expect eventually leader a-0 1
`,
			wantCode:   clitest.ExitOK,
			wantOutput: []string{"> create topic a 1x1", "! topic a created with 1 partition", "checks: 1 passed, 0 failed"},
			unwanted:   []string{"move partition"},
		},
		{
			name:       "the solution is only offered",
			scenario:   "brokers 1\nstart:\nwait idle\nsolution:\nkill broker 1",
			wantCode:   clitest.ExitOK,
			wantOutput: []string{"add --solution"},
		},
		{
			name:       "misspelled command",
			scenario:   "start:\nkil broker 1",
			wantCode:   clitest.ExitUsage,
			wantOutput: []string{`mine:2:1: "kil" is not understood: expected cancel, `},
		},
		{
			name:       "invalid setting",
			scenario:   "set delete.topic.enable maybe",
			wantCode:   clitest.ExitUsage,
			wantOutput: []string{"delete.topic.enable=maybe: must be true or false"},
		},
		{
			name:       "command before start",
			scenario:   "brokers 1\nsay x",
			wantCode:   clitest.ExitUsage,
			wantOutput: []string{"say belongs after start:"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out := runKstate(t, "run "+tt.flags, writeScenario(t, tt.scenario))

			checkExit(t, out, tt.wantCode)
			checkContains(t, "the output", out.Out+out.Err, tt.wantOutput...)
			checkOmits(t, "stdout", out.Out, tt.unwanted...)
		})
	}
}

func TestScenarioCommandsRejectBadArguments(t *testing.T) {
	tests := []struct {
		line       string
		wantCode   int
		wantStderr string
	}{
		{"run", clitest.ExitUsage, "which scenario"},
		{"run no-such-scenario", clitest.ExitUsage, "neither a file nor one of the built-in scenarios"},
		{"run delete-topic --seed x", clitest.ExitUsage, "--seed x"},
		{"run ./no-such-file.kstate", clitest.ExitError, "no-such-file"},
		{"lab no-such-scenario", clitest.ExitUsage, "neither a file nor one of the built-in scenarios"},
		{"lab delete-topic rolling-restart", clitest.ExitUsage, "one scenario at a time"},
		{"lab delete-topic --brokers 2", clitest.ExitUsage, "--brokers: the scenario already describes its cluster"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			checkStderr(t, runKstate(t, tt.line), tt.wantCode, tt.wantStderr)
		})
	}
}

func TestRunRejectsInvalidSetup(t *testing.T) {
	tests := []struct{ name, scenario, wantStderr string }{
		{"unknown setting", "brokers 1\nset no.such.setting 1\n", "mine:2: set: no.such.setting is not a setting"},
		{"invalid value", "set auto.leader.rebalance.enable maybe\n", "mine:1: set: auto.leader.rebalance.enable=maybe"},
		{"more replicas than brokers", "topic a 1x3\nbrokers 2\nstart:\n wait idle\n", `mine:1:9: "1x3" is not understood`},
		{"empty file", "", "the text is empty"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkStderr(t, runKstate(t, "run", writeScenario(t, tt.scenario)), clitest.ExitUsage, tt.wantStderr)
		})
	}
}

func TestLabListsEachScenarioWithItsGoal(t *testing.T) {
	out := runKstate(t, "lab --list")

	checkExit(t, out, clitest.ExitOK)
	names := script.Names()
	lines := strings.Split(strings.TrimSpace(out.Out), "\n")
	if len(lines) != len(names) {
		t.Fatalf("got %d lines, want %d:\n%s", len(lines), len(names), out.Out)
	}
	for i, name := range names {
		scenario, err := script.Shipped(name)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Fields(lines[i])[0] != name || !strings.HasSuffix(lines[i], scenario.Goal) {
			t.Errorf("got the line %q, want the name %q and the goal %q", lines[i], name, scenario.Goal)
		}
	}
}

func TestHeadlessLabExitsIfSetupFails(t *testing.T) {
	t.Parallel()
	file := writeScenario(t, "title t\nbrokers 1\nstart:\n  delete topic nosuch\n")

	out := runKstate(t, "lab", file, "--headless")

	checkStderr(t, out, clitest.ExitError, "the setup of scenario mine has failed at line 4")
}
