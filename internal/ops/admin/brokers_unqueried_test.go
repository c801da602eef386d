package admin

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

// unusableProber can query no broker of testCluster, because none has a listener with its protocol.
var unusableProber = &probe.Prober{Channel: security.Channel{Protocol: security.SSL}, Optional: true}

func TestUnattendedChangeNeedsTheBrokers(t *testing.T) {
	move := znode.PartitionReassignment{TopicPartition: model.TP("t", 0), Replicas: []int32{1, 3}}
	tests := []struct {
		name        string
		change      PlanFunc
		wantRefusal bool
	}{
		{name: "election", change: planElection(""), wantRefusal: true},
		{name: "drain", change: planDrain(2, byZnode), wantRefusal: true},
		{name: "reassignment", change: planReassignment(move), wantRefusal: true},
		{name: "controller move", change: planControllerMove},
		{name: "deletion", change: planDeletion("u")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			rig := prepareOperation(t, testCluster(), tt.change)
			rig.admin.Probe = unusableProber
			operation, err := rig.admin.Prepare(tt.change)
			if err != nil {
				t.Fatal(err)
			}
			rig.operation = operation
			rig.options.Ask = nil
			wrote := false
			rig.options.Wrote = func() { wrote = true }

			err = rig.run()

			if refused := errors.Is(err, ErrBrokersUnchecked); refused != tt.wantRefusal || wrote == refused {
				t.Errorf("got the error %v, and wrote: %t; want a refusal: %t", err, wrote, tt.wantRefusal)
			}
			saysSo := func(warning string) bool { return strings.Contains(warning, "rests on the znodes alone") }
			if warnings := operation.Plan().WarningTexts(); !slices.ContainsFunc(warnings, saysSo) {
				t.Errorf("got the warnings %q, want one that the plan rests on the znodes", warnings)
			}
		})
	}
}

func TestBorrowedLoginWritesNothing(t *testing.T) {
	a := &Administrator{Probe: unusableProber, BorrowsBrokerLogin: func() bool { return true }}

	if _, err := a.connectFallback(); !errors.Is(err, ErrLoginOnlyReads) {
		t.Errorf("got the error %v, want %v", err, ErrLoginOnlyReads)
	}
}
