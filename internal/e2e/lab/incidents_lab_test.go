package lab_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/zkwatch"
)

// labIncident is a lab in which a scenario has caused something that ZooKeeper does not show.
type labIncident struct {
	*labtest.Lab
	t      *testing.T
	prober probe.Prober
}

// causeInLab plays a scenario's start. Its brokers have a listener for clients.
func causeInLab(t *testing.T, text string) *labIncident {
	t.Helper()
	t.Parallel()
	s, err := script.Parse(t.Name(), "listener CLIENT\n"+text)
	if err != nil {
		t.Fatal(err)
	}
	x := &labIncident{Lab: labtest.Start(t, lab.Options{}, func(o *app.LabOptions) { o.Scenario = s }), t: t,
		prober: probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Pause: time.Millisecond}}
	f := x.Await("the incident is there", func(f *model.Frame) bool { return f.Scenario.Ready || f.Scenario.Failed != "" })
	if f.Scenario.Failed != "" {
		t.Fatal(f.Scenario.Failed)
	}
	for _, id := range x.Cluster().Cluster().IDs() {
		e, _ := x.Cluster().Cluster().Broker(id).ClientAddress()
		x.prober.Bootstrap = append(x.prober.Bootstrap, fmt.Sprintf("%s:%d", e.Host, e.Port))
	}
	return x
}

func shippedScenario(name string) string {
	text, _ := script.Text(name)
	return text
}

// ask runs a command on a tree file with the brokers' answers. That way the test can shorten the pause
// between the two looks.
func (x *labIncident) ask(into any, args ...string) clitest.Output {
	x.t.Helper()
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: x.Cluster().Addr()}, Brokers: &x.prober, OnUnasked: func(string) {}}
	snap, err := live.Snapshot(x.t.Context(), source.ControllerZnodes)
	if err != nil {
		x.t.Fatal(err)
	}
	var tree strings.Builder
	if err := state.Write(&tree, snap.File()); err != nil {
		x.t.Fatal(err)
	}
	o := clitest.KstateWith(x.t, tree.String(), append(args, "--json", "--tree", "-")...)
	if err := json.Unmarshal([]byte(o.Out), into); err != nil {
		x.t.Fatalf("%v: %v\n%s", args, err, o.Err)
	}
	return o
}

// expect audits until all facts hold: with so short a pause, a broker that is only slow may be reported.
func (x *labIncident) expect(code int, facts ...string) *clitest.AuditReport {
	x.t.Helper()
	var a *clitest.AuditReport
	var wrong []string
	reached := wait.Within(clitest.Timeout, func() bool {
		a = &clitest.AuditReport{}
		a.Output = x.ask(a, "audit")
		wrong = slices.DeleteFunc(slices.Clone(facts), a.Has)
		return len(wrong) == 0 && a.Output.Code == code
	})
	if !reached {
		x.t.Fatalf("exit code %d, want %d; not so: %q\n%s%s", a.Output.Code, code, wrong, a.Output.Out, a.Output.Err)
	}
	return a
}

// heal gives commands, after which there must be no alarm.
func (x *labIncident) heal(commands ...model.Command) {
	x.t.Helper()
	for _, c := range commands {
		x.Do(c)
	}
	x.expect(clitest.ExitOK, "alarms")
}

type labElection struct {
	Leader     int32
	Unclean    bool
	Furthest   int32
	Lost       int64 `json:"records_lost_at_least"`
	Candidates []struct {
		Broker int32
		End    *int64 `json:"log_end_offset"`
		Stale  bool   `json:"metadata_stale"`
	}
}

// preview is the election of orders-0.
func (x *labIncident) preview(strategy string) labElection {
	x.t.Helper()
	var p struct{ Elections map[string]labElection }
	x.ask(&p, "elect", "preview", "--strategy", strategy, "--topic", "orders")
	return p.Elections["orders-0"]
}
