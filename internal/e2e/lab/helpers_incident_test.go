package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/zkwatch"
)

// An incident is a simulated cluster with a problem that often shows only if kstate queries the
// brokers. A test causes it with a scenario (see docs/scenarios.md), checks what "kstate audit"
// reports, and then undoes it:
//
//	incident := startIncident(t, ordersScenario+"make broker 3 frozen")
//	incident.waitForAudit(clitest.ExitFound, "broker-not-answering broker=3")
//	incident.repair(model.HealBroker{Broker: 3})
type incident struct {
	labCluster
	t      *testing.T
	prober probe.Prober // queries the brokers
}

// startIncident runs a scenario's setup on brokers that have an additional listener, CLIENT.
func startIncident(t *testing.T, scenario string) *incident {
	t.Helper()
	cluster := startScenarioLab(t, lab.Options{}, t.Name(), "listener CLIENT\n"+scenario)
	var bootstrap []string
	for _, id := range cluster.brokerIDs() {
		endpoint, _ := cluster.broker(id).ClientAddress()
		bootstrap = append(bootstrap, fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port))
	}
	return &incident{labCluster: cluster, t: t, prober: probe.Prober{
		Bootstrap: bootstrap,
		Channel:   security.Channel{Protocol: security.Plaintext},
		Pause:     time.Millisecond,
	}}
}

// runJSON runs a command with --json and decodes its output into result.
//
// kstate normally queries each broker twice, seconds apart. To shorten that pause, runJSON queries the
// brokers itself, and passes the responses to the command in a tree file.
func (in *incident) runJSON(line string, result any) clitest.Output {
	in.t.Helper()
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: in.addr()}, Brokers: &in.prober, OnUnasked: func(string) {}}
	snap, err := live.Snapshot(in.t.Context(), source.ControllerZnodes)
	if err != nil {
		in.t.Fatal(err)
	}

	out := runKstateWithInput(in.t, encodeTree(in.t, snap.File()), line+" --json --tree -")
	mustDecodeJSON(in.t, out, result)
	return out
}

// waitForAudit repeats "kstate audit" until it has the wanted exit code and findings. It retries because
// the short pause can make a broker that is merely slow look faulty.
//
// A finding is written as its kind and some of its JSON fields, as in "stray-replica broker=3", and must
// be the only one of that kind. Other findings may be present, unless exactAlarms rules them out.
func (in *incident) waitForAudit(wantCode int, wantFindings ...string) *clitest.AuditReport {
	in.t.Helper()
	var report *clitest.AuditReport
	var missing []string
	matched := wait.Within(clitest.Timeout, func() bool {
		report = &clitest.AuditReport{}
		report.Output = in.runJSON("audit", report)
		missing = slices.DeleteFunc(slices.Clone(wantFindings), report.Has)
		return len(missing) == 0 && report.Output.Code == wantCode
	})
	if !matched {
		in.t.Fatalf("audit: got exit code %d, want %d; missing findings: %q\n%s%s",
			report.Output.Code, wantCode, missing, report.Output.Out, report.Output.Err)
	}
	return report
}

// exactAlarms returns an argument for waitForAudit that requires the report's errors and warnings to
// be of exactly these kinds, which must be sorted.
func exactAlarms(kinds ...string) string {
	return "alarms " + strings.Join(kinds, " ")
}

// repair sends commands to the lab, and waits until the audit has no errors or warnings.
func (in *incident) repair(commands ...model.Command) {
	in.t.Helper()
	for _, command := range commands {
		in.Do(command)
	}
	in.waitForAudit(clitest.ExitOK, exactAlarms())
}

// An electionPreview is the output of "kstate elect preview --json" for one partition.
type electionPreview struct {
	Leader      int32
	Unclean     bool
	LongestLog  int32 `json:"furthest"` // a broker ID
	RecordsLost int64 `json:"records_lost_at_least"`
	Candidates  []struct {
		Broker        int32
		LogEndOffset  *int64 `json:"log_end_offset"`
		MetadataStale bool   `json:"metadata_stale"`
	}
}

// previewElection previews an election for orders-0.
func (in *incident) previewElection(strategy string) electionPreview {
	in.t.Helper()
	var result struct{ Elections map[string]electionPreview }
	in.runJSON("elect preview --topic orders --strategy "+strategy, &result)
	return result.Elections["orders-0"]
}
