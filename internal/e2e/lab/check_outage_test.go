//go:build unix

package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestSeveralBrokersStopTogether(t *testing.T) {
	f := &state.File{Config: state.DefaultConfig()}
	lists := [][]int32{{1, 2, 3}, {2, 4, 3}, {4}}
	for _, z := range append(clitest.ClusterWith(4, 1, 3, func(_, n int) ([]int32, int32) { return lists[n], lists[n][0] }), server.Znode{Path: model.ControllerPath, Data: clitest.RoleHolder()}) {
		ref := model.ParsePath(z.Path)
		if ref.Kind == model.BrokerZnode {
			z.Data = fmt.Appendf(nil, `{"rack":"%c",%s`, "aabc"[ref.Broker-1], z.Data[1:])
		}
		f.Znodes = append(f.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: ref.Kind == model.BrokerZnode || ref.Kind == model.ControllerZnode})
	}
	var tree strings.Builder
	if err := state.Write(&tree, f); err != nil {
		t.Fatal(err)
	}
	const one, two, first = " --override min.insync.replicas=1", " --override min.insync.replicas=2", "orders-of-the-day-0000-0"
	for _, c := range []struct {
		line     string
		code     int
		out, err string
	}{
		{"--if-down 2,1" + one, clitest.ExitOK, "safe to stop brokers 1 and 2", ""},
		{"--if-down-rack a" + one, clitest.ExitOK, "safe to stop brokers 1 and 2", ""},
		{"--if-down-rack a", clitest.ExitUnknown, "", "cannot tell whether it is safe to stop brokers 1 and 2"},
		{"--if-down-rack a" + two, clitest.ExitFound, "Waiting will not help: the other brokers have fewer replicas than min.insync.replicas for " + first, ""},
		{"--if-down-rack a --if-down 3" + one, clitest.ExitFound, "do not stop brokers 1, 2 and 3: 1 partition would go offline: " + first, ""},
		{"--if-down 4" + one, clitest.ExitFound, "Waiting will not help: no other broker has a replica of orders-of-the-day-0000-2", ""},
		{"--if-down 1,2 --format prometheus" + one, clitest.ExitOK, "kstate_may_stop_broker{broker=\"1\"} 1\nkstate_may_stop_broker{broker=\"2\"} 1\n", ""},
		{"--if-down 1,9", clitest.ExitError, "", "there is no broker 9"},
		{"--if-down 1,x", clitest.ExitUsage, "", "must be a non-negative whole number"},
		{"--if-down-rack d", clitest.ExitError, "", "the racks are a, b, c"},
	} {
		clitest.KstateWith(t, tree.String(), append([]string{"check", "--tree", "-"}, strings.Fields(c.line)...)...).Check(t, c.code, c.out, c.err)
	}
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return z.Path == model.BrokerIDPath(2) })
	tree.Reset()
	if err := state.Write(&tree, f); err != nil {
		t.Fatal(err)
	}
	if o := clitest.KstateWith(t, tree.String(), strings.Fields("check --tree - --if-down-rack a"+one)...); !strings.Contains(o.Out, "a broker that is down, so this skips broker 2") {
		t.Errorf("%+v", o)
	}
}
