package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
)

func writeScript(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "mine.kstate")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// Checks the output and exit code of kstate run.
func TestRun(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	for text, want := range map[string]struct {
		code  int
		out   []string
		flags string
	}{
		"brokers 1\ntopic a 1x1\nstart:\nexpect eventually partition a-0 Online\nsay well\nset x y\n": {clitest.ExitError, []string{
			"      move partition a-0 NewPartition -> OnlinePartition", "ok   expect eventually partition a-0 Online", "# well", "FAIL line 6: set x y: x is not a setting", "not played to its end"}, ""},
		"brokers 1\nstart:\nexpect topic a exists\nexpect controller other\nwait idle\nexpect controller active": {clitest.ExitError, []string{
			"FAIL line 3: expect topic a exists: found: absent", "checks: 1 passed, 2 failed"}, ""},
		"brokers 1\nstart:\nwait idle\ncreate topic a 1x1\nexpect eventually leader a-0 1\n": {clitest.ExitOK, []string{
			"> create topic a 1x1", "! topic a created with 1 partition", "checks: 1 passed, 0 failed"}, " --quiet"},
		"brokers 1\nstart:\nwait idle\nsolution:\nkill broker 1": {clitest.ExitOK, []string{"add --solution"}, ""},
		"start:\nkil broker 1":          {clitest.ExitUsage, []string{`mine:2:1: "kil" is not understood: expected cancel, `}, ""},
		"set delete.topic.enable maybe": {clitest.ExitUsage, []string{"delete.topic.enable=maybe: must be true or false"}, ""},
		"brokers 1\nsay x":              {clitest.ExitUsage, []string{"say belongs after start:"}, ""},
	} {
		out, stderr, code := clitest.RunIn(t, "run"+want.flags+" "+writeScript(t, text))
		if code != want.code {
			t.Errorf("%q: exit code %d, want %d: %s", text, code, want.code, stderr)
		}
		for _, w := range want.out {
			if !strings.Contains(out+stderr, w) {
				t.Errorf("%q: %q is not printed:\n%s%s", text, w, out, stderr)
			}
		}
		if want.flags != "" && strings.Contains(out, "move partition") {
			t.Errorf("%q: quiet and yet steps:\n%s", text, out)
		}
	}
}

func TestWrongRuns(t *testing.T) {
	for line, want := range map[string]string{
		"run":                              "which scenario",
		"run no-such-scenario":             "neither a file nor one of the built-in scenarios",
		"lab no-such-scenario":             "neither a file nor one of the built-in scenarios",
		"lab delete-topic rolling-restart": "one scenario at a time",
		"lab delete-topic --brokers 2":     "--brokers: the scenario already describes its cluster",
		"run delete-topic --seed x":        "--seed x",
	} {
		_, stderr, code := clitest.RunIn(t, line)
		if code != clitest.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %s", line, code, stderr)
		}
	}
	if _, stderr, code := clitest.RunIn(t, "run ./no-such-file.kstate"); code != clitest.ExitError || !strings.Contains(stderr, "no-such-file") {
		t.Errorf("a file that is not there: exit code %d, %s", code, stderr)
	}
	for text, want := range map[string]string{
		"brokers 1\nset no.such.setting 1\n":           "mine:2: set: no.such.setting is not a setting",
		"set auto.leader.rebalance.enable maybe\n":     "mine:1: set: auto.leader.rebalance.enable=maybe",
		"topic a 1x3\nbrokers 2\nstart:\n wait idle\n": `mine:1:9: "1x3" is not understood`,
		"": "the text is empty",
	} {
		if _, stderr, code := clitest.RunIn(t, "run "+writeScript(t, text)); code != clitest.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%q: exit code %d, %s, want %s", text, code, stderr, want)
		}
	}
}

func TestTheListOfScenarios(t *testing.T) {
	out, _, code := clitest.RunIn(t, "lab --list")
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if code != clitest.ExitOK || len(lines) != len(script.Names()) {
		t.Fatalf("exit code %d:\n%s", code, out)
	}
	for i, name := range script.Names() {
		s, err := script.Shipped(name)
		if err != nil {
			t.Fatal(err)
		}
		if f := strings.Fields(lines[i]); f[0] != name || !strings.HasSuffix(lines[i], s.Goal) {
			t.Errorf("%s", lines[i])
		}
	}
}

func TestAHeadlessLabEndsIfItsSetupFails(t *testing.T) {
	t.Parallel()
	file := writeScript(t, "title t\nbrokers 1\nstart:\n  delete topic nosuch\n")
	clitest.Kstate(t, "lab", file, "--headless").Check(t, clitest.ExitError, "", "the setup of scenario mine has failed at line 4")
}
