package lab_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/util/clock"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// These helpers reduce the output of audit, check, why and the dashboard to a common form, so that
// link_answers_linux_test.go can compare the reports over a good and a bad network.

// A healthReport is what kstate says about a cluster.
type healthReport struct {
	alarms   []string // the errors and warnings
	complete bool     // false if kstate admits that it may have missed something
	output   string   // for failure messages
}

// A healthReporter is a way to ask kstate about the cluster at a ZooKeeper address.
type healthReporter struct {
	name string
	run  func(t *testing.T, addr string) healthReport
}

var healthReporters = []healthReporter{
	{"audit", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "audit") }},
	{"check", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "check") }},
	{"why", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "why topic orders") }},
	{"dashboard", reportFromDashboard},
}

// healthJSON has the relevant JSON fields of audit, check and why.
type healthJSON struct {
	Problems        []finding.Finding
	Causes          []finding.Finding
	CountBySeverity map[string]int `json:"findings"` // check gives only these counts
	NotKnown        []any          `json:"not_known"`
	Complete        *bool
}

func (j healthJSON) admitsGaps() bool {
	saysIncomplete := j.Complete != nil && !*j.Complete
	return saysIncomplete || len(j.NotKnown) > 0
}

// numberedAlarms turns counts into alarms that can be compared with another report's. Two errors become
// "error 1" and "error 2", so that a third shows up as the additional alarm "error 3".
func numberedAlarms(countBySeverity map[string]int) []string {
	var alarms []string
	for severity, count := range countBySeverity {
		for n := 1; n <= count; n++ {
			alarms = append(alarms, fmt.Sprintf("%s %d", severity, n))
		}
	}
	return alarms
}

func reportFromCommand(t *testing.T, addr, line string) healthReport {
	out := runKstate(t, line+" --json --ask-brokers --zookeeper-timeout 4s --zookeeper", addr)
	report := healthReport{
		complete: out.Code != clitest.ExitUnknown,
		output:   fmt.Sprintf("exit code %d\n%s%s", out.Code, out.Out, out.Err),
	}
	if out.Code == clitest.ExitError || out.Code == clitest.ExitUsage {
		t.Errorf("%s treats the network fault as an error: %s", line, report.output)
	}

	for _, answer := range clitest.JSONValues[healthJSON](t, out.Out) {
		for _, f := range slices.Concat(answer.Problems, answer.Causes) {
			if f.Severity != finding.SeverityInfo {
				report.alarms = append(report.alarms, string(f.Kind)+" "+f.Partition)
			}
		}
		report.alarms = append(report.alarms, numberedAlarms(answer.CountBySeverity)...)
		if answer.admitsGaps() {
			report.complete = false
		}
	}
	return report
}

// reportFromDashboard collects every alarm that the dashboard shows within 12 seconds.
func reportFromDashboard(t *testing.T, addr string) healthReport {
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Second)
	defer cancel()
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly(), SessionTimeout: 4 * time.Second})
	if err != nil {
		return healthReport{output: err.Error()}
	}
	defer conn.Close()

	// The prober is configured as the command line would.
	prober := &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Clock: clock.New()}
	const queryBrokers = true
	options := app.ObserveOptions{Conn: conn, Poller: analysis.NewPoller(prober, time.Second, queryBrokers)}
	var report healthReport
	app.Observe(ctx, options, func(screen app.Screen) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case f, open := <-screen.Frames:
				if !open {
					report.complete = false
					return nil
				}
				report.addFrame(&f)
			}
		}
	})
	return report
}

// addFrame adds the alarms on one screen of the dashboard. The last screen decides about completeness.
func (r *healthReport) addFrame(f *frame.Frame) {
	r.complete = showsWholeCluster(f)
	for concern := range f.Attention.All {
		if concern.Severity != finding.SeverityInfo && !slices.Contains(r.alarms, string(concern.Kind)) {
			r.alarms = append(r.alarms, string(concern.Kind))
			r.output += concern.Text + "\n"
		}
	}
}

// showsWholeCluster reports whether a screen of the dashboard claims to have missed nothing.
func showsWholeCluster(f *frame.Frame) bool {
	attention := f.Attention // the "Needs attention" panel
	if !f.Connection.Connected || attention == nil {
		return false
	}
	countsAreReliable := attention.Unknown == ""
	brokersWereQueried := attention.Brokers != nil
	return countsAreReliable && brokersWereQueried && attention.Gaps == nil
}
