package paste

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Staged returns a copy of a pasted snapshot that is complete enough to start a lab (a simulated
// cluster). It invents the missing details by registering the brokers that appear to be up and
// resetting all epochs. It also returns the brokers whose state is unknown, which it leaves
// stopped. The copy must never be diagnosed or saved as if it were the real cluster.
func Staged(pasted *state.Snapshot) (staged *state.Snapshot, stopped []int32) {
	staged = pasted.Fork()
	staged.Config.Paste = state.Paste{}
	staged.Znodes.Make(model.ControllerEpochPath).Data = []byte("0")
	cluster := state.ClusterOf(pasted)
	for _, b := range cluster.Brokers() {
		switch b.State {
		case model.BrokerUnknown:
			stopped = append(stopped, b.ID)
		case model.BrokerLive:
			registerBroker(staged, &model.Broker{ID: b.ID})
		}
	}
	for t := range cluster.View().Topics() {
		if t.PartitionCount() == 0 {
			staged.Znodes.Remove(model.TopicPath(t.Name))
		}
		for n, p := range t.Partitions() {
			l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: p.Leader(), ISR: p.ISR()}}
			staged.Znodes.Make(model.TopicPartitionStatePath(model.TP(t.Name, n))).Data = model.EncodePartitionState(l)
		}
	}
	return staged, stopped
}
