package paste

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// Staged returns a copy of a pasted snapshot that is complete enough to start a lab (a simulated
// cluster). It invents the missing details by registering the brokers that appear to be up and
// resetting all epochs. It also returns the brokers whose state is unknown, which it leaves
// stopped. The copy must never be diagnosed or saved as if it were the real cluster.
func Staged(pasted *state.Snapshot) (staged *state.Snapshot, stopped []int32) {
	staged = pasted.Fork()
	staged.Config.Paste = state.Paste{}
	staged.Znodes.Make(znode.ControllerEpochPath).Data = []byte("0")

	cluster := state.ClusterOf(pasted)
	for _, b := range cluster.Brokers() {
		switch b.State {
		case history.BrokerUnknown:
			stopped = append(stopped, b.ID)
		case history.BrokerLive:
			registerBroker(staged, &model.Broker{ID: b.ID})
		}
	}

	for t := range cluster.View().Topics() {
		// The paste may name a topic without showing any of its partitions.
		if t.PartitionCount() == 0 {
			staged.Znodes.Remove(znode.TopicPath(t.Name))
		}

		// Rewrite each partition's state with its epochs set to 0.
		for n, p := range t.Partitions() {
			leadership := model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr: model.LeaderAndIsr{Leader: p.Leader(), ISR: p.ISR()},
			}
			path := znode.TopicPartitionStatePath(model.TP(t.Name, n))
			staged.Znodes.Make(path).Data = znode.EncodePartitionState(leadership)
		}
	}
	return staged, stopped
}
