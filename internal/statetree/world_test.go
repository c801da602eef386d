package statetree

import "kstate/model"

// These are the fixture's former names, for the tests that still use them.

type world = fixture

const orders, statePath = ordersRow, orders0StatePath

var (
	put, remove, forbid         = setZnode, deleteZnode, denyRead
	observed, queued, onStandby = observeOnly, queueDeletion, resign
	ofLogs, outage, stuck       = logsOnly, failBroker1, stallDeletion
	busy, step                  = makeBusy, beginStep
	textOfPhrases               = formatPhrases
)

func newWorld() *world { return newFixture() }

func (w *world) put(path, data string) { w.putZnode(path, data) }

func (w *world) frozen() *model.Frame { return w.frozenFrame() }

func (w *world) move(tp model.TopicPartition, broker int32, to model.ReplicaState) {
	w.setReplicaState(tp, broker, to)
}

func (w *world) lead(tp model.TopicPartition, leader int32, isr ...int32) {
	w.setLeaderAndISR(tp, leader, isr)
}

func (w *world) after(changes ...change) *world {
	for _, c := range changes {
		c(w)
	}
	return w
}
