package lab_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// A bad network between kstate and a cluster must not be mistaken for a problem in the cluster. This
// test reaches a cluster through a proxy (link_linux_test.go) that fails from a random packet on, and
// compares kstate's report with the one it gives over a good network. The report may have no additional
// alarms, and may lack some only if it admits that it is incomplete.
func TestBadNetworkCausesNoFalseAlarms(t *testing.T) {
	if testing.Short() {
		t.Skip("under the race detector, so many clients at once can make a broker of the lab miss a real timeout")
	}
	t.Parallel()
	healthy := startLab(t)
	degraded := startLab(t)
	degraded.killBroker(3)
	degraded.AwaitSettled()
	clusters := []*struct {
		name       string
		lab        labCluster
		wantAlarms bool
		baselines  [len(healthReporters)]healthReport // the reports over a good network
	}{
		{name: "healthy", lab: healthy},
		{name: "degraded", lab: degraded, wantAlarms: true},
	}

	// Get a baseline from each reporter for each cluster.
	var running sync.WaitGroup
	for _, cluster := range clusters {
		for i, reporter := range healthReporters {
			startSubtest(t, &running, reporter.name+" of "+cluster.name+" cluster", func(t *testing.T) {
				got := reporter.run(t, startProxies(t, cluster.lab, networkFault{kind: noFault}))
				if hasAlarms := len(got.alarms) > 0; hasAlarms != cluster.wantAlarms {
					t.Errorf("got the alarms %q, want alarms: %v\n%s", got.alarms, cluster.wantAlarms, got.output)
				}
				if !cluster.wantAlarms && !got.complete {
					t.Errorf("the report is incomplete over a good network:\n%s", got.output)
				}
				cluster.baselines[i] = got
			})
		}
	}
	running.Wait()

	// Every 32 seeds cover all combinations of reporter, fault and affected connection.
	kinds := []linkFault{delays, stalls, cuts, drops}
	slots := make(chan struct{}, 40) // a round mostly waits, so many can run at once
	for seed := range rounds.Of(32, 320) {
		random := rand.New(rand.NewPCG(78, uint64(seed)))
		fault := networkFault{
			kind:         kinds[seed/4%4],
			toBrokers:    seed/16%2 == 1,
			afterPackets: random.IntN(2) * random.IntN(70), // 0 in half of the rounds
		}
		cluster := clusters[random.IntN(len(clusters))]
		reporterIndex := seed % len(healthReporters)
		reporter := healthReporters[reporterIndex]
		name := fmt.Sprintf("%d %s of %s cluster %+v", seed, reporter.name, cluster.name, fault)

		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(name, func(t *testing.T) {
				got := reporter.run(t, startProxies(t, cluster.lab, fault))
				compareWithBaseline(t, got, cluster.baselines[reporterIndex])
			})
		})
	}
	running.Wait()
}

func compareWithBaseline(t *testing.T, got, baseline healthReport) {
	t.Helper()
	for _, alarm := range got.alarms {
		if !slices.Contains(baseline.alarms, alarm) {
			t.Errorf("false alarm %q:\n%s", alarm, got.output)
		}
	}
	for _, alarm := range baseline.alarms {
		if got.complete && !slices.Contains(got.alarms, alarm) {
			t.Errorf("the report claims to be complete, but lacks the alarm %q:\n%s", alarm, got.output)
		}
	}
}

// A networkFault affects kstate's connections to either ZooKeeper or the brokers.
type networkFault struct {
	kind         linkFault
	toBrokers    bool
	afterPackets int
}

// startProxies puts one proxy in front of ZooKeeper and one in front of the brokers, and returns the
// ZooKeeper connect string that leads through them.
func startProxies(t *testing.T, cluster labCluster, fault networkFault) string {
	var zooKeeperLink, brokerLink *link
	if fault.toBrokers {
		zooKeeperLink = newLink(t, noFault, 0)
		brokerLink = newLink(t, fault.kind, fault.afterPackets)
	} else {
		zooKeeperLink = newLink(t, fault.kind, fault.afterPackets)
		brokerLink = newLink(t, noFault, 0)
	}

	// Registrations and metadata must advertise the proxy's ports in place of the brokers' own.
	proxyPorts := map[int]int{}
	advertiseProxy := func(packet []byte) { replacePorts(packet, proxyPorts) }
	zooKeeperLink.editResponse = advertiseProxy
	brokerLink.editResponse = advertiseProxy
	for _, broker := range cluster.Frame().View.Brokers() {
		port := int(broker.Endpoints[0].Port)
		proxyPorts[port] = brokerLink.forward(port)
	}
	if fault.toBrokers && fault.afterPackets == 0 {
		brokerLink.countPacket() // starts the fault before the first connection
	}

	hostPort, chroot, _ := strings.Cut(cluster.addr(), "/")
	zooKeeperPort := int(netip.MustParseAddrPort(hostPort).Port())
	addr := fmt.Sprint("127.0.0.1:", zooKeeperLink.forward(zooKeeperPort))
	if chroot != "" {
		addr += "/" + chroot
	}
	return addr
}

// A healthReport is what kstate says about a cluster.
type healthReport struct {
	alarms   []string // the errors and warnings
	complete bool     // false if kstate admits that it may have missed something
	output   string   // for failure messages
}

// healthReporters are the ways to ask kstate about the cluster at a ZooKeeper address.
var healthReporters = [...]struct {
	name string
	run  func(t *testing.T, addr string) healthReport
}{
	{"audit", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "audit") }},
	{"check", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "check") }},
	{"why", func(t *testing.T, addr string) healthReport { return reportFromCommand(t, addr, "why topic orders") }},
	{"dashboard", reportFromDashboard},
}

// healthJSON has the relevant JSON fields of audit, check and why.
type healthJSON struct {
	Problems        []model.Finding
	Causes          []model.Finding
	CountBySeverity map[string]int `json:"findings"` // check gives only these counts
	NotKnown        []any          `json:"not_known"`
	Complete        *bool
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
		for _, finding := range slices.Concat(answer.Problems, answer.Causes) {
			if finding.Severity != model.SeverityInfo {
				report.alarms = append(report.alarms, finding.Kind+" "+finding.Partition)
			}
		}
		for severity, count := range answer.CountBySeverity {
			for i := range count {
				report.alarms = append(report.alarms, fmt.Sprint(severity, " ", i+1))
			}
		}
		if len(answer.NotKnown) > 0 || (answer.Complete != nil && !*answer.Complete) {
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
	options := app.ObserveOptions{Conn: conn, Poller: analysis.NewPoller(prober, time.Second, true)}
	var report healthReport
	app.Observe(ctx, options, func(screen app.Screen) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case frame, open := <-screen.Frames:
				if !open {
					report.complete = false
					return nil
				}
				report.addFrame(&frame)
			}
		}
	})
	return report
}

// addFrame adds the alarms on one screen of the dashboard. The last screen decides about completeness.
func (r *healthReport) addFrame(frame *model.Frame) {
	attention := frame.Attention
	r.complete = frame.Connection.Connected && attention != nil &&
		attention.Unknown == "" && attention.Brokers != nil && attention.Gaps == nil
	for concern := range attention.All {
		if concern.Severity != model.SeverityInfo && !slices.Contains(r.alarms, concern.Kind) {
			r.alarms = append(r.alarms, concern.Kind)
			r.output += concern.Text + "\n"
		}
	}
}
