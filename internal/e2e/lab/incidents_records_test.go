package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// ordersOnTwo begins a scenario in which a follower soon leaves the ISR.
const ordersOnTwo = `lag 200ms
topic orders assignment 1,2
start:
  expect eventually writable orders-0
  produce 100 to orders-0
`

func (x *labIncident) broker(id int32) *broker.Broker { return x.Cluster().Cluster().Broker(id) }

func TestIncidentUnreachableLeader(t *testing.T) {
	x := causeInLab(t, ordersOnTwo+"wait idle")
	x.broker(2).CutFromLeader(1, true)
	x.Do(model.Produce{TopicPartition: orders0, Records: 5, Size: 100})
	x.expect(clitest.ExitFound, "follower-not-fetching brokers=[2,1] partitions=[orders-0]")
	x.broker(2).CutFromLeader(1, false)
	x.heal()
}

func TestIncidentLeaderWithoutController(t *testing.T) {
	x := causeInLab(t, ordersOnTwo+`make broker 2 lagging
produce 5 to orders-0
expect eventually isr orders-0 1
wait idle
cut broker 1 from controller
heal broker 2`)
	x.expect(clitest.ExitFound, "isr-not-expanding broker=1 partitions=[orders-0]")
	x.heal(model.HealBroker{Broker: 1})
}

func TestIncidentZombie(t *testing.T) {
	x := causeInLab(t, ordersOnTwo+`wait idle
cut broker 1 from zookeeper
expire session of broker 1
expect eventually leader orders-0 2`)
	if a := x.expect(clitest.ExitFound, "zombie-broker broker=1 partitions=[orders-0]"); strings.Contains(a.Output.Out, "is down") {
		t.Error(a.Output.Out)
	}
	x.heal(model.HealBroker{Broker: 1})
}

func TestIncidentLeaderComesBackEmpty(t *testing.T) {
	for wiped, alarms := range map[bool]string{
		true:  "leader-started-empty partition=orders-0",
		false: "alarms broker-down replica-on-missing-broker under-replicated",
	} {
		t.Run(alarms, func(t *testing.T) {
			x := causeInLab(t, ordersOnTwo+"shut down broker 2\nexpect eventually isr orders-0 1\nkill broker 1\nexpire session of broker 1\nexpect eventually leader orders-0 none")
			if wiped {
				if err := x.broker(1).EraseLogDir(x.broker(1).Dirs()[0].Path); err != nil {
					t.Fatal(err)
				}
			}
			x.Do(model.StartBroker{Broker: 1})
			x.expect(clitest.ExitFound, alarms)
			x.Settled()
			x.Do(model.Produce{TopicPartition: orders0, Records: 500, Size: 100})
			if a := x.expect(clitest.ExitFound, alarms); strings.Contains(a.Output.Out, "save-logs") != wiped {
				t.Error(a.Output.Out)
			}
		})
	}
}

func TestIncidentDivergedLogs(t *testing.T) {
	x := causeInLab(t, `lag 200ms
topic orders assignment 2,3,1
start:
  expect eventually writable orders-0
  produce 100 to orders-0
  make broker 1 lagging
  make broker 3 lagging
  produce 300 to orders-0
  expect eventually isr orders-0 2
  kill broker 2
  expire session of broker 2
  expect eventually leader orders-0 none
  heal broker 1
  heal broker 3
  elect unclean topic orders
  expect eventually isr orders-0 3,1
  wait idle
  produce 200 to orders-0
  make broker 1 lagging
  produce 1 to orders-0
  expect eventually isr orders-0 3
  kill broker 3
  expire session of broker 3
  expect eventually leader orders-0 none
  start broker 2
  wait idle`)
	x.expect(clitest.ExitFound, "broker-down broker=3")
	x.Settled()
	if e := x.preview("unclean"); e.Leader != 2 || e.Furthest != 2 || e.Lost != 200 {
		t.Errorf("%+v", e)
	}
	if a := x.expect(clitest.ExitFound); !strings.Contains(a.Only("offline-partition").Commands(), "--leader 1 ") || !strings.Contains(a.Output.Out, "at least 300") {
		t.Error(a.Output.Out)
	}
}

func TestIncidentZnodeGoesBack(t *testing.T) {
	x := causeInLab(t, ordersOnTwo+`shut down broker 1
expect eventually leader orders-0 2
wait idle
write znode /brokers/topics/orders/partitions/0/state "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":0,\"isr\":[1,2]}"`)
	if a := x.expect(clitest.ExitFound, "zookeeper-rolled-back partitions=[orders-0]"); a.Has("offline-partition") || strings.Contains(a.Output.Out, "controller move") {
		t.Error(a.Output.Out)
	}
}

func TestStoredSymptoms(t *testing.T) {
	clitest.Kstate(t, "audit", "--tree", clitest.Testdata+"format5/tree.json").Check(t, clitest.ExitFound, "if it had records before", "")
}
