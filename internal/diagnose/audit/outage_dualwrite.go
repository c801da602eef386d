package audit

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// ifDownInDualWrite implements IfDown for a KRaft migration in dual-write mode. A KRaft controller can't be
// simulated, so the prediction uses only the ISRs, which ZooKeeper still has up to date. That is enough,
// because the controller outlives the brokers and elects any remaining in-sync replica.
// Kafka: PartitionChangeBuilder.electAnyLeader.
func (a *Result) ifDownInDualWrite(o *Outage) (*Outage, error) {
	v := a.Cluster.View()
	for _, id := range o.Brokers {
		if v.Hosts(id) == 0 && v.Broker(id) == nil {
			return nil, source.Unknown(fmt.Errorf("cannot tell whether there is a broker %d: it has no replica in ZooKeeper, and brokers in KRaft mode are not registered there", id))
		}
	}
	d := stopByISR(a.Cluster, o.Brokers)
	a.dropIgnored(o, d)
	unstable := a.dropUnstable(d, o.Brokers)
	if o.setVerdict(d); !o.Safe {
		a.noteClients(o, d)
		a.noteHopeless(o, d)
		return o, nil
	}
	if unstable != nil {
		return nil, source.Unknown(fmt.Errorf("cannot tell whether it is safe to stop %s: %s; try again", state.NameBrokers(o.Brokers), unstable))
	}
	a.noteExceptions(o)
	stopOn := func(alt state.Alternative) (*whatif.Difference, error) { return stopByISR(alt.Cluster, o.Brokers), nil }
	if err := cmp.Or(a.unread(o.Brokers, healthNeeds), a.lossIfAssumedWrong(o, stopOn), o.assume(d.Unsure, "")); err != nil {
		return nil, source.Unknown(err)
	}
	return o, nil
}

// stopByISR predicts the effect of stopping brokers without a simulation. It assumes that they
// leave every ISR and that a remaining in-sync replica takes over. If none remains, the partition
// goes offline, unless its topic allows an unclean election.
func stopByISR(s *state.Cluster, brokers []int32) *whatif.Difference {
	v := s.View()
	minISR := s.MinISR()
	d := &whatif.Difference{}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			tp, left := model.TP(t.Name, n), model.Without(p.ISR(), brokers)
			if !p.IsOnline() || len(left) == len(p.ISR()) || v.IsQueued(t.Name) {
				continue
			}
			if len(left) == 0 && mayElectUncleanly(s, tp, brokers) {
				d.Lost = append(d.Lost, tp)
				continue
			}
			if len(left) == 0 {
				d.Offline = append(d.Offline, tp)
				continue
			}
			switch writes := minISR.TakesWritesWith(v, tp, left); {
			case writes.Obstacle == state.TooFewInSync:
				d.Refusing = append(d.Refusing, tp)
			case writes.Missing != nil:
				d.Unsure = append(d.Unsure, whatif.Shrunk{TopicPartition: tp, InSync: len(left), Missing: writes.Missing})
			}
		}
	}
	return d
}

// mayElectUncleanly reports whether tp allows an unclean election, and has a replica that may be up once the given
// brokers have stopped.
func mayElectUncleanly(s *state.Cluster, tp model.TopicPartition, stopped []int32) bool {
	v := s.View()
	mayBeUp := func(id int32) bool { return v.IsLive(id) || !v.ShowsWhoIsDown() }
	hasCandidate := slices.ContainsFunc(model.Without(v.Assignment(tp).Replicas, stopped), mayBeUp)
	return hasCandidate && model.IsOn(s.Setting(model.UncleanSetting, tp.Topic, s.Controller().ID).Value)
}
