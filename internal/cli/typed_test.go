package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestRejectedValueGetsShortError(t *testing.T) {
	for args, want := range map[string]string{
		"topics list --topic (?!__).*":     "pass --exclude-internal",
		"topics describe --topic .*(?<!x)": "no lookahead or lookbehind",
		"reassign --dry-run --topic a --partition 0 --replicas 1" + strings.Repeat(",2", 1000):  "--replicas: too large",
		"topics create --dry-run --topic a --replica-assignment 1" + strings.Repeat(":2", 1000): "--replica-assignment: too large",
	} {
		o := clitest.KstateWith(t, "", append(strings.Fields(args), "--tree", "-")...)
		if o.Code != exitUsage || !strings.Contains(o.Err, want) || len(o.Err) > 300 {
			t.Errorf("%.60s: exit code %d, %.400s", args, o.Code, o.Err)
		}
	}
}
