package debugger

// reportedProblems tracks the ongoing problems that the operator has already been notified of. The
// session detects such a problem on every check, but should report it only when it starts and ends.
//
// The zero value is ready to use.
type reportedProblems struct {
	journalFailing bool           // the journal file cannot be written
	lostLines      bool           // the state-change log has left out lines
	takeoverError  string         // why kstate could not start as the controller; empty if it could
	silentBrokers  map[int32]bool // the brokers that are not responding to the controller's requests
}

// updateJournal records whether journal writes are failing and reports whether that has changed.
func (p *reportedProblems) updateJournal(failing bool) (changed bool) {
	changed = failing != p.journalFailing
	p.journalFailing = failing
	return changed
}

// updateTakeover records the result of the latest attempt to start as the controller. It reports
// whether the attempt failed with an error different from the previous result.
func (p *reportedProblems) updateTakeover(err error) (newFailure bool) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	newFailure = text != "" && text != p.takeoverError
	p.takeoverError = text
	return newFailure
}

// wasSilent reports whether broker was unresponsive as of the last call to updateSilent.
func (p *reportedProblems) wasSilent(broker int32) bool { return p.silentBrokers[broker] }

// updateSilent records the current set of unresponsive brokers.
func (p *reportedProblems) updateSilent(brokers map[int32]bool) { p.silentBrokers = brokers }
