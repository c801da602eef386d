package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// An electionCause tells the operator how to trigger an election that the dialog can't preview.
type electionCause struct {
	text   string
	dialog func(*dashboard) dialog // nil if this mode cannot cause it
	does   string                  // for the footer
}

// cause returns nil if the chosen method has a preview.
func (e *election) cause(d *dashboard) *electionCause {
	switch strategy := e.chosen().strategy; {
	case e.listsBrokers() && len(e.listedBrokers(d.frame).rows) == 0:
		return &electionCause{text: "No broker is known to be running."}
	case strategy == model.ReassignStrategy && cannotWrite(d) == "":
		return &electionCause{"Press enter to reassign a partition. If the new replicas leave out its leader, " +
			"the confirmation names the next one.", newReassign, "choose a target"}
	case strategy == model.ReassignStrategy:
		return &electionCause{text: "This mode can't move partitions. To try it on a copy, press L, then R."}
	case strategy == model.OfflineStrategy && !e.whatIf && d.frame.Mode.Beside():
		return &electionCause{text: "Only the controller can run this. To try it on a copy, press L, then S."}
	}
	return nil
}

func (c *electionCause) lines(w int) []line { return canvas.WrapText(strong, c.text, w, 0) }

// leaveElectionForCause closes the election's dialog once the dialog that it has led to has given a command.
func (d *dashboard) leaveElectionForCause() {
	if e, ok := d.dialogs.top().(*election); ok && (e.whatIf || e.cause(d) != nil) {
		d.dialogs.pop(1)
	}
}

// howToNeed says how to see an election that can be requested, if no partition needs it. Otherwise it is empty.
func (e *election) howToNeed(d *dashboard) string {
	where := "L for a copy"
	if labOnly(d) == "" {
		where = "esc"
	}
	switch v := d.frame.Cluster(); {
	case e.chosen().strategy == model.OfflineUncleanStrategy && v.OfflinePartitionCount == 0:
		return "No partitions are offline. Try kstate lab offline-unclean-election."
	case e.chosen().strategy == model.PreferredStrategy && v.PreferredReplicaImbalanceCount == 0:
		return "To try it, press " + where + ", then r to restart a broker."
	}
	return ""
}
