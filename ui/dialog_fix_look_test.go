package ui

import (
	"testing"

	"kstate/model"
)

func TestALookAtALogIsNotChainedWithAChange(t *testing.T) {
	d := &dashboard{frame: &model.Frame{Address: "zk"}}
	move := model.Action{Kind: model.ActionRun, Command: "kstate controller move"}
	r := &model.Remedy{Command: move.Command, Order: []model.Action{move}}
	if line := d.commandLine(r); line != "kstate controller move --zookeeper zk" {
		t.Errorf("the change alone: %q", line)
	}
	r.Order = []model.Action{{Kind: model.ActionLook, Command: "kstate replay controller.log"}, move}
	if line := d.commandLine(r); line != "" {
		t.Errorf("after a look: %q", line)
	}
}

func TestFixInTheLabDoesNotOfferToCancelADeletion(t *testing.T) {
	act := []model.Command{model.CancelDeletion{Topic: "orders"}, model.StartBroker{Broker: 3}}
	checkContains(t, "the lab", cannotAct(&dashboard{frame: labFrame()}, act), "another terminal")
}
