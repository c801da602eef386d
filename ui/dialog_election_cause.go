package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// Nobody asks Kafka for an election by three of its strategies: a failure, a move or a shutdown causes it. Their tabs
// lead to the dialog for that cause.

// electionCause is the way to such an election.
type electionCause struct {
	text   string
	dialog func(*dashboard) dialog // nil if this mode cannot cause it
	does   string                  // for the footer
}

// cause returns nil if the chosen method has a preview.
func (e *election) cause(d *dashboard) *electionCause {
	f := d.frame
	isLab := labOnly(d) == ""
	switch e.chosen().strategy {
	case model.ControlledShutdownStrategy:
		if isLab {
			return &electionCause{"Press enter to shut a broker down.", newShutDown, "choose a broker"}
		}
		return &electionCause{text: "Only a broker that stops can ask for it. To see it: L for a copy, then d."}
	case model.ReassignStrategy:
		if cannotWrite(d) == "" {
			return &electionCause{"Press enter to move a partition, and leave its leader out of the target.", newReassign, "choose a target"}
		}
		return &electionCause{text: "This mode cannot move a partition. To see it: L for a copy, then R."}
	case model.OfflineStrategy:
		switch {
		case f.Cluster().OfflinePartitionCount == 0 && isLab:
			return &electionCause{"No partition is offline. Press enter to kill a broker.", newKill, "choose a broker"}
		case f.Cluster().OfflinePartitionCount == 0:
			return &electionCause{text: "No partition is offline. To see it: L for a copy, then K."}
		case f.Mode.Beside():
			return &electionCause{text: "Only the controller can run it. To see it: L for a copy, then S."}
		}
	}
	return nil
}

func (c *electionCause) lines(w int) []line { return canvas.WrapText(strong, c.text, w, 0) }

// leaveElectionForCause closes the election's dialog once the dialog that it has led to has given a command.
func (d *dashboard) leaveElectionForCause() {
	if e, ok := d.dialogs.top().(*election); ok && e.cause(d) != nil {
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
		return "No partition is offline. To see it, run kstate lab offline-unclean-election."
	case e.chosen().strategy == model.PreferredStrategy && v.PreferredReplicaImbalanceCount == 0:
		return "To see it: " + where + ", then r to restart a broker."
	}
	return ""
}
