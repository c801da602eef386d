package drill

import "kstate/model"

// This file upgrades brokers. A round that does so begins with all of them on the previous release.

// A software is a broker's release and its inter.broker.protocol.version.
type software struct {
	release, protocol model.InterBrokerProtocol
}

// A leader on the previous release can't parse the fetches of an unpinned follower.
var (
	previousRelease = software{release: model.IBP_2_8_IV1, protocol: model.IBP_2_8_IV1}
	pinnedUpgrade   = software{release: model.IBP_3_9_IV0, protocol: model.IBP_2_8_IV1}
	unpinnedUpgrade = software{release: model.IBP_3_9_IV0, protocol: model.IBP_3_9_IV0}
)

// install stops a simulated broker and replaces its software. The caller starts it again.
func (h *harness) install(id int32, s software) {
	if simulated, ok := h.cluster.(simulatedCluster); ok {
		h.stop(id)
		simulated.install(id, s)
		h.installed[id] = s
		h.disturbed.add(h.brokers...) // the others may be blamed for being too old
	}
}

// restartWith restarts the given brokers with other software, one at a time.
func (h *harness) restartWith(s software, ids ...int32) {
	for _, id := range ids {
		h.install(id, s)
		h.start(id)
		h.settle()
	}
}

// unpinnedBrokers returns the brokers that were upgraded without keeping the previous protocol.
func (h *harness) unpinnedBrokers() (ids []int32) {
	for _, id := range h.brokers {
		if h.installed[id] == unpinnedUpgrade {
			ids = append(ids, id)
		}
	}
	return ids
}
