package model

import "testing"

// Electable and Obstacle must agree for every combination of a candidate's flags, whether or not the
// election's strategy counts a broker that is shutting down as online.
func TestCandidateIsElectableUnlessItHasObstacle(t *testing.T) {
	const (
		registered = 1 << iota
		shuttingDown
		offlineDir
		inISR
		strategyAllowsShuttingDown
		combinations
	)
	for flags := range combinations {
		c := Candidate{
			Broker:       1,
			Registered:   flags&registered != 0,
			ShuttingDown: flags&shuttingDown != 0,
			OfflineDir:   flags&offlineDir != 0,
			InISR:        flags&inISR != 0,
		}
		excludedByShutdown := c.ShuttingDown && flags&strategyAllowsShuttingDown == 0
		c.Online = c.Registered && !c.OfflineDir && !excludedByShutdown

		want := c.Obstacle() == ""
		if got := c.Electable(); got != want {
			t.Errorf("%+v with obstacle %q: Electable() = %t, want %t", c, c.Obstacle(), got, want)
		}
	}
}
