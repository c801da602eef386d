package drill

import (
	"slices"
	"testing"
)

func TestAClaimNeedsAnActionThatCausesIt(t *testing.T) {
	const (
		expired = "the ZooKeeper session of broker 2 expired"
		dropped = "broker 2 dropped records: possible DATA LOSS"
	)
	claims := Claims("Summary\n  - it started\nTo act on:\n  - " + expired + "\n      Cause: x\n  - " + dropped + "\nOver:\n  - more\n")
	if !slices.Equal(claims, []string{expired, dropped}) {
		t.Fatalf("%q", claims)
	}
	done := []action{{verb: &verb{name: "nozk"}}}
	if !hasCause(expired, done) || hasCause(dropped, done) {
		t.Error("a lost session explains the first, and only that")
	}
}
