package command

// A Fault injects a failure into the lab. Its Match says when it is triggered, and its Effect says
// what happens then.

import (
	"testing"

	"kstate/model"
)

func TestValidFaultsAndTheirText(t *testing.T) {
	tests := []struct {
		match  FaultMatch
		effect FaultEffect
		want   string
	}{
		{
			match:  FaultMatch{At: AtOp, Op: AnyWrite, Path: "/brokers/topics/*", Nth: 1},
			effect: FaultEffect{Kind: AnswerCode, Code: model.CodeBadVersion},
			want:   "write /brokers/topics/* answers BADVERSION",
		},
		{
			match:  FaultMatch{At: AtOp, Op: AnyWrite, Path: "*", Nth: 1},
			effect: FaultEffect{Kind: LeavesDirty},
			want:   "write * leaves batch dirty",
		},
		{
			match:  FaultMatch{At: AtOp, Op: GetOp, Path: "/x", Nth: 2},
			effect: FaultEffect{Kind: LostAfter},
			want:   "2nd get /x lost after",
		},
		{
			match:  FaultMatch{At: AtAnswer, Broker: 2, Request: model.StopReplicaKind, Nth: EveryTime},
			effect: FaultEffect{Kind: HoldAnswer},
			want:   "every StopReplica answered by broker 2 held",
		},
		{
			match:  FaultMatch{At: AtSend, Broker: AnyBroker, Nth: 1},
			effect: FaultEffect{Kind: DoFirst, Do: KillBroker{3}},
			want:   "request to any broker do kill broker 3",
		},
		{
			match:  FaultMatch{At: AtStep, Text: "move replica", Nth: 1},
			effect: FaultEffect{Kind: DoFirst, Do: CutBroker{1, ZooKeeperSide}},
			want:   `step "move replica" do cut broker 1 from zookeeper`,
		},
		{
			match:  FaultMatch{At: AtAnswer, Broker: 1, Nth: 1},
			effect: FaultEffect{Kind: ErrorAnswer, Error: model.ErrStaleBrokerEpoch},
			want:   "request answered by broker 1 error STALE_BROKER_EPOCH",
		},
	}
	for _, tt := range tests {
		fault := Fault{Match: tt.match, Effect: tt.effect}
		if got := fault.String(); got != tt.want {
			t.Errorf("String() = %q, want %q", got, tt.want)
		}
		if err := fault.Check(); err != nil {
			t.Errorf("%s: Check() = %v, want nil", tt.want, err)
		}
	}
}

func TestFaultCheckRejectsInvalidFaults(t *testing.T) {
	tests := []struct {
		name    string
		match   FaultMatch
		effect  FaultEffect
		wantErr string
	}{
		{
			name:    "Nth is zero",
			match:   FaultMatch{At: AtOp, Op: AnyWrite, Path: "/x"},
			effect:  FaultEffect{Kind: LostAfter},
			wantErr: "counted from 1",
		},
		{
			name:    "fence fails on a broker's response",
			match:   FaultMatch{At: AtAnswer, Nth: 1},
			effect:  FaultEffect{Kind: FenceFails},
			wantErr: `"fence fails" is not possible there`,
		},
		{
			name:    "fence fails on a read",
			match:   FaultMatch{At: AtOp, Op: AnyRead, Path: "/x", Nth: 1},
			effect:  FaultEffect{Kind: FenceFails},
			wantErr: "only writes are fenced",
		},
		{
			name:    "read leaves the batch dirty",
			match:   FaultMatch{At: AtOp, Op: GetOp, Path: "/x", Nth: 1},
			effect:  FaultEffect{Kind: LeavesDirty},
			wantErr: "writes are fenced",
		},
		{
			name:    "connection is lost every time",
			match:   FaultMatch{At: AtOp, Op: AnyRead, Path: "/x", Nth: EveryTime},
			effect:  FaultEffect{Kind: LostBefore},
			wantErr: "retried forever; say which time",
		},
		{
			name:    "command needs the blocked controller",
			match:   FaultMatch{At: AtStep, Nth: 1},
			effect:  FaultEffect{Kind: DoFirst, Do: ShutDownBroker{1}},
			wantErr: "while the controller waits",
		},
		{
			name:    "delay is zero",
			match:   FaultMatch{At: AtAnswer, Nth: 1},
			effect:  FaultEffect{Kind: DelayAnswer},
			wantErr: "more than 0 ms",
		},
		{
			name:    "effect is missing",
			match:   FaultMatch{At: AtAnswer, Nth: 1},
			wantErr: "no effect",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fault := Fault{Match: tt.match, Effect: tt.effect}
			checkErrorContains(t, fault.String(), fault.Check(), tt.wantErr)
		})
	}
}

func TestFaultMatchesZooKeeperOps(t *testing.T) {
	match := FaultMatch{At: AtOp, Op: AnyWrite, Path: "/brokers/*", Nth: 1}
	write := model.Op{Kind: model.OpSet, Path: "/brokers/topics/t"}
	tests := []struct {
		name   string
		effect EffectKind
		op     model.Op
		fenced bool // the write checks the controller's epoch
		unsent bool // the controller's batch holds unsent requests
		want   bool
	}{
		{name: "fence fails on a fenced write", effect: FenceFails, op: write, fenced: true, want: true},
		{name: "fence can't fail on an unfenced write", effect: FenceFails, op: write, unsent: true},

		{name: "batch is left dirty", effect: LeavesDirty, op: write, fenced: true, unsent: true, want: true},
		{name: "empty batch can't be left dirty", effect: LeavesDirty, op: write, fenced: true},
		{name: "unfenced write can't leave it dirty", effect: LeavesDirty, op: write, unsent: true},

		{name: "error for a matching write", effect: AnswerCode, op: write, want: true},
		{name: "no error for a read", effect: AnswerCode, op: model.Op{Kind: model.OpGet, Path: "/brokers/topics/t"}},
		{name: "no error for another path", effect: AnswerCode, op: model.Op{Kind: model.OpSet, Path: "/admin"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fault := Fault{Match: match, Effect: FaultEffect{Kind: tt.effect}}
			call := &model.Call{Fenced: tt.fenced, Ops: []model.Op{tt.op}}
			checkEqual(t, "OpIs", fault.OpIs(call, &call.Ops[0], tt.unsent), tt.want)
		})
	}
}

func TestFaultMatchesRequestsAndResponses(t *testing.T) {
	onSend := FaultMatch{At: AtSend, Broker: 2, Request: model.StopReplicaKind, Nth: 2}
	stopReplica := &model.Send{Broker: 2, Request: &model.StopReplicaRequest{}}
	checkEqual(t, "same broker and kind", onSend.StepIs(stopReplica), true)
	checkEqual(t, "other broker", onSend.StepIs(&model.Send{Broker: 1, Request: &model.StopReplicaRequest{}}), false)
	checkEqual(t, "other kind", onSend.StepIs(&model.Send{Broker: 2, Request: &model.UpdateMetadataRequest{}}), false)
	checkEqual(t, "step that sends nothing", onSend.StepIs(&model.Draw{}), false)
	checkEqual(t, "response instead of request", onSend.AnswerIs(2, model.StopReplicaKind), false)

	onAnyResponse := FaultMatch{At: AtAnswer, Broker: AnyBroker}
	checkEqual(t, "any response", onAnyResponse.AnswerIs(3, model.LeaderAndIsrKind), true)
}

func TestFaultTriggersOnlyOnNthMatch(t *testing.T) {
	second := FaultMatch{Nth: 2}

	checkEqual(t, "Hits(1)", second.Hits(1), false)
	checkEqual(t, "Hits(2)", second.Hits(2), true)
	checkEqual(t, "Hits(3)", second.Hits(3), false)
	checkEqual(t, "Spent(1)", second.Spent(1), false)
	checkEqual(t, "Spent(2)", second.Spent(2), true)
}
