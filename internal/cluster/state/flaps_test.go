package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// A broker flaps if it keeps reregistering without having shut down cleanly. The order of events
// shows the difference: in a controlled shutdown, the controller removes the broker from the ISR
// while it is still registered.
func TestFlapsOmitCleanRestarts(t *testing.T) {
	tests := []struct {
		name    string
		restart []brokerEvent // repeated flapLimit times
		want    int           // registrations that count as flapping
	}{
		{"controlled shutdown", []brokerEvent{removedByController, goesDown, registers, rejoinsISR}, 0},
		{"crash", []brokerEvent{goesDown, removedByController, registers, rejoinsISR}, 3},
		{"back before the controller notices", []brokerEvent{goesDown, registers, removedByController, rejoinsISR}, 3},
		{"dies again before it is in sync", []brokerEvent{goesDown, registers, removedByController}, 3},
		{"lags before it crashes", []brokerEvent{removedByLeader, goesDown, registers, rejoinsISR}, 3},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := &trackedCluster{cluster: NewCluster(DefaultConfig())}
			c.apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(`{"partitions":{"0":[2,1]}}`)})
			c.play(registers, rejoinsISR)

			for range flapLimit {
				c.play(tt.restart...)
			}

			checkEqual(t, "registrations of broker 1", c.cluster.Flaps().Registrations[1], tt.want)
		})
	}
}

// A brokerEvent happens to broker 1, a follower of t-0. Broker 2 is the leader throughout.
type brokerEvent int

const (
	registers brokerEvent = iota
	goesDown
	rejoinsISR
	removedByController // from the ISR, which raises the leader epoch
	removedByLeader     // from the ISR, for lagging
)

// A trackedCluster passes each change to a FlapTracker. The zxid also serves as the time.
type trackedCluster struct {
	cluster     *Cluster
	tracker     FlapTracker
	zxid        int64
	leaderEpoch int32
}

// play applies the events, and then updates the cluster's Flaps.
func (c *trackedCluster) play(events ...brokerEvent) {
	const registration = `{"version":2,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"]}`
	for _, event := range events {
		switch event {
		case registers:
			c.apply(model.Znode{Path: znode.BrokerIDPath(1), Data: []byte(registration)})
		case goesDown:
			c.apply(model.Znode{Path: znode.BrokerIDPath(1), Missing: true})
		case rejoinsISR:
			c.setISR(2, 1)
		case removedByController:
			c.leaderEpoch++
			c.setISR(2)
		case removedByLeader:
			c.setISR(2)
		}
	}
	c.tracker.Update(c.cluster, c.zxid)
}

func (c *trackedCluster) setISR(isr ...int32) {
	c.apply(stateZnode{leader: 2, isr: isr, leaderEpoch: c.leaderEpoch}.encode())
}

func (c *trackedCluster) apply(z model.Znode) {
	c.zxid++
	if !z.Missing {
		z.Stat = model.Stat{Czxid: c.zxid, Mzxid: c.zxid, EphemeralOwner: 1}
	}
	c.tracker.NoteZnode(c.cluster, &z, c.zxid)
	c.cluster.Apply(z)
}
