//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var lastAndNext = regexp.MustCompile(`Last ━ .*\n Next ═ .*`)

// stepTo presses → until the next step begins with a text. It calls unchanged at each pause.
func stepTo(p *clitest.Pane, next string, unchanged func()) {
	p.T.Helper()
	for seen := ""; ; p.Keys("Right") {
		before := seen
		p.Await(2*time.Minute, "another step, on the way to "+next, func(text string) bool {
			if clitest.AwaitsForecast(text) {
				return false
			}
			seen = lastAndNext.FindString(text)
			return seen != "" && seen != before && !strings.Contains(seen, "the controller is idle") && strings.Contains(text, "PAUSED")
		})
		unchanged()
		if strings.Contains(seen, "Next ═  "+next) {
			return
		}
		if strings.Contains(seen, "erases") { // control mode ignores a hurried key there
			time.Sleep(time.Second)
		}
	}
}

// An election of each of Kafka's strategies is stepped, on real brokers with a producer. ZooKeeper has the old leader
// until the step that announces the new one.
func TestRealControlStepsThroughElections(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Hold: true, BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "18000"}})
	p := clitest.OpenPane(t, 80, 24, "control", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+clitest.FreePort(t), "--dead-man", "120",
		"--audit-log", filepath.Join(t.TempDir(), "audit.log"), "--override", "auto.leader.rebalance.enable=false")
	p.Await(time.Minute, "that it is the controller", clitest.Holding("kstate epoch"))
	c.StartAll()
	c.CreateTopic("orders", [][]int32{{1, 2, 3}}, nil)
	stop := produceUntilStopped(t, c, "orders")
	tp := model.TP("orders", 0)
	elected := func(strategy string, was, is int32, why string) {
		t.Helper()
		stepTo(p, fmt.Sprintf("Elect broker %d for orders-0 (strategy: %s)", is, strategy), func() {
			if leader := stateInZooKeeper(t, c, tp).Leader; leader != was {
				t.Fatalf("%s: broker %d leads before the announced step", strategy, leader)
			}
		})
		p.Await(clitest.Timeout, "the reasons", clitest.Holding("Election for orders-0", why))
		screen, _ := p.Capture()
		t.Logf("%s:\n%s", strategy, screen)
		p.Follow([][]string{{"Right", "Last ━  Elected"}})
		if leader := stateInZooKeeper(t, c, tp).Leader; leader != is {
			t.Fatalf("%s: broker %d leads after the step", strategy, leader)
		}
		p.Follow([][]string{{"Space", "RUNNING"}})
	}

	p.Follow([][]string{{"4", "[4 Step]"}, {"Space", "PAUSED"}})
	c.KillBroker(1)
	elected("offline", 1, 2, "broker 1  down")

	c.StartBroker(1)
	c.WaitBrokers(1, 2, 3)
	wait.For(t, "broker 1 in sync", func() bool { return len(stateInZooKeeper(t, c, tp).ISR) == 3 })
	p.Follow([][]string{{"V", "Elect leaders"}, {"1", "1 leader will change", "p plan"}, {"s", "Next ═  Elect"}})
	elected("preferred", 2, 1, "broker 2  incumbent leader")

	p.Follow([][]string{{"Space", "PAUSED"}})
	broker, err := os.FindProcess(c.PID(1))
	if err == nil {
		err = broker.Signal(syscall.SIGTERM) // TermBroker would wait for the paused controller
	}
	if err != nil {
		t.Fatal(err)
	}
	elected("controlled shutdown", 1, 2, "broker 1  shutting down")
	c.WaitBrokerExit(1)

	p.Follow([][]string{{"Space", "PAUSED"}})
	c.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[3]}]}`)
	elected("reassignment", 2, 3, "not a reassignment target")
	stop()
}
