package admin

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// If a change was requested earlier and is still running, its plan writes nothing, but must not report
// success either: it is "under way". In testCluster (see cluster_test.go), u-0 starts out on broker 3.

// kafka23Reassigning returns a cluster on Kafka 2.3 in which u-0 has the replicas 3,1 and is being
// reassigned to target. Such a controller shows the target only in the request.
func kafka23Reassigning(target string) *state.File {
	const registration = `{"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://h:1"],` +
		`"jmx_port":-1,"port":1,"host":"h","version":4,"timestamp":"1"}`
	return testCluster(znodes{
		"/controller":    `{"version":1,"brokerid":1,"timestamp":"1"}`,
		"/brokers/ids/1": registration,
		"/brokers/ids/2": registration,
		"/brokers/ids/3": registration,

		"/brokers/topics/t": absent,
		stateOfT0:           absent,
		stateOfT1:           absent,

		"/brokers/topics/u":          `{"version":1,"partitions":{"0":[3,1]}}`,
		"/admin/reassign_partitions": `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[` + target + `]}]}`,
	})
}

func TestRunningChangeIsUnderWayNotDone(t *testing.T) {
	replacing := testCluster(u0MovingFrom3To1)
	adding := testCluster(znodes{
		"/brokers/topics/u": `{"partitions":{"0":[3,1]},"adding_replicas":{"0":[1]},"removing_replicas":{},"version":2}`,
	})
	replaceBroker3 := planRepair(placement.Goal{Topic: "u", Replace: []int32{3}})
	addReplica := planRepair(placement.Goal{Topic: "u", Factor: 2})
	rollback := planRollback(Migration{HighestEpoch: 7})

	tests := []struct {
		name         string
		tree         *state.File
		change       PlanFunc
		wantUnderWay bool
	}{
		{"replacing a broker", replacing, replaceBroker3, true},
		{"replacing a broker on Kafka 2.3", kafka23Reassigning("1"), replaceBroker3, true},
		{"same reassignment by znode", replacing, planReassignment(moveTo("u-0", 1), moveTo("t-0", 1, 2)), true},
		{"same reassignment by request", replacing, planReassignmentRequest(moveTo("u-0", 1)), true},
		{"adding a replica", adding, addReplica, true},
		{"adding a replica on Kafka 2.3", kafka23Reassigning("3,1"), addReplica, true},
		{"same reassignment on Kafka 2.3", kafka23Reassigning("3,1"), planReassignment(moveTo("u-0", 3, 1)), true},
		{"rollback without a controller yet", testCluster(znodes{"/controller": absent}), rollback, true},

		{"goal is met without the reassignment", replacing, planRepair(placement.Goal{Topic: "u", Factor: 1}), false},
		{"another broker is being replaced", replacing, planRepair(placement.Goal{Topic: "u", Replace: []int32{2}}), false},
		{"rollback has finished", testCluster(), rollback, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			operation, err := newOfflineAdmin(t, tt.tree.Snapshot()).Prepare(tt.change)
			if err != nil {
				t.Fatal(err)
			}

			plan := operation.Plan()
			if plan.Nothing == "" {
				t.Errorf("the plan doesn't say that there is nothing to do; refusal: %q", plan.Refused())
			}
			if got := UnderWay(plan); got != tt.wantUnderWay {
				t.Errorf("UnderWay = %t, want %t: %s", got, tt.wantUnderWay, plan.Nothing)
			}

			// A dry run doesn't wait, so the outcome of running work is unknown.
			options := RunOptions{
				DryRun:  true,
				Timeout: time.Minute,
				Show:    func(*command.Plan) error { return nil },
				Report:  func(Progress) {},
			}
			if _, err := operation.Run(options); isUnknownError(err) != tt.wantUnderWay {
				t.Errorf("Run: got error %v, want an UnknownError: %t", err, tt.wantUnderWay)
			}

			// With --timeout 0, the operator doesn't ask for the outcome.
			options.Timeout = 0
			if _, err := operation.Run(options); err != nil {
				t.Errorf("Run without waiting: %v", err)
			}
		})
	}
}

// withQueuedMove returns a cluster with a reassignment request that the controller hasn't started. The
// topic znodes don't show such a reassignment yet.
func withQueuedMove(move znode.PartitionReassignment) *state.File {
	request := znode.EncodeReassignPartitions([]znode.PartitionReassignment{move})
	return testCluster(znodes{znode.ReassignPartitionsPath: string(request)})
}

// The cluster already meets each goal, because u-0 is only on broker 3.
func TestGoalIsNotMetWhileQueuedMoveMayUndoIt(t *testing.T) {
	goals := map[string]PlanFunc{
		"replace broker 1":   planRepair(placement.Goal{Topic: "u", Replace: []int32{1}}),
		"make broker 3 lead": planLeaderMove("u", command.MoveLeaders{Goal: command.NamedLeader, Leader: 3}, byZnode),
		"drain broker 1":     planLeaderMove("u", command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}}, byZnode),
	}
	harmlessMoves := []znode.PartitionReassignment{moveTo("u-0", 3), moveTo("t-0", 1, 3), moveTo("gone-0", 1)}

	for name, goal := range goals {
		t.Run(name, func(t *testing.T) {
			plan := mustPlan(t, newPlanner(withQueuedMove(moveTo("u-0", 1, 3))), goal)
			checkContains(t, "refusal", plan.Refused(), "u-0 has been requested, but the controller has not started it")
			if plan.Nothing != "" {
				t.Errorf("the plan says that there is nothing to do: %s", plan.Nothing)
			}

			for _, move := range harmlessMoves {
				plan := mustPlan(t, newPlanner(withQueuedMove(move)), goal)
				if plan.Nothing == "" {
					t.Errorf("with %v queued: got %+v, want nothing to do", move, plan.Plan)
				}
			}
		})
	}
}

func TestQueuedMoveCannotBeCancelled(t *testing.T) {
	plan := mustPlan(t, newPlanner(withQueuedMove(moveTo("u-0", 1, 3))), planCancelReassignment("u-0"))

	checkContains(t, "refusal", plan.Refused(), "has not started it")
}

func TestDashboardRefusesReassignmentThatIsRunning(t *testing.T) {
	admin := newOfflineAdmin(t, testCluster(u0MovingFrom3To1).Snapshot())

	operation, err := admin.Plan(command.Reassign{TopicPartition: model.TP("u", 0), Target: []int32{1}})
	if err != nil {
		t.Fatal(err)
	}

	checkContains(t, "refusal", operation.Plan().Refused(), "is still running: u-0")
}

// To replace broker 3, the plan has to move only t-1, because u-0 is moving already. But the broker
// isn't replaced until both have moved.
func TestRepairAlsoWaitsForEarlierMoves(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster(u0MovingFrom3To1)), planRepair(placement.Goal{Replace: []int32{3}}))
	if len(plan.Writes) == 0 {
		t.Fatalf("got no writes, want a reassignment of t-1: %+v", plan.Plan)
	}
	t1Moved := znodes{"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,1]},"version":2}`}

	progress := plan.NewFollower().Poll(clusterOf(testCluster(u0MovingFrom3To1, t1Moved)), time.Now())

	if progress.Result != Ongoing {
		t.Errorf("got %+v, want the change to be open", progress)
	}
	checkContains(t, "progress", progress.Text, "1 of 2 partitions moved; u-0")
}
