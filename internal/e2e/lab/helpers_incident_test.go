package lab_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
	"kstate/zkwatch"
)

// An incident is a simulated cluster with a problem that often shows only if kstate queries the
// brokers. A test causes it with a scenario (see docs/scenarios.md), checks what "kstate audit"
// reports, and then undoes it:
//
//	incident := startIncident(t, ordersScenario+"make broker 3 frozen")
//	incident.waitForAudit(clitest.ExitFound, hasFinding("broker-not-answering", fields{"broker": 3}))
//	incident.repair(command.HealBroker{Broker: 3})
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

// waitForAudit repeats "kstate audit" until it has the wanted exit code and meets the conditions. It
// retries because the short pause can make a broker that is merely slow look faulty.
func (in *incident) waitForAudit(wantCode int, conditions ...auditCondition) *clitest.AuditReport {
	in.t.Helper()
	var report *clitest.AuditReport
	var problems []error
	matched := wait.Within(clitest.Timeout, func() bool {
		report = &clitest.AuditReport{}
		report.Output = in.runJSON("audit", report)
		problems = nil
		for _, check := range conditions {
			if err := check(report); err != nil {
				problems = append(problems, err)
			}
		}
		return len(problems) == 0 && report.Output.Code == wantCode
	})
	if !matched {
		in.t.Fatalf("audit: got exit code %d, want %d; unmet conditions: %v\n%s%s",
			report.Output.Code, wantCode, problems, report.Output.Out, report.Output.Err)
	}
	return report
}

// An auditCondition returns an error unless a report meets it.
type auditCondition func(*clitest.AuditReport) error

// fields are some of a finding's JSON fields, by name.
type fields map[string]any

// hasFinding requires exactly one finding of a kind, with the given fields.
func hasFinding(kind string, want fields) auditCondition {
	return func(report *clitest.AuditReport) error {
		finding := report.Only(kind)
		if finding == nil {
			return fmt.Errorf("want exactly one finding of the kind %s", kind)
		}
		for name, value := range want {
			// Compare the text, because decoded JSON has other Go types, such as float64 and []any.
			if fmt.Sprint(finding[name]) != fmt.Sprint(value) {
				return fmt.Errorf("%s: got %s %v, want %v", kind, name, finding[name], value)
			}
		}
		return nil
	}
}

// exactAlarms requires the errors and warnings to be of exactly these kinds, which must be sorted.
func exactAlarms(kinds ...string) auditCondition {
	return func(report *clitest.AuditReport) error {
		if got := report.Alarms(); !slices.Equal(got, kinds) {
			return fmt.Errorf("got the alarms %v, want %v", got, kinds)
		}
		return nil
	}
}

func noAlarms() auditCondition { return exactAlarms() }

// repair sends commands to the lab, and waits until the audit has no errors or warnings.
func (in *incident) repair(commands ...command.Command) {
	in.t.Helper()
	for _, cmd := range commands {
		in.Do(cmd)
	}
	in.waitForAudit(clitest.ExitOK, noAlarms())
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
