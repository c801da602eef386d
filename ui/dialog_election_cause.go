package ui

// Some elections happen only as a result of something else, such as a reassignment or a broker's
// failure. This file has what the election dialog says when it has no election to preview or to
// run: how the operator can cause one.

// A noPreviewNote takes the place of the preview in a tab of the election dialog.
type noPreviewNote struct {
	text string

	// openDialog, if not nil, returns the dialog that enter opens to cause the election. enterLabel
	// describes that key in the footer.
	openDialog func(*dashboard) dialog
	enterLabel string
}

// openAlternative handles a key that would run the election if there were one.
func (n *noPreviewNote) openAlternative(d *dashboard) outcome {
	if n.openDialog == nil {
		return outcome{}
	}
	return outcome{open: n.openDialog(d)}
}

// whyNoPreview returns the note for the current tab, or nil if the tab can be previewed.
func (e *leaderElectionDialog) whyNoPreview(d *dashboard) *noPreviewNote {
	switch {
	case e.listsBrokers() && len(e.listedBrokers(d.frame).rows) == 0:
		return &noPreviewNote{text: "No broker is known to be running."}

	case e.method == reassignMethod && cannotWrite(d) == "":
		return &noPreviewNote{
			text: "Press enter to reassign a partition. If the new replicas leave out its leader, " +
				"the confirmation names the next one.",
			openDialog: newReassign,
			enterLabel: "choose a target",
		}

	case e.method == reassignMethod:
		return &noPreviewNote{text: "This mode can't move partitions. To try it on a copy, press L, then R."}

	case e.method == offlineMethod && !e.whatIf && d.frame.Mode.Beside(): // kstate is not the controller
		return &noPreviewNote{text: "Only the controller can run this. To try it on a copy, press L, then S."}
	}
	return nil
}

// closeElectionAfterSubdialog is called when a dialog has closed with a command. If the election
// dialog had opened that dialog to cause an election, by reassigning a partition or stopping a
// broker, the election dialog closes too.
func (d *dashboard) closeElectionAfterSubdialog() {
	e, isElection := d.dialogs.top().(*leaderElectionDialog)
	if isElection && (e.whatIf || e.whyNoPreview(d) != nil) {
		d.dialogs.pop(1)
	}
}

// howToTry returns advice on how to try a preferred or unclean election when no partition needs one.
// It returns "" in any other case.
func (e *leaderElectionDialog) howToTry(d *dashboard) string {
	cluster := d.frame.Cluster()
	switch {
	case e.method == uncleanMethod && cluster.OfflinePartitionCount == 0:
		return "No partitions are offline. Try kstate lab offline-unclean-election."

	case e.method == preferredMethod && cluster.PreferredReplicaImbalanceCount == 0:
		// Only a simulated cluster's brokers can be restarted.
		firstKey := "L for a copy"
		inLab := needsLab(d) == ""
		if inLab {
			firstKey = "esc"
		}
		return "To try it, press " + firstKey + ", then r to restart a broker."
	}
	return ""
}
