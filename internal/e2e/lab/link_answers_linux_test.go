package lab_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
)

// A bad network between kstate and a cluster must not be mistaken for a problem in the cluster. This
// test reaches a cluster through a proxy (link_linux_test.go) that fails from a random packet on, and
// compares kstate's report with the one it gives over a good network. The report may have no additional
// alarms, and may lack some only if it admits that it is incomplete.
//
// The reports come from audit, check, why and the dashboard (link_reports_linux_test.go).
func TestBadNetworkCausesNoFalseAlarms(t *testing.T) {
	if testing.Short() {
		t.Skip("under the race detector, so many clients at once can make a broker of the lab miss a real timeout")
	}
	t.Parallel()
	healthy := &baselineCluster{name: "healthy", lab: startLab(t)}
	degraded := &baselineCluster{name: "degraded", lab: startLab(t), wantAlarms: true}
	degraded.lab.killBroker(3)
	degraded.lab.AwaitSettled()
	clusters := []*baselineCluster{healthy, degraded}
	recordBaselines(t, clusters)

	const roundsAtOnce = 40     // a round mostly waits
	repeats := rounds.Of(1, 10) // more in a sweep (KSTATE_SWEEP=1)
	subtests := newLimitedSubtestGroup(t, roundsAtOnce)
	for seed, tc := range slices.Repeat(allNetworkCases(), repeats) {
		random := rand.New(rand.NewPCG(78, uint64(seed)))
		fault := networkFault{kind: tc.kind, toBrokers: tc.toBrokers, afterPackets: randomPacketsBeforeFault(random)}
		cluster := clusters[random.IntN(len(clusters))]

		name := fmt.Sprintf("%d %s of %s cluster %+v", seed, tc.reporter.name, cluster.name, fault)
		subtests.start(name, func(t *testing.T) {
			got := tc.reporter.run(t, startProxies(t, cluster.lab, fault))
			compareWithBaseline(t, got, *cluster.baselines[tc.reporter.name])
		})
	}
	subtests.wait()
}

type networkCase struct {
	reporter  healthReporter
	kind      linkFault
	toBrokers bool // otherwise, the connections to ZooKeeper are affected
}

func allNetworkCases() []networkCase {
	var cases []networkCase
	for _, toBrokers := range []bool{false, true} {
		for _, kind := range []linkFault{delays, stalls, cuts, drops} {
			for _, reporter := range healthReporters {
				cases = append(cases, networkCase{reporter: reporter, kind: kind, toBrokers: toBrokers})
			}
		}
	}
	return cases
}

// randomPacketsBeforeFault returns how many packets pass unharmed. Half of the time, none does.
func randomPacketsBeforeFault(random *rand.Rand) int {
	failsFromStart := random.IntN(2) == 0
	packets := random.IntN(70)
	if failsFromStart {
		return 0
	}
	return packets
}

// A baselineCluster is a simulated cluster, and what kstate reports about it over a good network.
type baselineCluster struct {
	name       string
	lab        labCluster
	wantAlarms bool
	baselines  map[string]*healthReport // by the reporter's name
}

// recordBaselines fills in the clusters' baselines, and checks that they are plausible.
func recordBaselines(t *testing.T, clusters []*baselineCluster) {
	subtests := newSubtestGroup(t)
	for _, cluster := range clusters {
		cluster.baselines = map[string]*healthReport{}
		for _, reporter := range healthReporters {
			// The subtests run concurrently, so each fills in an entry that is already in the map.
			baseline := new(healthReport)
			cluster.baselines[reporter.name] = baseline
			subtests.start(reporter.name+" of "+cluster.name+" cluster", func(t *testing.T) {
				*baseline = reporter.run(t, startProxies(t, cluster.lab, networkFault{kind: noFault}))
				checkBaseline(t, *baseline, cluster.wantAlarms)
			})
		}
	}
	subtests.wait()
}

func checkBaseline(t *testing.T, got healthReport, wantAlarms bool) {
	t.Helper()
	if hasAlarms := len(got.alarms) > 0; hasAlarms != wantAlarms {
		t.Errorf("got the alarms %q, want alarms: %v\n%s", got.alarms, wantAlarms, got.output)
	}
	if !wantAlarms && !got.complete {
		t.Errorf("the report is incomplete over a good network:\n%s", got.output)
	}
}

// compareWithBaseline checks that got has no additional alarms, and lacks none if it claims to be complete.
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

	return forwardZooKeeper(zooKeeperLink, cluster.addr())
}

// forwardZooKeeper makes proxy forward to the ZooKeeper at connectString. It returns the proxy's own
// connect string, with the same chroot.
func forwardZooKeeper(proxy *link, connectString string) string {
	hostPort, chroot, _ := strings.Cut(connectString, "/")
	zooKeeperPort := int(netip.MustParseAddrPort(hostPort).Port())
	addr := fmt.Sprint("127.0.0.1:", proxy.forward(zooKeeperPort))
	if chroot != "" {
		addr += "/" + chroot
	}
	return addr
}
