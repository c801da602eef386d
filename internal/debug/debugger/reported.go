package debugger

// reportedProblems remembers which lasting problems the operator has been told about. The session finds such a
// problem again at every check, but should mention only its beginning and its end.
//
// The zero value has reported nothing.
type reportedProblems struct {
	journalFailing bool           // the journal file cannot be written
	lostLines      bool           // the state-change log has left out some
	takeoverError  string         // why kstate could not start as the controller; empty if it could
	silentBrokers  map[int32]bool // the brokers that do not answer the controller's requests
}

// updateJournal stores whether writes to the journal fail, and reports whether that has changed.
func (p *reportedProblems) updateJournal(failing bool) (changed bool) {
	changed = failing != p.journalFailing
	p.journalFailing = failing
	return changed
}

// updateTakeover stores the outcome of the last attempt to start as the controller, and reports whether it is
// a failure that differs from the previous outcome.
func (p *reportedProblems) updateTakeover(err error) (newFailure bool) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	newFailure = text != "" && text != p.takeoverError
	p.takeoverError = text
	return newFailure
}

// wasSilent reports whether the broker is among those last given to updateSilent.
func (p *reportedProblems) wasSilent(broker int32) bool { return p.silentBrokers[broker] }

// updateSilent stores the set of brokers that do not answer.
func (p *reportedProblems) updateSilent(brokers map[int32]bool) { p.silentBrokers = brokers }
