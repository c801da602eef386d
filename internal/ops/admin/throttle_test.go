package admin

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/config/throttle"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// These tests move u-0 from broker 3 to broker 1 (see cluster_test.go). No controller runs, so they end the
// reassignment themselves.

const (
	configOfU       = "/config/topics/u"
	configOfBroker1 = "/config/brokers/1"
	configOfBroker3 = "/config/brokers/3"

	brokerPassword = "encryptedPassword:c2VjcmV0"
)

func configZnode(pairs ...string) string {
	settings := map[string]string{}
	for pair := range slices.Chunk(pairs, 2) {
		settings[pair[0]] = pair[1]
	}
	return string(znode.EncodeConfig(settings))
}

var (
	leaderList, followerList = throttle.Leader.ListKey(), throttle.Follower.ListKey()
	leaderRate, followerRate = throttle.Leader.RateKey(), throttle.Follower.RateKey()

	passwordOnBroker1 = znodes{configOfBroker1: configZnode("listener.name.ssl.ssl.key.password", brokerPassword)}
	throttleOfU0      = znodes{
		configOfU:       configZnode(leaderList, "0:3", followerList, "0:1"),
		configOfBroker3: configZnode(leaderRate, "5000", followerRate, "5000"),
	}
)

// planThrottledMove plans to move u-0 to broker 1.
func planThrottledMove(rate throttle.Rate) PlanFunc {
	return func(p *Planner) (*Plan, error) {
		p.Throttle = rate
		move := []znode.PartitionReassignment{moveTo("u-0", 1)}
		reassign := func(p *Planner, via changeRoute) (*Plan, error) { return p.reassignVia(move, via) }
		return withThrottle(reassign)(p, viaZooKeeper)
	}
}

func planThrottleRemoval(topic string) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.RemoveThrottle(topic) }
}

func (s *testServer) config(path string) map[string]string {
	data, _, _ := s.store.Get(path)
	settings, _ := znode.DecodeConfig(path, data)
	return settings
}

func (s *testServer) checkConfig(path string, want string) {
	s.t.Helper()
	wantSettings, _ := znode.DecodeConfig(path, []byte(want))
	if got := s.config(path); !maps.Equal(got, wantSettings) {
		s.t.Errorf("%s = %v, want %v", path, got, wantSettings)
	}
}

// endMoveAfterWrite makes the rig wait for the outcome, and completes the move as soon as it is requested.
func (o *operationRig) endMoveAfterWrite(meanwhile func()) {
	o.options.Timeout = time.Minute
	o.options.Wrote = func() {
		meanwhile()
		o.apply(
			setOp("/brokers/topics/u", `{"partitions":{"0":[1]},"version":2}`),
			setOp(stateOfU0, partitionState(1, "1")),
			deleteOp(znode.ReassignPartitionsPath))
	}
}

func TestThrottleIsSetFirstAndRemovedLastWithoutShowingPasswords(t *testing.T) {
	rig := prepareOperation(t, testCluster(passwordOnBroker1), planThrottledMove(1000))
	rig.endMoveAfterWrite(func() {
		rig.checkConfig(configOfU, configZnode(leaderList, "0:3", followerList, "0:1"))
		rig.checkConfig(configOfBroker3, configZnode(leaderRate, "1000", followerRate, "1000"))
		rig.checkConfig(configOfBroker1,
			configZnode("listener.name.ssl.ssl.key.password", brokerPassword, leaderRate, "1000", followerRate, "1000"))

		request, _ := rig.store.Exists(znode.ReassignPartitionsPath)
		notifications, stat, _ := rig.store.Children(znode.ConfigChangesPath)
		if len(notifications) != 3 || stat.Pzxid >= request.Czxid {
			t.Errorf("got the notifications %v, want 3 from before the request", notifications)
		}
	})

	checkError(t, rig.run(), "")

	rig.checkConfig(configOfU, configZnode())
	rig.checkConfig(configOfBroker3, configZnode())
	rig.checkConfig(configOfBroker1, passwordOnBroker1[configOfBroker1])
	if cleanUp := rig.operation.ThrottleCleanUp(); cleanUp.Removed == "" || cleanUp.ThrottledTopics != nil {
		t.Errorf("got the clean-up %+v, want all removed", cleanUp)
	}

	auditLog, _ := os.ReadFile(rig.auditPath)
	checkContains(t, "the audit log", string(auditLog), configOfBroker1, "***")
	checkOmits(t, "the audit log", string(auditLog), brokerPassword)
	checkOmits(t, "the plan", fmt.Sprint(fullText(rig.operation.Plan())), brokerPassword)
	for _, write := range rig.operation.Plan().ThrottleWrites {
		checkOmits(t, "the plan's data", string(write.Op.Data)+string(write.Before.Data), brokerPassword)
	}
}

func TestCleanUpKeepsWhatWasSetOnPurpose(t *testing.T) {
	onPurpose := znodes{configOfU: configZnode(leaderList, "*", "retention.ms", "1")}
	rig := prepareOperation(t, testCluster(onPurpose), planThrottledMove(1000))
	rig.endMoveAfterWrite(func() {})

	checkError(t, rig.run(), "")

	rig.checkConfig(configOfU, onPurpose[configOfU])
	rig.checkConfig(configOfBroker3, configZnode(leaderRate, "1000", followerRate, "1000"))
}

// The operator has confirmed no clean-up, so a throttle that appears later is only reported.
func TestUnconfirmedCleanUpIsNotWritten(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planThrottledMove(0))
	rig.options.Ask = func(word string) (string, error) {
		rig.apply(setOp(configOfU, throttleOfU0[configOfU]))
		return word, nil
	}
	rig.endMoveAfterWrite(func() {})

	checkError(t, rig.run(), "")

	rig.checkConfig(configOfU, throttleOfU0[configOfU])
	if got := rig.operation.ThrottleCleanUp().ThrottledTopics; !slices.Equal(got, []string{"u"}) {
		t.Errorf("got the throttled topics %v, want u", got)
	}
}

func TestFailedCleanUpLeavesTheChangeSuccessful(t *testing.T) {
	rig := prepareOperation(t, testCluster(throttleOfU0), planThrottledMove(0))
	rig.endMoveAfterWrite(func() { rig.rejectWrites(server.NoAuth) })

	checkError(t, rig.run(), "")

	if cleanUp := rig.operation.ThrottleCleanUp(); cleanUp.Err == nil || !slices.Equal(cleanUp.ThrottledTopics, []string{"u"}) {
		t.Errorf("got the clean-up %+v, want an error, and u left", cleanUp)
	}
}

func TestThrottleGoesIfItsReassignmentIsNotWritten(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planThrottledMove(1000))
	writes := 0
	rig.beforeEachWrite(func() server.Verdict {
		if writes++; writes == 2 {
			return server.Verdict{Code: server.BadVersion}
		}
		return server.Verdict{}
	})

	err := rig.run()

	checkError(t, err, "the earlier ones were")
	if got := WrittenDespite(err); got != state.Yes {
		t.Errorf("WrittenDespite() = %v, want yes, because the throttle was", got)
	}
	rig.checkConfig(configOfU, configZnode())
	rig.checkConfig(configOfBroker1, configZnode())
}

func TestNoReassignmentStartsWithoutItsThrottle(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planThrottledMove(1000))
	writes := 0
	rig.beforeEachWrite(func() server.Verdict {
		if writes++; writes == 1 {
			return server.Verdict{Code: server.BadVersion}
		}
		return server.Verdict{}
	})

	checkError(t, rig.run(), "nothing was written")

	rig.checkExists(znode.ReassignPartitionsPath, false)
}

func TestLostResponseToThrottleIsVerified(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planThrottledMove(1000))
	rig.loseNextResponse()

	checkError(t, rig.run(), "")

	rig.checkExists(znode.ReassignPartitionsPath, true)
}

func TestRateSetDuringConfirmationIsNotOverwritten(t *testing.T) {
	rig := prepareOperation(t, testCluster(passwordOnBroker1), planThrottledMove(1000))
	rig.options.Ask = func(word string) (string, error) {
		rig.apply(setOp(configOfBroker1, configZnode(leaderRate, "7000")))
		return word, nil
	}

	checkError(t, rig.run(), "would now overwrite 7.0 kB/s on broker 1")

	rig.checkConfig(configOfU, configZnode())
}

func TestThrottlePlans(t *testing.T) {
	setRate := func(p *Planner) (*Plan, error) { return p.SetThrottle(9000) }
	tests := []struct {
		name        string
		cluster     []znodes
		change      PlanFunc
		wantEdited  []string
		wantRefusal string
		wantWarning string
	}{
		{name: "no rate without a reassignment", change: setRate},
		{
			name: "new rate", cluster: []znodes{u0MovingFrom3To1, throttleOfU0}, change: setRate,
			wantEdited: []string{configOfBroker1, configOfBroker3}, wantWarning: "overwrite the rate of 5.0 kB/s on broker 3",
		},
		{
			name: "dead broker gets no rate", cluster: []znodes{u0MovingFrom3To1, brokerDown(1)}, change: setRate,
			wantEdited: []string{configOfU, configOfBroker3},
		},
		{
			name: "broken config", cluster: []znodes{{configOfBroker1: `{"config":{"password":"` + brokerPassword}},
			change: planThrottledMove(1000), wantRefusal: "/config/brokers/1 is not a valid config",
		},
		{
			name: "protected config", cluster: []znodes{{configOfBroker1: unreadable}},
			change: planThrottledMove(1000), wantRefusal: "may not read /config/brokers/1",
		},
		{
			name: "leftover", cluster: []znodes{throttleOfU0, {"/config/brokers/<default>": configZnode(leaderRate, "1")}},
			change: planThrottleRemoval("u"), wantEdited: []string{configOfU, configOfBroker3},
		},
		{
			name: "another topic needs the rates", cluster: []znodes{throttleOfU0, {"/config/topics/t": configZnode(leaderList, "*")}},
			change: planThrottleRemoval("u"), wantEdited: []string{configOfU},
		},
		{
			name: "another topic may need the rates", cluster: []znodes{throttleOfU0, {"/config/topics/t": unreadable}},
			change: planThrottleRemoval("u"), wantEdited: []string{configOfU},
		},
		{
			name: "running reassignment", cluster: []znodes{throttleOfU0, u0MovingFrom3To1},
			change: planThrottleRemoval("u"), wantRefusal: "belongs to running reassignments",
		},
		{
			name: "requested reassignment", change: planThrottleRemoval(""), wantRefusal: "belongs to running reassignments",
			cluster: []znodes{throttleOfU0, {
				znode.ReassignPartitionsPath: `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`,
			}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlan(t, newPlanner(testCluster(tt.cluster...)), tt.change)

			var edited []string
			for _, op := range plan.throttleOps() {
				if op.Kind.Writes() {
					edited = append(edited, op.Path)
				}
			}
			if !slices.Equal(edited, tt.wantEdited) {
				t.Errorf("got edits of %v, want %v", edited, tt.wantEdited)
			}
			checkRefused(t, plan.Refused(), tt.wantRefusal != "")
			checkContains(t, "refusal", plan.Refused(), tt.wantRefusal)
			checkOmits(t, "refusal", plan.Refused(), brokerPassword)
			checkContains(t, "warnings", joinLines(plan.WarningTexts()), tt.wantWarning)
		})
	}
}

func TestThrottleOfManyTopicsIsSplitIntoTransactions(t *testing.T) {
	const topics = 600
	moving := znodes{}
	for i := range topics {
		name := fmt.Sprint(strings.Repeat("n", 240), i)
		moving[znode.TopicPath(name)] = u0MovingFrom3To1["/brokers/topics/u"]
	}

	plan := mustPlanAccepted(t, newPlanner(testCluster(moving)), func(p *Planner) (*Plan, error) { return p.SetThrottle(9000) })

	if got := len(plan.throttle.steps); got < 2 {
		t.Errorf("got %d transaction, want several", got)
	}
	if got, want := len(plan.throttle.edits), topics+2; got != want {
		t.Errorf("got %d edits, want %d", got, want)
	}
}

func TestPlanGivesTheTimeToCopyAndWarnsOfALowRate(t *testing.T) {
	snap := withBrokerAnswers(testCluster(), func(answers *state.BrokerAnswers) {
		answers.Brokers[3].Logs["u"] = []state.Log{{Bytes: 600_000_000, End: state.Unknown, Growth: 2_000_000}}
	})

	slow := mustPrepare(t, snap, planThrottledMove(1_000_000))
	checkContains(t, "outcome", slow.Outcome, "copying 600.0 MB will take about 10 minutes")
	checkContains(t, "warnings", joinLines(slow.WarningTexts()), "never finish", "2.0 MB/s")

	for _, rate := range []throttle.Rate{50_000_000, 0} {
		if warnings := mustPrepare(t, snap, planThrottledMove(rate)).Warnings; len(warnings) > 0 {
			t.Errorf("at %s, got the warnings %v, want none", rate, warnings)
		}
	}
	unknownSize := mustPrepare(t, testCluster().Snapshot(), planThrottledMove(0))
	checkContains(t, "warnings", joinLines(unknownSize.WarningTexts()), "full speed")
}

// protectedController is a Source on which only /controller is protected, as after zookeeper.set.acl was turned on.
type protectedController struct{ Source }

func (protectedController) Grants(_ context.Context, path string) ([]zkwatch.Grant, error) {
	if path != znode.ControllerPath {
		return []zkwatch.Grant{{Scheme: "world", ID: "anyone", Perms: "cdrwa"}}, nil
	}
	return []zkwatch.Grant{{Scheme: "sasl", ID: "kafka", Perms: "cdrwa"}, {Scheme: "world", ID: "anyone", Perms: "r"}}, nil
}

func TestNewBrokerConfigIsNotWorldReadable(t *testing.T) {
	protected := newPlanner(testCluster())
	protected.Znodes = protectedController{protected.Znodes}
	planners := map[string]*Planner{
		"sasl:kafka:cdrwa": protected,
		"auth::cdrwa":      newPlannerWith(testCluster(), serverProperties(config.SetACL, "true")),
	}

	for want, planner := range planners {
		writes := mustPlanAccepted(t, planner, planThrottledMove(1000)).ThrottleWrites
		var got []string
		for _, write := range writes {
			if write.Op.Kind == model.OpCreate && znode.IsSensitivePath(write.Op.Path) {
				got = append(got, write.ACL)
			}
		}
		if !slices.Equal(got, []string{want, want}) {
			t.Errorf("got the ACLs %q for two new broker configs, want %q", got, want)
		}
	}
}
