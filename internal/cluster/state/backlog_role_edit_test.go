package state

import (
	"testing"
	"time"

	"kstate/model/znode"
)

// Kafka creates /controller in the same session as the broker's registration, and never updates it.
// So another owner or a version above 0 suggests a manual edit. These tests set both on a testTree
// (see fixture_test.go), whose controller is broker 1.

func TestControllerEdited(t *testing.T) {
	const brokerSession, otherSession = 7, 8
	tests := []struct {
		name         string
		owner        int64 // of /controller
		version      int32 // of /controller
		reregistered bool  // broker 1 registered after /controller was created
		want         RoleEdit
	}{
		{name: "created by the broker", owner: brokerSession, want: RoleUnedited},
		{name: "created by another session", owner: otherSession, want: RoleEdited},
		{name: "one write kept the ID", owner: brokerSession, version: 1, want: RoleUnedited},
		{name: "two writes may have changed the ID", owner: brokerSession, version: 2, want: RoleMaybeEdited},
		{name: "one write, and the sessions are unknown", owner: fileSession, version: 1, want: RoleMaybeEdited},
		{name: "broker's old session has yet to expire", owner: otherSession, reregistered: true, want: RoleUnedited},
		{name: "write named a newer broker", owner: otherSession, version: 1, reregistered: true, want: RoleEdited},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			if tt.reregistered {
				tree.registerBroker(1)
			}
			tree.Znodes.Edit(znode.BrokerIDPath(1)).Owner = brokerSession
			controller := tree.Znodes.Edit(znode.ControllerPath)
			controller.Owner = tt.owner
			controller.Version = tt.version

			checkEqual(t, "ControllerEdited", tree.cluster().Backlog().ControllerEdited(), tt.want)
		})
	}
}

func TestControllerEditedIgnoresVeryRecentWrite(t *testing.T) {
	tree := newTestTree()
	controller := tree.Znodes.Edit(znode.ControllerPath)
	controller.Version = 2
	controller.Mtime = ago(time.Second)

	backlog := tree.cluster().Backlog()

	checkEqual(t, "ControllerEdited", backlog.ControllerEdited(), RoleUnedited)
	checkEqual(t, "HasNewSuspicion", backlog.HasNewSuspicion(), true)
}
