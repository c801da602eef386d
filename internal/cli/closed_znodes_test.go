package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// reportWithout is the tree file of a report, in which one znode may not be read.
func reportWithout(t *testing.T, report, path string) string {
	t.Helper()
	f := labtest.LoadTree(t, clitest.TreeFile(t, report))
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return strings.HasPrefix(z.Path+"/", f.Chroot+path+"/") })
	f.Znodes = append(f.Znodes, state.Znode{Path: f.Chroot + path, Error: "NoAuth"})
	var tree strings.Builder
	if err := state.Write(&tree, f); err != nil {
		t.Fatal(err)
	}
	return tree.String()
}

func TestDeniedZnodeIsTreatedAsUnknown(t *testing.T) {
	properties := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(properties, []byte("broker.id=1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const orders, payments = "/brokers/topics/orders", "/brokers/topics/payments"
	for _, c := range []struct {
		report, closed, line string
		code                 int
		says, never          string
	}{
		{"01", orders, "why topic orders", exitUnknown, "authenticate", "write the znode"},
		{"09", model.BrokerIDsPath, "audit", exitFound, "do not restart it without", "log.dirs"},
		{"20", "/config/topics/payments", "audit", exitFound, "start broker 2", "write the settings"},
		{"49", model.BrokerIDPath(7), "state --json", exitOK, `"unknown"`, "unparsable"},
		{"20", payments, "audit", exitUnknown, payments, "has no replicas"},
		{"20", payments, "check --format prometheus", exitUnknown, "kstate_up 0", "offline"},
		{"20", payments, "check --format nagios", exitUnknown, "UNKNOWN", "offline=0"},
		{"20", payments + "/partitions", "check --format prometheus", exitFound, "kstate_check_complete 0", "kstate_partitions{"},
		{"20", payments + "/partitions", "check --format prometheus", exitFound, "kstate_check_complete 0", `"error"} 0`},
		{"20", payments + "/partitions", "check --format nagios", int(nagiosWarning), "offline=U", "=0"},
		{"20", model.ControllerPath, "why partition payments-0", exitFound, "start broker 2", "Fix:"},
		{"20", model.ControllerEpochPath, "why partition payments-0", exitFound, "start broker 2", "cannot change"},
		{"20", model.ControllerPath, "state --json", exitOK, "unknown", "unparsable"},
		{"20", model.BrokerIDsPath, "why broker 1", exitUnknown, "unknown", "is down"},
		{"20", model.DeleteTopicsPath, "failover", exitUnknown, "", "no controller"},
		{"22", model.ConfigBrokersPath, "failover", exitOK, "assuming unclean.leader.election.enable is false (no permission to read /config/brokers", "--properties"},
		{"27", "/brokers/topics/doomed", "audit", exitFound, "election", "stopped working"},
		{"27", "/brokers/topics/doomed/partitions", "audit", exitFound, "election", "delete /admin"},
		{"52", model.ConfigUsersPath, "check", exitOK, "healthy", "unknown"},
		{"52", model.ConfigBrokersPath, "check --if-down 1,2 --properties " + properties, exitUnknown, "", "safe to stop"},
		{"52", model.ConfigBrokersPath, "check --if-down 2 --format prometheus --properties " + properties, exitOK, "kstate_assumptions 1\n", "kstate_up 0"},
	} {
		t.Run(c.report+c.closed, func(t *testing.T) {
			o := clitest.KstateWith(t, reportWithout(t, c.report, c.closed), append(strings.Fields(c.line), "--tree", "-")...)
			o.Check(t, c.code, c.says, "")
			if strings.Contains(o.Out, c.never) {
				t.Errorf("with %s closed, it says %q:\n%s", c.closed, c.never, o.Out)
			}
		})
	}
}
