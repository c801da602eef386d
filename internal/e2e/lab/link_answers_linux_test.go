package lab_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// way is the links from kstate to a lab, one of which has a fault.
type way struct {
	fault     linkFault
	toBrokers bool // that one; otherwise the one to ZooKeeper
	after     int  // packets
}

// open returns the address of ZooKeeper behind the links.
func (w way) open(t *testing.T, d *labtest.Lab) string {
	zooKeeper, brokers := newLink(t, w.fault, w.after), newLink(t, noFault, 0)
	if w.toBrokers {
		zooKeeper, brokers = brokers, zooKeeper
	}
	ports := map[int]int{}
	for _, b := range d.Frame().View.Brokers() {
		ports[int(b.Endpoints[0].Port)] = 0
	}
	zooKeeper.edit = func(packet []byte) { replacePorts(packet, ports) }
	brokers.edit = zooKeeper.edit
	for port := range ports {
		ports[port] = brokers.forward(port)
	}
	if w.toBrokers && w.after == 0 {
		brokers.count() // the fault is there before the first connection
	}
	server, chroot, _ := strings.Cut(d.Cluster().Addr(), "/")
	return "127.0.0.1:" + strconv.Itoa(zooKeeper.forward(int(netip.MustParseAddrPort(server).Port()))) + strings.TrimSuffix("/"+chroot, "/")
}

// claims are what an answer says is wrong. complete is false if it admits that it may have missed something.
type claims struct {
	alarms   []string
	complete bool
	text     string
}

// askers each ask one question through the ZooKeeper address that they get.
var askers = map[string]func(t *testing.T, zooKeeper string) claims{
	"audit":     askByCommand("audit", "--json"),
	"check":     askByCommand("check", "--json"),
	"why":       askByCommand("why", "topic", "orders", "--json"),
	"dashboard": askDashboard,
}

func askByCommand(args ...string) func(*testing.T, string) claims {
	return func(t *testing.T, zooKeeper string) claims {
		o := clitest.Kstate(t, slices.Concat(args, []string{"--ask-brokers", "--zookeeper", zooKeeper, "--zookeeper-timeout", "4s"})...)
		c := claims{complete: o.Code != clitest.ExitUnknown, text: fmt.Sprintf("exit code %d\n%s%s", o.Code, o.Out, o.Err)}
		if o.Code == clitest.ExitError || o.Code == clitest.ExitUsage {
			t.Errorf("the way is taken for an error: %s", c.text)
		}
		for _, answer := range clitest.JSONValues[struct {
			Problems, Causes []model.Finding
			NotKnown         []any `json:"not_known"`
			Complete         *bool
			Findings         map[string]int // of check, by severity
		}](t, o.Out) {
			for _, f := range slices.Concat(answer.Problems, answer.Causes) {
				if f.Severity != model.SeverityInfo {
					c.alarms = append(c.alarms, f.Kind+" "+f.Partition)
				}
			}
			for severity, n := range answer.Findings {
				for i := range n {
					c.alarms = append(c.alarms, fmt.Sprint(severity, " ", i+1))
				}
			}
			c.complete = c.complete && len(answer.NotKnown) == 0 && (answer.Complete == nil || *answer.Complete)
		}
		return c
	}
}

// askDashboard has every alarm that the dashboard shows within a while, and is complete if its last screen is.
func askDashboard(t *testing.T, zooKeeper string) (c claims) {
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Second)
	defer cancel()
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: zooKeeper, Gate: zkwatch.ReadOnly(), SessionTimeout: 4 * time.Second})
	if err != nil {
		return claims{text: err.Error()}
	}
	defer conn.Close()
	prober := &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Clock: clock.New()} // as the command line makes it
	poller := analysis.NewPoller(prober, time.Second, true)
	app.Observe(ctx, app.ObserveOptions{Conn: conn, Poller: poller}, func(s app.Screen) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case f, open := <-s.Frames:
				if !open {
					c.complete = false
					return nil
				}
				a := f.Attention
				c.complete = f.Connection.Connected && a != nil && a.Unknown == "" && a.Brokers != nil && a.Gaps == nil
				for concern := range a.All {
					if concern.Severity != model.SeverityInfo && !slices.Contains(c.alarms, concern.Kind) {
						c.alarms = append(c.alarms, concern.Kind)
						c.text += concern.Text + "\n"
					}
				}
			}
		}
	})
	return c
}

// A link before a lab delays, stalls, cuts or drops from a random packet on. Each answer is that of the good link, or
// says less.
func TestABadLinkOnlySaysLess(t *testing.T) {
	if testing.Short() {
		t.Skip("under the race detector, so many clients at once can make a broker of the lab miss a real timeout")
	}
	t.Parallel()
	healthy, broken := labtest.Start(t, lab.Options{Brokers: 3}), labtest.Start(t, lab.Options{Brokers: 3})
	healthy.Up()
	broken.Up()
	broken.Cut(3)
	broken.Settled()

	var running sync.WaitGroup
	slots := make(chan struct{}, 40) // a round mostly waits
	start := func(name string, round func(*testing.T)) {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(name, round)
		})
	}
	names := []string{"audit", "check", "why", "dashboard"}
	labs := []*labtest.Lab{healthy, broken}
	var good [2][4]claims
	for i, d := range labs {
		for j, name := range names {
			start(fmt.Sprint(name, " of lab ", i), func(t *testing.T) {
				good[i][j] = askers[name](t, way{fault: noFault}.open(t, d))
				if c := good[i][j]; (c.alarms == nil) != (d == healthy) || (d == healthy && !c.complete) {
					t.Errorf("through a good link: %+v", c)
				}
			})
		}
	}
	running.Wait()

	faults := []linkFault{delays, stalls, cuts, drops}
	for seed := range rounds.Of(32, 320) {
		random := rand.New(rand.NewPCG(78, uint64(seed)))
		w := way{fault: faults[seed/4%4], toBrokers: seed/16%2 == 1, after: random.IntN(2) * random.IntN(70)}
		i, j := random.IntN(len(labs)), seed%len(names)
		start(fmt.Sprintf("%d %s of lab %d %+v", seed, names[j], i, w), func(t *testing.T) {
			got, want := askers[names[j]](t, w.open(t, labs[i])), good[i][j]
			if more := without(got.alarms, want.alarms); more != nil {
				t.Errorf("the cluster is blamed for %q:\n%s", more, got.text)
			}
			if missed := without(want.alarms, got.alarms); missed != nil && got.complete {
				t.Errorf("%q is missed in silence:\n%s", missed, got.text)
			}
		})
	}
	running.Wait()
}

func without(all, some []string) (rest []string) {
	for _, s := range all {
		if !slices.Contains(some, s) {
			rest = append(rest, s)
		}
	}
	return rest
}
