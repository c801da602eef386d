package admin

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// A Migration holds the facts needed to roll back a migration to KRaft.
type Migration struct {
	Highest  int32    // the highest controller epoch found anywhere
	Hidden   string   // a znode that could hold a higher epoch but denies read access, if any
	Lost     []string // topics that have lost their ID
	Against  string   // why a rollback isn't possible now; empty if it is
	Unasked  bool     // no KRaft controller address is known
	Warnings []string // things the operator must verify
}

// TakeBack plans the rollback of a migration to KRaft. In one transaction, it raises the controller
// epoch above all other epochs and deletes /controller and /migration, so that a broker becomes the
// controller. Steps that aren't needed are skipped. If clean is set, the plan only deletes a
// leftover /migration.
func (p *Planner) TakeBack(m Migration, clean bool) (*Plan, error) {
	d := p.newDraftAllowingKRaft("go back to ZooKeeper mode", "back")
	if clean {
		d.plan.What = "remove what an earlier migration left behind"
	} else {
		d.plan.Risk = model.MayLoseData // what was changed under KRaft may not be in ZooKeeper
	}
	controller, epoch, migration := d.get(model.ControllerPath), d.get(model.ControllerEpochPath), d.get(model.MigrationPath)
	if d.err != nil {
		return nil, d.err
	}
	if m.Hidden != "" && !clean {
		return nil, &ReadError{m.Hidden, model.CodeNoAuth}
	}
	reg, err := model.DecodeControllerRegistration(controller.Path, controller.Data)
	left := !controller.Missing && (err != nil || reg.IsKRaft())
	now, _ := model.DecodeControllerEpoch(epoch.Path, epoch.Data) // 0 if there is none
	highest := max(now, m.Highest)
	raise := left || highest > now
	saw := "none was found"
	if m.Unasked {
		saw += ", but kstate has no controller address to query"
	}
	d.check("no KRaft controller and no broker in KRaft mode is in the way", m.Against == "", "%s", cmp.Or(m.Against, saw))
	if clean {
		d.check("a broker is the controller", !left, "%s", ownerText(controller, reg, err))
		raise = false
	} else {
		d.check("no topic would be emptied", len(m.Lost) == 0, "%s", lostText(m.Lost))
	}
	if _, live := p.Source.(*zkwatch.Conn); live && raise { // a failure later would leave the cluster without a controller
		if why := p.Settings.explainDenial(d.grants(epoch.Path), "write"); why != "" {
			d.check("kstate may write to ZooKeeper", false, "%s", why)
		}
	}
	if raise && highest >= maxEpoch {
		d.check("the controller's epoch can be raised", false, "the highest epoch is %d, and Kafka can't count further. Correct it in %s, %s, %s or the state of a partition", highest, epoch.Path, controller.Path, migration.Path)
	}
	if migration.Missing && !raise && !d.refused() {
		d.plan.Nothing = "there is nothing to roll back"
		if !clean {
			d.awaitBrokersInCharge()
		}
	}
	if d.refused() || d.plan.Nothing != "" {
		return d.finish()
	}
	for _, text := range m.Warnings {
		d.warnOf(lossOfRecords, "%s", text)
	}
	if !clean {
		d.warnOf(lossOfRecords, "anything the KRaft controllers had not yet written to ZooKeeper will be lost, such as the latest topics "+
			"and ISR changes")
	}
	d.plan.Outcome = "This will delete 1 znode, " + model.MigrationPath + "."
	if raise {
		d.plan.Outcome = fmt.Sprintf("This will raise the controller epoch from %d to %d, "+
			"and one of %s will become the controller.", now, highest+1, model.Plural(len(d.brokers()), "broker"))
		d.raiseEpoch(controller, epoch, highest+1)
	}
	if !migration.Missing {
		d.delete(migration)
	}
	if !clean {
		d.addNote("afterwards, restart each broker without zookeeper.metadata.migration.enable or the KRaft controller settings")
		d.addNote("wait a minute before the first restart: a broker that has not heard from the new controller yet takes five minutes to stop")
	}
	return d.finish()
}

// maxEpoch leaves room for kstate and for the next controller, each of which adds 1.
const maxEpoch = math.MaxInt32 - 1

// lostText says why a new controller must not be elected yet.
func lostText(topics []string) string {
	if len(topics) == 0 {
		return "each has its id"
	}
	const shown = 12
	return "these topics have lost their id: " + model.FirstOf(topics, shown, ", ") + ". The next controller would generate one, and the " +
		"brokers would refuse to serve the topic. Write the old id back first, as topic_id in the znode below " + model.TopicsPath + ": kafka-topics.sh --describe shows it"
}

func ownerText(z model.Znode, reg model.ControllerRegistration, err error) string {
	switch {
	case z.Missing:
		return "there is no controller at the moment"
	case err != nil:
		return fmt.Sprintf("%s names no broker; omit --clean", z.Path)
	case reg.IsKRaft():
		return fmt.Sprintf("%s belongs to KRaft controller %d; omit --clean", z.Path, reg.Broker)
	}
	return fmt.Sprintf("it is broker %d", reg.Broker)
}

// raiseEpoch plans that a new controller is elected, with an epoch above this one.
func (d *draft) raiseEpoch(controller, epoch model.Znode, to int32) {
	if epoch.Missing {
		d.create(epoch.Path, model.EncodeControllerEpoch(to))
	} else {
		d.set(epoch, model.EncodeControllerEpoch(to))
	}
	if !controller.Missing {
		d.delete(controller)
	}
	d.followWayBack(to)
}

// followWayBack waits for a controller with an epoch above this one.
func (d *draft) followWayBack(epoch int32) {
	d.plan.Follow = "the cluster until a broker is the controller and every partition has a leader"
	d.plan.Watch = []string{model.TopicsPath}
	d.plan.follower = func() Follower { return &rollbackFollower{epoch: epoch} }
}

// awaitBrokersInCharge is for a way back that may have been written earlier, and has not had its effect yet. Once a
// broker is the controller, nothing tells the cluster from one that was never migrated.
func (d *draft) awaitBrokersInCharge() {
	const anyEpoch = -1
	d.survey(nil, nil)
	switch now := (&rollbackFollower{epoch: anyEpoch}).Poll(d.surveyed, time.Time{}); {
	case now.Blocked:
		d.warn("%s. See: kstate audit", now.Text)
	case now.Result != Done:
		d.plan.Nothing += ", but " + now.Text
		d.followWayBack(anyEpoch)
	}
}

// rollbackFollower is the Follower for a migration rollback. It waits until a broker is the controller
// again and every partition has a leader.
type rollbackFollower struct{ epoch int32 }

func (f *rollbackFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	c, v := s.Controller(), s.View()
	if c.Status != model.ControllerActive || c.Epoch <= f.epoch {
		return Progress{State: "running", Text: "no broker is the controller yet"}
	}
	who := fmt.Sprintf("broker %d is the controller, epoch %d", c.ID, c.Epoch)
	all := v.PartitionCount()
	if led := v.PartitionCounts[model.OnlinePartition]; led < all {
		return Progress{State: "running", Blocked: true, Text: fmt.Sprintf("%s; %d of %s have a live leader", who, led, model.Plural(all, "partition"))}
	}
	return Progress{State: "done", Result: Done, Text: who + "; every partition has a leader"}
}
