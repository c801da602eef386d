package admin

// CheckLeadersWith lets a test give the verdicts that a Prober reaches only after a timeout.
func (a *Administrator) CheckLeadersWith(c leaderChecker) { a.checker = c }
