package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// These tests cover brokers that are neither up nor down. In healthyCluster (cluster_test.go), broker 1 is the
// controller and leads t-0, broker 2 leads u-0, and broker 3 follows both.

// withAllBrokersGone removes every registration at once, so no controller has changed a state.
func withAllBrokersGone(c *cluster) {
	c.removeBrokers(1, 2, 3)
	withoutController(c)
}

func withAllBrokersAsZombies(c *cluster) {
	withAllBrokersGone(c)
	c.Brokers = state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{}}
	for id := int32(1); id <= 3; id++ {
		c.Brokers.Symptoms.Zombies = append(c.Brokers.Symptoms.Zombies, state.Zombie{Broker: id, Address: "a:1"})
	}
}

func withBroker3HungAndExpired(c *cluster) {
	c.symptoms().Hung = []state.HungBroker{{Broker: 3, Address: "a:3"}}
	withBroker3Down(c)
}

// withDeletionAwaiting3 leaves t as a deletion does that only broker 3 has not carried out. Its request is gone.
func withDeletionAwaiting3(c *cluster) {
	c.setState("t-0", noLeader, isr(2))
	withLogsOfTDeleted(c)
}

// withBroker3DeafAndInSync leaves broker 3 with its log of t-0, and as the only member of the ISR.
func withBroker3DeafAndInSync(c *cluster) {
	c.setState("t-0", noLeader, isr(3))
	withWrongControllerOn(3)(c)
	withT0DroppedFromMetadata(c)
	c.response(3).Logs["t"] = []state.Log{{Bytes: 100, End: 1}}
}

func TestFirstRemedyFitsTheBrokersCondition(t *testing.T) {
	const rescue = "save-logs [3]; stop [3]; kstate topics delete --cancel --topic t --ask-brokers; start [3]"
	tests := []struct {
		name   string
		change func(*cluster)
		want   string
	}{
		{"dead", withBroker3Down, "start [3]"},
		{"cut off from ZooKeeper", damage[rules.ZombieBroker], "repair-network [3]"},
		{"all cut off from ZooKeeper", withAllBrokersAsZombies, "repair-network [1 2 3]"},
		{"hung with an expired session", withBroker3HungAndExpired, "stop [3]; start [3]"},

		{"hung follower", withSilentBroker(3), "restart [3]"},
		{"hung leader", withSilentBroker(2), "kstate elect drain 2; restart [2]; kstate elect restore ..."},
		{"hung controller", withSilentBroker(1), "restart [1]"},
		{"hung leader that min.insync.replicas needs", allOf(withMinISR("u", "3"), withSilentBroker(2)), "restart [2]"},

		{"hung with the last copy", allOf(withDeletionAwaiting3, withSilentBroker(3)), rescue},
		{"deaf with the last copy", allOf(withDeletionAwaiting3, withWrongControllerOn(3)), rescue},
		{"deaf with the last copy, and last in the ISR", allOf(withDeletionAwaiting3, withBroker3DeafAndInSync), rescue},
		{
			"unreachable with the last copy",
			allOf(withDeletionAwaiting3, withUnreachableBroker(3)),
			strings.TrimPrefix(rescue, "save-logs [3]; "),
		},
		{
			"hung, and the deletion is still wanted",
			allOf(withDeletionAwaiting3, withDeletionOf("t"), withSilentBroker(3)),
			"restart [3]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := clusterWith(withStaticMinISR(1), tt.change).Snapshot

			wantEqual(t, "steps", actionsOf(firstRemedy(t, snap)), tt.want)
		})
	}
}

// The other remedies would wake the broker or move the controller, and either destroys the last copy.
func TestRescueIsTheOnlyRemedyThatChangesAnything(t *testing.T) {
	snap := clusterWith(withStaticMinISR(1), withDeletionAwaiting3, withSilentBroker(3)).Snapshot

	for _, remedy := range remediesFor(t, snap) {
		if steps := actionsOf(&remedy); steps != "" {
			wantContains(t, steps, "stop [3]; kstate topics delete --cancel")
		}
	}
}

func TestAdviceCoversRunningBrokersOnlyIfAllHaveLeft(t *testing.T) {
	const check = "still running without ZooKeeper"

	wantContains(t, firstRemedy(t, configuredSnapshot(withAllBrokersGone)).Order[0].Do, check)
	wantAbsent(t, auditText(t, configuredSnapshot(withBroker3Down)), check)
}

func TestFollowerOfAFaultyLeaderIsNotBlamed(t *testing.T) {
	faults := map[string]func(*cluster){
		"hung":        withSilentBroker(2),
		"unreachable": withUnreachableBroker(2),
	}
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(withStaticMinISR(2), withState("u-0", leader(2), isr(2)), fault)
			result := runAudit(t, c.Snapshot)

			for _, kind := range []rules.Kind{rules.UnderReplicated, rules.UnderMinISR} {
				wantSuffix(t, mustFind(t, result.Findings, kind).Because, ":2")
			}
			for _, remedy := range rules.AllRemedies(result.Findings) {
				wantAbsent(t, remedy.Do, "to catch up", "restart broker 3", "restart broker 1")
			}
		})
	}
}

func TestUnreachableBrokerIsNoLongerCalledDeadOnceItsSessionWouldHaveExpired(t *testing.T) {
	const dead = "probably dead"
	responding := clusterWith(withBrokersQueried)
	responding.response(2).Settings = map[string]string{config.SessionTimeout: "8000"}
	later := clusterWith(withUnreachableBroker(2))
	later.Brokers.At = responding.Brokers.At + 1
	unreachable := later.freeze()

	var m Monitor
	observe(&m, responding.freeze(), 0)

	wantContains(t, dashboardText(&m, unreachable, time.Second), dead)
	wantContains(t, dashboardText(&m, unreachable, 8*time.Second), dead)
	wantAbsent(t, dashboardText(&m, unreachable, 10*time.Second), dead)
}

// The controller has taken t-0's leader away or shrunk its ISR, but reaches no broker.
func TestPartitionThatIsServedAsBeforeIsNoOutage(t *testing.T) {
	states := map[string][]stateField{
		"no leader": {noLeader, isr(3), leaderEpoch(3)},
		"small ISR": {leader(3), isr(3), leaderEpoch(3)},
	}
	for name, fields := range states {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(withMinISR("t", "2"), withLeaderOfT0Disputed)
			c.setState("t-0", fields...)

			report := auditText(t, c.Snapshot)

			wantContains(t, report, "the brokers disagree with the znodes for t-0")
			wantAbsent(t, report, "t-0 is offline", "t-0 is rejecting", "t-0 has only")
		})
	}
}

func TestPossibleHarmRanksBeforeCertainHarm(t *testing.T) {
	remedies := []finding.Remedy{
		{Do: "certain", Harm: finding.HarmsWrites},
		{Do: "possible", Harm: finding.MayHarmWrites, Retreat: true},
	}

	rules.SortRemedies(remedies)

	wantEqual(t, "first remedy", remedies[0].Do, "possible")
}

// The upgraded controller's requests are too new for the others, so they are stale. That is what the pin repairs.
func TestPinOfTheProtocolIsNotChargedWithTheFaultThatItCures(t *testing.T) {
	c := clusterWith(withStaticMinISR(1), withBrokersQueried)
	for id := int32(1); id <= 3; id++ {
		release := model.IBP_2_8_IV1
		if id == 1 {
			release = model.IBP_3_9_IV0
		} else {
			withStaleMetadataOn(id)(c)
		}
		c.response(id).Oldest = release
		c.response(id).Newest = release
		c.response(id).Settings = map[string]string{config.Protocol: release.String()}
	}

	first := firstRemedy(t, c.Snapshot)

	wantContains(t, first.Do, "restart broker 1 with "+config.Protocol)
	wantEqual(t, "harm", first.Harm, finding.Harmless)
}

// withLeadersServingWithoutZooKeeper adds to withAllBrokersAsZombies that broker 1 still leads t-0. Nobody leads u-0.
func withLeadersServingWithoutZooKeeper(c *cluster) {
	withAllBrokersAsZombies(c)
	c.Brokers.Symptoms.Zombies[0].Leads = map[string][]int32{"t": {0}}
}

func TestPartitionThatIsLedWithoutZooKeeperIsNotCalledOffline(t *testing.T) {
	snap := clusterWith(withLeadersServingWithoutZooKeeper).Snapshot

	wantContains(t, auditText(t, snap), "1 of them offline")
	wantContains(t, auditText(t, snap), "u-0 is offline")
	for _, text := range []string{whyText(t, snap, "topic t"), whyText(t, snap, "partition t-0")} {
		wantContains(t, text, "may still be serving t")
		wantContains(t, text, "restore the connection")
		wantAbsent(t, text, "is offline")
	}

	attention := monitorOnce(snap, &frame.Frame{Mode: frame.AdminMode})
	wantEqual(t, "offline partitions", attention.Offline, 1)
	wantEqual(t, "service of t-0", attention.Service(model.TP("t", 0)), finding.ServiceUnknown)
}

func TestGroupsThatAreServedWithoutZooKeeperAreNotCalledStalled(t *testing.T) {
	c := healthyCluster()
	c.setReplicas(model.GroupMetadataTopic, replicas(1, 2, 3))
	c.setState(model.GroupMetadataTopic+"-0", leader(1), isr(1, 2, 3))
	withAllBrokersAsZombies(c)
	wantContains(t, auditText(t, c.Snapshot), "without a working coordinator")

	c.Brokers.Symptoms.Zombies[0].Leads = map[string][]int32{model.GroupMetadataTopic: {0}}

	wantAbsent(t, auditText(t, c.Snapshot), "without a working coordinator")
}

func TestBrokerThatServesWithoutZooKeeperIsNotSafeToStop(t *testing.T) {
	all := runAudit(t, clusterWith(withLeadersServingWithoutZooKeeper).Snapshot)
	outage, err := all.IfDown(t.Context(), 1)
	if err != nil || outage.Safe {
		t.Errorf("with no broker registered: got %+v, %v; want a stop that is not safe", outage, err)
	}

	one := runAudit(t, clusterWith(withZombieBroker3).Snapshot)
	wantContains(t, stopVerdict(t, one, 3), "the controller already treats broker 3 as down")
}

func TestRunningBrokerIsNotCalledDown(t *testing.T) {
	conditions := map[string]func(*cluster){
		"cut off from ZooKeeper": func(c *cluster) {
			c.symptoms().Zombies = []state.Zombie{{Broker: 3, Address: "a:3"}}
			withBroker3Down(c)
		},
		"hung": withBroker3HungAndExpired,
	}
	roles := map[string]func(*cluster){
		"preferred replica":    func(c *cluster) { c.setReplicas("t", replicas(3, 1, 2)) },
		"leader":               withState("t-0", leader(3), isr(3, 1, 2)),
		"only in-sync replica": withState("t-0", noLeader, isr(3)),
		"awaited by deletion":  withDeletionOf("t"),
	}
	subjects := []string{"topic t", "partition t-0", "replica t-0@3", "broker 3", "leadership", "controller"}

	for conditionName, condition := range conditions {
		for roleName, role := range roles {
			t.Run(conditionName+", "+roleName, func(t *testing.T) {
				snap := clusterWith(condition, role).Snapshot

				summary, _ := rules.Summary(runAudit(t, snap).Findings, finding.SeverityWarning)
				texts := []string{summary, auditText(t, snap)}
				for _, subject := range subjects {
					texts = append(texts, whyText(t, snap, subject))
				}

				for _, text := range texts {
					wantAbsent(t, text, "is down", "are down", "dead broker")
				}
			})
		}
	}
}

func TestHungBrokerIsNotCalledAlreadyDown(t *testing.T) {
	result := runAudit(t, clusterWith(withBroker3HungAndExpired).Snapshot)

	wantContains(t, stopVerdict(t, result, 3), "the controller already treats broker 3 as down")
}
