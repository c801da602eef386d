package state

import "testing"

// A tunnel accepts connections even if it cannot pass them on.
func TestSilenceCountsOnlyBesideAnAnswer(t *testing.T) {
	silent := &BrokerAnswer{Contact: Silent}
	for other, want := range map[Contact]bool{Silent: true, Answered: false} {
		a := BrokerAnswers{Brokers: map[int32]*BrokerAnswer{1: silent, 2: {Contact: other}}}
		if got := a.mayBeOwnFailure(silent); got != want {
			t.Errorf("if the other broker is %s: %t, want %t", other, got, want)
		}
	}
}
