package cli

import (
	"strings"
	"testing"
)

// These tests check what kstate prints for a command line that it can't accept.

func TestInvalidCommandLineIsUsageError(t *testing.T) {
	tests := []struct{ line, wantStderr string }{
		// Unknown or incomplete commands.
		{"nonsense", `"nonsense" is not a command`},
		{"stat --tree a", `"stat" is not a command; did you mean kstate state --tree a?`},
		{"topics lst", `"topics lst" is not a command; did you mean kstate topics list?`},
		{"topics nonsense", "Choose one of topics list, topics describe, topics create"},
		{"--zookeeper h:1", "needs a command, such as audit"},
		{"topics", "one of topics list, topics describe, topics create, topics alter, topics delete"},
		{"help nonsense", `"nonsense" is not a command`},

		// Missing or conflicting inputs.
		{"state", "which cluster? Pass --zookeeper, --tree or --zookeeper-data"},
		{"state --tree a --zookeeper b:1", "pass only one of --zookeeper, --tree and --zookeeper-data"},
		{"state --tree a --at 03:12", "--at and --chroot need --zookeeper-data"},
		{"state --zookeeper-data a --chroot b", "--chroot b: not a path"},
		{"replay", "which recording?"},

		// Malformed flags.
		{"state --tree", "--tree needs a value: FILE"},
		{"state --tree --json", "--tree needs a value: FILE"},
		{"state --tree a --tree b", "--tree was specified twice"},
		{"state --tree=", "--tree needs a value: FILE"},
		{"state --json=yes --tree a", "--json takes no value"},

		// Invalid numbers and durations.
		{"state --tree a --limit -1", "must be a whole number of at least 0"},
		{"state --zookeeper h:1 --read-rate 1.5", "must be a whole number of at least 0"},
		{"state --tree a --limit x", "must be a whole number of at least 0"},
		{"elect preview --tree a --partition 4294967296", "must be a whole number from 0 to 2147483647"},
		{"elect preview --tree a --partition 99999999999999999999", "must be a whole number from 0 to 2147483647"},
		{"control --zookeeper h:1 --id 4294967297", "must be a whole number from 0 to 2147483647"},
		{"state --zookeeper h:1 --zookeeper-timeout 0", "must be at least 100ms"},
		{"state --zookeeper h:1 --zookeeper-timeout 3600001", "must be at most 1h"},
		{"check --tree a --timeout 30", "--timeout 30: needs a unit, as in 30s or 30ms"},
		{"check --tree a --timeout 999", "needs a unit"},
		{"elect run --all --pause 0.5", "needs a unit, as in 0.5s or 0.5ms"},
		{"lab --zookeeper-tick 0.01", "needs a unit, and must be from 50ms to 30m"},
		{"lab --brokers 100000", "must be a whole number from 0 to 200"},
		{"lab --zookeeper-tick 1800001", "must be at most 30m"},
		{"lab --zookeeper-port 65536", "must be a whole number from 0 to 65535"},

		// Other mistakes.
		{"audit --ignore broker-down", "use kstate check --ignore"},
		{"state --tree a extra", `takes no arguments, but got "extra"`},
		{"state -tree a", "state has no flag -tree"},
		{"state --nonsense", "state has no flag --nonsense"},
		{"topics list --topic ( --tree a", "--topic (: not a regular expression (missing closing ))"},
		{"state --zookeeper zk://x", "leave out zk://"},
		{"state --zookeeper h:1 --zookeeper-tls-cert a", "or neither"},
		{"export --tree a", "which file? Pass --out FILE"},
		{"export --out a", "which cluster?"},
		{"completion", "specify one shell"},
		{"completion csh", `"csh" is not one of bash, zsh, fish, powershell`},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			runKstate(t, tt.line).wantExit(exitUsage).wantInStderr(tt.wantStderr)
		})
	}
}

// A usage error must not scroll off the screen, so it names a help command instead of printing the help.
func TestUsageErrorIsShortAndPointsToHelp(t *testing.T) {
	lines := []string{
		"nonsense", "topics", "lab no-such-scenario", "lab --no-such-flag", "run", "control --zookeeper h:1 --id x",
	}
	for _, line := range lines {
		got := runKstate(t, line)
		got.wantExit(exitUsage).wantInStderr("kstate help ")
		if n := strings.Count(got.stderr, "\n"); n > 5 {
			got.errorf("got %d lines on stderr, want at most 5", n)
		}
	}
}

// Each command line is invalid, and contains the password "hush".
func TestUsageErrorsShowNoPassword(t *testing.T) {
	lines := []string{
		"state --zookeper-digest=user:hush --zookeeper h:1",
		"state -zookeeper-digest=user:hush",
		"state --zookeeper-digest user:hush",
		"state --zookeeper h:1 --zookeeper-digest hush",
		"state --zookeeper-digest user:hush --zookeeper-digest user:hush",
		"state --zookeeper user:hush@h:1",
		"admin --zookeeper h:1 --bootstrap-server user:hush@h:1",
		"observe --zookeeper zk://user:hush@h",
		"control --listener h:1 --override zookeeper.connect=user:hush@h",
		"state --zookeeper h:1/a//b --zookeeper-digest user:hush",
		"observe --zookeeper-digest=user:hush extra",
		"-z user:hush@h:1",
		"topics --password hush",
		"lst --password hush",
		"elect drain --override ssl.key.password=open hush",
	}
	for _, line := range lines {
		runKstate(t, line).wantExit(exitUsage).wantNotInOutput("hush")
	}
}

func TestRejectedValueGetsShortError(t *testing.T) {
	tests := []struct{ line, wantStderr string }{
		{"topics list --topic (?!__).*", "pass --exclude-internal"},
		{"topics describe --topic .*(?<!x)", "no lookahead or lookbehind"},
		{"reassign --dry-run --topic a --partition 0 --replicas 1" + strings.Repeat(",2", 1000), "--replicas: too large"},
		{
			"topics create --dry-run --topic a --replica-assignment 1" + strings.Repeat(":2", 1000),
			"--replica-assignment: too large",
		},
	}
	for _, tt := range tests {
		got := runKstate(t, tt.line+" --tree -")
		got.wantExit(exitUsage).wantInStderr(tt.wantStderr)
		if len(got.stderr) > 300 {
			got.errorf("got %d bytes on stderr, want at most 300", len(got.stderr))
		}
	}
}
